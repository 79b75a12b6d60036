// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/node/assembly/node.hpp"
