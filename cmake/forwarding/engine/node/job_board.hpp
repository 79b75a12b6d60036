// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/node/host/job_board.hpp"
