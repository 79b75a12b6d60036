// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/node/control/line_splitter.hpp"
