// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/node/ha/host_book.hpp"
