#include "engine/replication/upload.hpp"

#include "engine/replication/attempt.hpp"

namespace dwcp::replication {
namespace {

constexpr std::size_t queue_memory_max = MiB(4).value, requests_in_flight = 16;
constexpr std::uint64_t spool_size_max = GiB(4).value;

}  // namespace

void Upload::start(platform::Scope& scope, Manifest manifest, bool announce) {
  scope_ = &scope;
  manifest_ = std::move(manifest);
  announcing_ = announce;
  if (!announce) return;
  ++senders_;
  scope.spawn(track(send_manifest()));
}

std::string outgoing_spool(const std::string& guest) {
  return std::string(outgoing_directory) + "/" + hex_id(hash64(as_bytes(guest)));
}

bool Upload::is_full() const { return failure_.code || spool_failed_ || (spool_ && spool_->size() >= spool_size_max); }

Task<void> Upload::spool(const Batch& batch) {
  if (!spool_) {
    SpoolKeys keys = co_await spool_keys(hypervisor_, manifest_);
    auto file = co_await hypervisor_.spool_storage().open(outgoing_spool(manifest_.uuid), platform::OpenMode::create);
    spool_.emplace(platform_, std::move(file), std::move(keys), 0);
  }
  const std::uint64_t offset = co_await spool_->append(batch);
  queue_.emplace_back(offset);
}

Task<void> Upload::push(Batch batch) {
  if (in_memory_ >= queue_memory_max) {
    const Failure failure = co_await attempt(spool(batch));
    if (!failure.code) co_return dispatch();
    spool_failed_ = true;  // the round continues with its next snapshot
    platform_.record("replication.spool_failed", {{"vm", manifest_.vm.text}, {"reason", failure.detail}});
  }
  in_memory_ += batch.payload.size();
  queue_.emplace_back(std::move(batch));
  dispatch();
}

void Upload::push_zeros(ZeroRanges zeros) {
  queue_.emplace_back(std::move(zeros));
  dispatch();
}

void Upload::dispatch() {
  for (std::size_t idle = queue_.size(); idle > 0 && senders_ < requests_in_flight && !announcing_ && !failure_.code;
       --idle) {
    ++senders_;
    scope_->spawn(track(send_next()));
  }
}

Task<void> Upload::send_manifest() {
  co_await send_(RequestKind::manifest, serialize(manifest_));
  announcing_ = false;
}

Task<void> Upload::send_next() {
  if (queue_.empty()) co_return;
  auto entry = std::move(queue_.front());
  queue_.pop_front();
  if (const auto* zeros = std::get_if<ZeroRanges>(&entry))
    co_return co_await send_(RequestKind::zeros, serialize(*zeros));
  if (const auto* offset = std::get_if<std::uint64_t>(&entry))
    entry = co_await spool_->read(*offset);
  else
    in_memory_ -= std::get<Batch>(entry).payload.size();
  ByteVector body = serialize(std::exchange(std::get<Batch>(entry), {}));
  co_await send_(RequestKind::data, std::move(body));
}

Task<void> Upload::track(Task<void> request) {
  const Failure failure = co_await attempt(std::move(request));
  if (!failure_.code) failure_ = failure;
  --senders_;
  dispatch();
}

Task<void> Upload::finish() {
  if (spool_) co_await hypervisor_.spool_storage().remove(outgoing_spool(manifest_.uuid));
  if (failure_.code) throw Error(failure_);
}

}  // namespace dwcp::replication
