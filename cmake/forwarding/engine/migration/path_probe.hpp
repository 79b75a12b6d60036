// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/migration/path/path_probe.hpp"
