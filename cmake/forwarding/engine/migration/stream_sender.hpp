// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/migration/source/pipeline/stream_sender.hpp"
