// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/migration/destination/stream_receiver.hpp"
