#include "cli/try/guests.hpp"

#include <array>

namespace dwcp::cli {
namespace {

using model::DirtyPattern;
using namespace std::chrono_literals;

struct Kind {
  const char* name;
  Bytes memory;  // of the largest; some are half as large
  unsigned vcpus;
  model::ContentProfile content;
  model::DirtyProfile dirty;
};

const std::array<Kind, 6>& kinds() {
  static const std::array<Kind, 6> all = {{
      {"web", GiB(1), 2, {0.25, 0.35, 0.20, 0.20}, {DirtyPattern::zipf, BitRate(8'000'000), MiB(64)}},
      {"db", GiB(2), 4, {0.05, 0.20, 0.45, 0.30}, {DirtyPattern::bursty, BitRate(48'000'000), MiB(128), 5s, 0.4}},
      {"cache", GiB(1), 2, {0.10, 0.15, 0.25, 0.50}, {DirtyPattern::zipf, BitRate(64'000'000), MiB(128)}},
      {"app", MiB(1536), 4, {0.15, 0.35, 0.30, 0.20}, {DirtyPattern::sinusoidal, BitRate(24'000'000), MiB(96), 20s}},
      {"queue", MiB(512), 1, {0.30, 0.20, 0.30, 0.20}, {DirtyPattern::constant, BitRate(16'000'000), MiB(32)}},
      {"mail", GiB(1), 2, {0.35, 0.35, 0.20, 0.10}, {DirtyPattern::constant, BitRate(4'000'000), MiB(16)}},
  }};
  return all;
}

}  // namespace

// Each kind is on each host, once before any is there twice: web-1 on the first host, web-2 on the second.
TryGuests make_try_guests(unsigned hosts, unsigned guests_each, std::optional<Bytes> memory, bool disks) {
  TryGuests made;
  made.names.resize(hosts);
  for (unsigned i = 0; i < guests_each; ++i)
    for (unsigned host = 0; host < hosts; ++host) {
      const Kind& kind = kinds()[i % kinds().size()];
      const auto number = i / kinds().size() * hosts + host + 1;
      const std::string name = kind.name + ("-" + std::to_string(number));
      model::GuestConfig guest;
      guest.memory = memory.value_or(number % 2 == 1 ? kind.memory : kind.memory / 2);
      guest.vcpus = kind.vcpus;
      guest.content = kind.content;
      guest.dirty = kind.dirty;
      if (disks) guest.disks.push_back({.size = MiB(64), .filled = 0.1, .writes = 2, .image = "debian"});
      guest.seed = i * hosts + host + 1;
      made.catalogue.emplace(VmId(name), model::Blueprint::make(std::move(guest)).value());
      made.names[host].push_back(name);
    }
  return made;
}

}  // namespace dwcp::cli
