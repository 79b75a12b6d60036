// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/node/ha/start_plan.hpp"
