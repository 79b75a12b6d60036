// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/node/registry/etcd_watch.hpp"
