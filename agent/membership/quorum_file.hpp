// The registry's quorum mark as a line of text: format version 1, registry, life and log index.
#pragma once

#include "agent/system.hpp"
#include "engine/acp/service/quorum_mark.hpp"

namespace dwcp::agent {

// The file need not exist. Errors: storage_failed, and bad_value if it is damaged. `system` outlives the store.
Result<std::shared_ptr<acp::QuorumMarkStore>> open_quorum_file(System& system, const System::Path& file);

}  // namespace dwcp::agent
