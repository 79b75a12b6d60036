// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/node/forecasts/admission.hpp"
