// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/migration/pipes/compressing.hpp"
