#include "engine/archive/pack_writer.hpp"

#include "engine/replication/attempt.hpp"
#include "engine/replication/upload.hpp"

namespace dwcp::archive {
namespace {

// Far below the 5 GB that every provider takes in one request, so there are no multipart uploads to clean up.
constexpr std::size_t pack_target_size = MiB(16).value, uploaders_max = 3;
constexpr std::uint64_t spooled_max = GiB(4).value;

}  // namespace

std::string spool_name(const std::string& uuid) { return replication::outgoing_spool("archive " + uuid); }

BlobRef PackWriter::append(BlobId id, ByteSpan sealed) {
  if (open_.empty()) open_id_ = {draft_.entry.sequence, replication::random_id(repository_.client.platform())};
  if (open_.size() > MiB(1).value) open_.reserve(pack_target_size + batch_chunks * blob_size_max);
  const BlobRef ref{id, open_id_, static_cast<std::uint32_t>(open_.size()), static_cast<std::uint32_t>(sealed.size())};
  open_.insert(open_.end(), sealed.begin(), sealed.end());
  draft_.packs[open_id_].size += ref.length;
  return ref;
}

bool PackWriter::is_full() const { return failure_.code || spool_failed_ || spool_size_ >= spooled_max; }

Task<void> PackWriter::flush_if_large(platform::Scope& scope) {
  if (open_.size() >= pack_target_size) co_await flush(scope);
}

Task<void> PackWriter::flush(platform::Scope& scope) {
  if (failure_.code) throw Error(failure_);
  if (open_.empty()) co_return;
  Queued pack{open_id_, Slice::adopt(std::exchange(open_, {}))};
  if (uploaders_ == uploaders_max) {
    const Failure failure = co_await replication::attempt(spool(pack));
    if (failure.code && !std::exchange(spool_failed_, true))
      repository_.client.platform().record("replication.spool_failed",
                                           {{"vm", draft_.manifest.vm.text}, {"reason", failure.detail}});
  }
  if (uploaders_ == uploaders_max) co_return queue_.push_back(std::move(pack));
  ++uploaders_;
  scope.spawn(drain(std::move(pack)));
}

Task<void> PackWriter::spool(Queued& pack) {
  if (!spool_) spool_ = co_await storage_.open(spool_name(repository_.uuid), platform::OpenMode::create);
  pack.spooled = {std::exchange(spool_size_, spool_size_ + pack.bytes.size()), pack.bytes.size()};
  pack.checksum = hash64(pack.bytes.bytes());
  co_await spool_->write_at(pack.spooled.offset, pack.bytes.bytes());
  pack.bytes = {};
}

Task<void> PackWriter::upload(Queued pack) {
  if (pack.bytes.empty()) {
    ByteVector bytes(pack.spooled.length);
    const std::size_t count = co_await spool_->read_at(pack.spooled.offset, bytes);
    if (count != bytes.size() || hash64(bytes) != pack.checksum)
      throw Error(Errc::storage_failed, spool_name(repository_.uuid) + " is damaged");
    pack.bytes = Slice::adopt(std::move(bytes));
  }
  const std::string name = repository_.packs_directory() + name_of(pack.id);
  co_await repository_.client.put_paced(name, pack.bytes);
  sent_ += Bytes(pack.bytes.size());
}

// A failure does not cancel the scope, in which the snapshot must still be closed.
Task<void> PackWriter::drain(Queued first) {
  queue_.push_front(std::move(first));
  while (!queue_.empty() && !failure_.code) {
    Task<void> next = upload(std::move(queue_.front()));
    queue_.pop_front();
    const Failure failure = co_await replication::attempt(std::move(next));
    if (!failure_.code) failure_ = failure;
  }
  --uploaders_;
}

Task<void> PackWriter::finish() {
  if (spool_) co_await storage_.remove(spool_name(repository_.uuid));
  if (failure_.code) throw Error(failure_);
}

}  // namespace dwcp::archive
