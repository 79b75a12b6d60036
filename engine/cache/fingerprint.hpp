// The digests of a piece's blocks.
#pragma once

#include "engine/cache/messages.hpp"
#include "engine/platform/compute.hpp"

namespace dwcp::cache {

struct Fingerprint {
  std::vector<Digest> digests = {};

  Query query() const;
  Digest proof_of(const BlockMask& blocks) const;
  // The nonzero blocks that the receiver still needs: all of them if the proof is wrong.
  BlockMask missing(const Reply& reply) const;
};

// Precondition: `piece` consists of whole blocks, and has at most piece_size bytes.
Task<Fingerprint> fingerprint_of(platform::Compute& compute, Slice piece);

}  // namespace dwcp::cache
