// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/node/ha/restart_book.hpp"
