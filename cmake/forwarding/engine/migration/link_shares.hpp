// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/migration/path/link_shares.hpp"
