// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/migration/wire/messages.hpp"
