// The kinds of damage that the sweeps over stored files apply.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace dwcp::test_support {

struct Damage {
  std::string description;
  std::optional<std::string> contents;  // none: the file is deleted
};

// A deletion, two truncations, and at every `stride` bytes a flipped bit and a zeroed sector.
inline std::vector<Damage> damages_to(const std::string& intact, std::size_t stride) {
  constexpr std::size_t sector = 512;
  std::vector<Damage> all{{"deleted", std::nullopt}, {"emptied", ""}, {"halved", intact.substr(0, intact.size() / 2)}};
  for (std::size_t at = 0; at < intact.size(); at += stride) {
    std::string flipped = intact, zeroed = intact;
    flipped[at] ^= 1;
    const std::size_t start = at / sector * sector;
    std::fill_n(&zeroed[start], std::min(sector, intact.size() - start), '\0');
    all.push_back({"a bit at " + std::to_string(at), flipped});
    if (at - start < stride && zeroed != intact) all.push_back({"a sector at " + std::to_string(start), zeroed});
  }
  return all;
}

}  // namespace dwcp::test_support
