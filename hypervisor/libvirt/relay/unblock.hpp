// With auto-converge, QEMU 9.2 and newer synchronises its dirty bitmap from a timer. After a stream has stalled for
// five seconds, that timer blocks the main loop until the stream moves. If the migration fails instead, the timer
// outlives it and aborts QEMU. So a stalled stream is read before it is closed.
#pragma once

#include <memory>
#include <vector>

#include "hypervisor/libvirt/relay/sockets.hpp"

namespace dwcp::libvirt {

// Awaits `answer`, which needs QEMU's main loop. If it is late, discards what QEMU writes to `streams` until it comes.
// The migration must not complete afterwards.
Task<void> unblock_qemu(platform::Platform& platform, std::vector<std::shared_ptr<Socket>> streams, Task<void> answer);

}  // namespace dwcp::libvirt
