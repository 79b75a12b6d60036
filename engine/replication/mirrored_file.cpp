#include "engine/replication/mirrored_file.hpp"

#include "engine/platform/state_file.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::replication {

void MirroredFile::report(const std::string& name, const std::string& reason) const {
  platform_.record("replication.metadata_damaged", {{"file", name}, {"reason", reason}});
}

// One bad read is no damage.
Task<MirroredFile::Copy> MirroredFile::read_copy(std::string name) const {
  Copy copy;
  const auto read_once = [&]() -> Task<void> {
    copy.payload = co_await platform::read_state_file(storage_, name, version_);
  };
  for (int reads = 0; reads < 2 && !copy.payload; ++reads) copy.failure = co_await attempt(read_once());
  if (copy.failure.code) report(name, copy.failure.detail);
  co_return copy;
}

Task<std::optional<ByteVector>> MirroredFile::read() const {
  Copy original = co_await read_copy(name_);
  if (original.payload) co_return std::move(original.payload);
  Copy mirror = co_await read_copy(mirror_);
  const Failure& failure = original.failure.code ? original.failure : mirror.failure;
  if (!mirror.payload && failure.code) throw Error(failure);
  if (mirror.payload && !failure.code) report(name_, "it is missing");
  co_return std::move(mirror.payload);
}

Task<void> MirroredFile::write(ByteVector payload) const {
  co_await platform::write_state_file(storage_, mirror_, version_, payload);
  co_await platform::write_state_file(storage_, name_, version_, std::move(payload));
}

Task<void> MirroredFile::repair(ByteVector payload) const {
  const Copy original = co_await read_copy(name_);
  if (original.payload != payload) co_await platform::write_state_file(storage_, name_, version_, payload);
  const Copy mirror = co_await read_copy(mirror_);
  if (mirror.payload == payload) co_return;
  co_await storage_.remove(mirror_);
  const Failure failure = co_await attempt(platform::write_state_file(storage_, mirror_, version_, std::move(payload)));
  if (failure.code == Errc::storage_full)
    report(mirror_, failure.detail);
  else if (failure.code)
    throw Error(failure);
}

Task<void> MirroredFile::remove() const {
  co_await storage_.remove(mirror_);
  co_await storage_.remove(name_);
}

}  // namespace dwcp::replication
