// Appends the digests of changed blocks to a complete digest file. Their old digests stay until the next full scan.
#pragma once

#include "engine/lookup/changed_blocks.hpp"
#include "engine/lookup/source_port.hpp"

namespace dwcp::lookup {

// False once updates have about doubled the file.
bool has_room_for_updates(const DigestSummary& summary);

struct LayerUpdate {
  DigestSummary summary;
  Bytes read{0};
};

// Takes about `most` from `changed`, which outlives the call. The caller closes the image. Throws Error.
Task<LayerUpdate> update_layer(platform::Platform& platform, platform::Storage& storage, Layer layer,
                               ChangedBlocks& changed, Bytes most);

}  // namespace dwcp::lookup
