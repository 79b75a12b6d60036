// What the allocator does with memory that was freed.
#pragma once

namespace dwcp::scenarios {

// From now on it waits to be allocated again, however long the clock says it does: a simulation goes through gigabytes
// again and again, and handed back in between they cost more than what is done with them.
void keep_freed_memory();
// For the rest of this process. Connections that carry filler touch little of their buffers, and huge pages would back
// all of them.
void avoid_huge_pages();
// Back to the system, all of it, now.
void give_back_freed_memory();

}  // namespace dwcp::scenarios
