// What a report can say only after the hand-over or the rollback.
#pragma once

#include "engine/migration/source/attempt.hpp"

namespace dwcp::migration {

// Waits a bounded time for this host's hooks and the destination's warnings. Never changes the outcome.
Task<void> add_closing_warnings(Attempt& attempt);

}  // namespace dwcp::migration
