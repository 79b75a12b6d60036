// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/migration/source/convergence/disk_lag.hpp"
