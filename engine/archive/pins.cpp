#include "engine/archive/pins.hpp"

#include <charconv>

namespace dwcp::archive {
namespace {

constexpr std::chrono::hours pin_lifetime{24};

}  // namespace

Task<std::string> write_pin(const Repository& repository, Sequence sequence) {
  const WallTime expires = repository.client.platform().wall_time() + pin_lifetime;
  const std::string name = repository.pins_directory() + name_of(sequence) + "-" + to_hex(repository.new_salt()) + "-" +
                           std::to_string(expires.time_since_epoch().count());
  const Slice text = Slice::copy_of(as_bytes("pin\n"));
  co_await repository.client.put(name, text);
  co_return name;
}

Task<std::set<Sequence>> PinReader::read() {
  const std::vector<std::string> names = co_await repository_.client.list(repository_.pins_directory());
  const platform::Platform& platform = repository_.client.platform();
  const std::map<std::string, TimePoint> before = std::exchange(first_seen_, {});
  std::set<Sequence> pinned;
  expired_.clear();
  for (const std::string& name : names) {
    if (sequence_in(name) == 0) continue;
    const TimePoint since = first_seen_[name] = before.contains(name) ? before.at(name) : platform.now();
    const Duration seen_for = platform.now() - since;
    std::int64_t expires = 0;
    std::from_chars(&name[name.rfind('-') + 1], name.data() + name.size(), expires);
    if (seen_for >= pin_lifetime || (seen_for >= grace_ && expires <= platform.wall_time().time_since_epoch().count()))
      expired_.push_back(name);
    else
      pinned.insert(sequence_in(name));
  }
  co_return pinned;
}

}  // namespace dwcp::archive
