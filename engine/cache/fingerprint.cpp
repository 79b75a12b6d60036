#include "engine/cache/fingerprint.hpp"

#include "engine/base/assert.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::cache {

Query Fingerprint::query() const {
  Query result;
  for (const Digest& digest : digests) result.names.push_back(name_of(digest));
  return result;
}

Digest Fingerprint::proof_of(const BlockMask& blocks) const {
  return security::sha256_of(gather_blocks(std::as_bytes(std::span(digests)), blocks, sizeof(Digest)));
}

BlockMask Fingerprint::missing(const Reply& reply) const {
  const BlockMask nonzero = query().nonzero();
  return reply.proof == proof_of(reply.found) ? nonzero & ~reply.found : nonzero;
}

Task<Fingerprint> fingerprint_of(platform::Compute& compute, Slice piece) {
  DWCP_ASSERT(piece.size() % block_size == 0 && piece.size() <= piece_size, piece.size());
  const auto result = std::make_shared<Fingerprint>();
  std::function<WorkList()> job = [result, piece] {
    static constexpr std::array<std::byte, block_size> zeros{};
    Bytes hashed{0};
    for (std::size_t at = 0; at < piece.size(); at += block_size) {
      const ByteSpan block = piece.bytes().subspan(at, block_size);
      Digest& digest = result->digests.emplace_back();
      if (std::memcmp(block.data(), zeros.data(), block_size) == 0) continue;
      digest = security::sha256_of(block);
      hashed += Bytes(block_size);
    }
    return WorkList{{WorkKind::hash, 0, hashed}};
  };
  co_await compute.run("cache", std::move(job));
  co_return std::move(*result);
}

}  // namespace dwcp::cache
