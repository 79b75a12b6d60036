// A state file with one value, which is written only when the value has changed.
#pragma once

#include "engine/platform/mutex.hpp"
#include "engine/platform/state_file.hpp"
#include "engine/replication/fields.hpp"

namespace dwcp::edge {

template <class T>
class StoredValue {
 public:
  static constexpr std::uint8_t version = 1;

  StoredValue(platform::Platform& platform, const char* file)
      : platform_(platform), file_(file), writing_(std::make_shared<platform::Mutex>(platform, platform.control())) {}

  // A damaged file counts as empty: the other hosts provide its contents again.
  Task<T> load() {
    try {
      auto bytes = co_await platform::read_state_file(platform_.storage(), file_, version);
      if (bytes) written_ = std::move(*bytes);
      if (!written_.empty()) co_return replication::deserialize<T>(written_).value();
    } catch (const Error& error) {
      platform_.record("edge.not_loaded", {{"file", file_}, {"reason", error.detail()}});
    }
    co_return T();
  }

  // `current` is called under the lock, so that an older value never overwrites a newer one.
  Task<void> save(std::function<T()> current) {
    const auto mutex = writing_;  // a killed coroutine may outlive this object
    const auto guard = co_await mutex->lock();
    ByteVector bytes = replication::serialize(current());
    if (bytes == written_) co_return;
    co_await platform::write_state_file(platform_.storage(), file_, version, bytes);
    written_ = std::move(bytes);
  }

 private:
  platform::Platform& platform_;
  std::string file_;
  std::shared_ptr<platform::Mutex> writing_;
  ByteVector written_;
};

}  // namespace dwcp::edge
