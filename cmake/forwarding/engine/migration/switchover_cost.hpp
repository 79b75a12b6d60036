// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/migration/source/convergence/switchover_cost.hpp"
