// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/node/view/own_part.hpp"
