#include "engine/platform/state_file.hpp"

#include "engine/base/checksum.hpp"

namespace dwcp::platform {

Task<std::shared_ptr<File>> replace_file(Storage& storage, std::string name, ByteSpan content) {
  const std::string fresh = name + ".new";
  co_await storage.remove(fresh);
  auto file = co_await storage.open(fresh, OpenMode::create);
  co_await file->write_at(0, content);
  co_await file->sync();
  co_await storage.rename(fresh, name);
  co_return file;
}

Task<std::optional<ByteVector>> read_state_file(Storage& storage, std::string name, std::uint8_t version) {
  constexpr Bytes size_max = MiB(16);
  constexpr std::size_t hash_size = sizeof(std::uint64_t);
  const bool exists = co_await storage.exists(name);
  if (!exists) co_return std::nullopt;
  const auto file = co_await storage.open(name, OpenMode::read);
  const Bytes size = co_await file->size();
  ByteVector bytes(std::min(size, size_max).value);
  const std::size_t count = co_await file->read_at(0, bytes);
  if (count <= hash_size ||
      load_le<std::uint64_t>(&bytes[count - hash_size]) != hash64(ByteSpan(bytes).first(count - hash_size)))
    throw Error(Errc::storage_failed, "'" + name + "' in the state directory is damaged");
  if (bytes.front() != std::byte{version})
    throw Error(Errc::storage_failed, "'" + name + "' in the state directory has version " +
                                          std::to_string(std::to_integer<int>(bytes.front())) + "; this agent reads " +
                                          std::to_string(version));
  bytes.resize(count - hash_size);
  bytes.erase(bytes.begin());
  co_return bytes;
}

Task<void> write_state_file(Storage& storage, std::string name, std::uint8_t version, ByteVector payload) {
  payload.insert(payload.begin(), std::byte{version});
  const ByteVector hash = FieldWriter().put(hash64(payload)).take();
  payload.insert(payload.end(), hash.begin(), hash.end());
  co_await replace_file(storage, std::move(name), payload);
}

}  // namespace dwcp::platform
