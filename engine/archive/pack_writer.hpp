// Collects sealed blobs into packs, and uploads them. Packs that the network does not take at once wait in a spool
// file, so that a slow bucket never keeps a snapshot open.
#pragma once

#include <deque>

#include "engine/archive/draft.hpp"
#include "engine/archive/repository.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::archive {

std::string spool_name(const std::string& uuid);

class PackWriter {
 public:
  // The references outlive this object. `sent` counts the uploaded bytes.
  PackWriter(const Repository& repository, platform::Storage& storage, Draft& draft, Bytes& sent)
      : repository_(repository), storage_(storage), draft_(draft), sent_(sent) {}

  BlobRef append(BlobId id, ByteSpan sealed);
  // These two start uploads in `scope`, and wait for the local disk at most.
  Task<void> flush(platform::Scope& scope);
  Task<void> flush_if_large(platform::Scope& scope);
  bool is_full() const;
  // After the scope has ended: removes the spool, and throws the first failure of an upload.
  Task<void> finish();

 private:
  struct Queued {
    PackId id;
    Slice bytes;  // empty: it is in the spool
    ByteRange spooled = {};
    std::uint64_t checksum = 0;  // of what is in the spool
  };
  Task<void> spool(Queued& pack);
  Task<void> upload(Queued pack);
  Task<void> drain(Queued first);

  const Repository& repository_;
  platform::Storage& storage_;
  Draft& draft_;
  Bytes& sent_;
  PackId open_id_;
  ByteVector open_;
  std::deque<Queued> queue_;
  std::shared_ptr<platform::File> spool_;
  std::uint64_t spool_size_ = 0;
  std::size_t uploaders_ = 0;
  bool spool_failed_ = false;
  Failure failure_;
};

}  // namespace dwcp::archive
