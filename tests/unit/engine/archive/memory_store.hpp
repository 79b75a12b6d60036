// An object store in memory, with the faults of real ones.
#pragma once

#include <map>

#include "engine/archive/store.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::archive::tests {

class MemoryStore final : public Store {
 public:
  enum class Deletes : std::uint8_t { work, denied, ignored };
  enum class Overwrites : std::uint8_t { work, denied, ignored };
  using Answer = std::optional<ByteVector>;

  explicit MemoryStore(platform::Platform& platform) : platform_(platform) {}

  Task<bool> put(std::string key, Slice data, PutMode mode) override {
    const bool existed_at_start = objects.contains(key);
    co_await latency();
    if (before_change) before_change();
    if (before_put) co_await before_put(key);
    ++writes;
    const bool exists = objects.contains(key);
    if (mode == PutMode::create && (atomic ? exists : existed_at_start)) co_return false;
    if (exists && overwrites == Overwrites::denied) throw Error(Errc::already_exists, "immutable");
    if (exists && overwrites == Overwrites::ignored) co_return true;
    if (size() + data.size() > quota) throw Error(Errc::storage_full, "quota exceeded");
    objects[key].assign(data.bytes().begin(), data.bytes().end());
    if (key.find("/packs/") != std::string::npos) pack_bytes += data.size();
    if (loses_responses && !exists) throw Unavailable("the response was lost");
    co_return true;
  }

  Task<std::optional<Slice>> get(std::string key, ByteRange range) override {
    co_await latency();
    Answer answer;
    if (objects.contains(key)) {
      ByteSpan bytes = objects[key];
      bytes = bytes.subspan(std::min(range.offset, bytes.size()));
      if (range.length > 0) bytes = bytes.first(std::min(range.length, bytes.size()));
      answer.emplace(bytes.begin(), bytes.end());
    }
    if (on_get) on_get(key, answer);
    if (!answer) co_return std::nullopt;
    co_return Slice::adopt(std::move(*answer));
  }

  Task<KeyPage> list(std::string prefix, std::string /*token*/) override {
    co_await latency();
    KeyPage page;
    for (const auto& [key, data] : objects)
      if (key.starts_with(prefix)) page.keys.push_back(key);
    if (on_list) on_list(page.keys);
    co_return page;
  }

  Task<void> remove(std::string key) override {
    co_await latency();
    if (before_change) before_change();
    ++removals;
    if (deletes == Deletes::denied) throw Error(Errc::refused, "access denied");
    if (deletes == Deletes::work) objects.erase(key);
  }

  std::vector<std::string> names(std::string_view part) const {
    std::vector<std::string> found;
    for (const auto& [key, data] : objects)
      if (key.find(part) != std::string::npos) found.push_back(key);
    return found;
  }
  void erase(std::string_view part) {
    for (const std::string& name : names(part)) objects.erase(name);
  }
  std::size_t size() const {
    std::size_t total = 0;
    for (const auto& [key, data] : objects) total += data.size();
    return total;
  }

  std::map<std::string, ByteVector> objects;
  std::size_t writes = 0, removals = 0, pack_bytes = 0, quota = SIZE_MAX;
  Deletes deletes = Deletes::work;
  Overwrites overwrites = Overwrites::work;
  bool atomic = true, loses_responses = false;
  std::function<void(const std::string& key, Answer&)> on_get;
  std::function<void(std::vector<std::string>&)> on_list;
  std::function<Task<void>(std::string key)> before_put;
  std::function<void()> before_change;  // a put or a removal

 private:
  Task<void> latency() { return platform::sleep_for(platform_, std::chrono::milliseconds(1)); }

  platform::Platform& platform_;
};

}  // namespace dwcp::archive::tests
