#include "engine/itp/draw.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace dwcp::itp {

Draw::Draw(const Model& model) : by_size_(model.guests()), rank_(model.guests()) {
  const std::size_t resources = model.resources.size(), guests = model.guests();
  std::vector<double> all(resources, 1), size(guests, 0);
  for (std::size_t i = 0; i < model.needs.size(); ++i) all[i % resources] += static_cast<double>(model.needs[i]);
  for (std::size_t i = 0; i < model.needs.size(); ++i)
    size[i / resources] += static_cast<double>(model.needs[i]) / all[i % resources];
  std::iota(by_size_.begin(), by_size_.end(), Index{0});
  std::ranges::stable_sort(by_size_, std::ranges::greater{}, [&](Index guest) { return size[guest]; });
  for (Index i = 0; i < guests; ++i) rank_[by_size_[i]] = i;
  const double ratio = std::pow(static_cast<double>(guests), 1 / static_cast<double>(steep_.size()));
  double power = std::sqrt(ratio);
  for (Index& rank : steep_) {
    rank = static_cast<Index>(power - 1);
    power *= ratio;
  }
}

Index Draw::alike(Index guest, std::uint32_t bits) const {
  const std::size_t away = steep(bits) + std::size_t{1}, guests = by_size_.size();
  return by_size_[((bits & 1) != 0 ? rank_[guest] + away : rank_[guest] + guests - away) % guests];
}

}  // namespace dwcp::itp
