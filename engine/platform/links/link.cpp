#include "engine/platform/links/link.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <vector>

namespace dwcp::platform::links {
namespace {

constexpr BitRate rate_least{8'000};
constexpr Duration delay_most = std::chrono::seconds(10);

std::vector<std::string_view> parts_of(std::string_view text) {
  std::vector<std::string_view> parts;
  for (;;) {
    const std::size_t comma = text.find(',');
    parts.push_back(text.substr(0, comma));
    if (comma == std::string_view::npos) return parts;
    text.remove_prefix(comma + 1);
  }
}

Result<double> parse_loss(std::string_view text) {
  double percent = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), percent);
  if (error != std::errc() || std::string_view(end, text.data() + text.size()) != "%" ||
      !(percent >= 0 && percent < 100))
    return Failure(Errc::bad_value, "loss '" + std::string(text) + "'; expected 0% to less than 100%");
  return percent / 100;
}

}  // namespace

Result<LinkOptions> parse_link(std::string_view text) {
  const auto parts = parts_of(text);
  if (parts.size() < 2 || parts.size() > 3)
    return Failure(Errc::bad_value, "link '" + std::string(text) +
                                        "'; expected RATE,DELAY or RATE,DELAY,LOSS, such as 1Gbit/s,10ms,0.1%");
  const auto rate = parse_bit_rate(parts[0]);
  if (!rate) return rate.error();
  const auto delay = parse_duration(parts[1]);
  if (!delay) return delay.error();
  if (*rate < rate_least)
    return Failure(Errc::bad_value,
                   "a link's rate of " + dwcp::to_string(*rate) + "; expected at least " + dwcp::to_string(rate_least));
  if (*delay > delay_most)
    return Failure(Errc::bad_value, "a link's delay of " + dwcp::to_string(*delay) + "; expected at most " +
                                        dwcp::to_string(delay_most));
  LinkOptions options{.rate = *rate, .delay = *delay};
  if (parts.size() == 2) return options;
  const auto loss = parse_loss(parts[2]);
  if (!loss) return loss.error();
  options.loss = *loss;
  return options;
}

std::string to_string(const LinkOptions& options) {
  std::string text = dwcp::to_string(options.rate) + ", " + dwcp::to_string(options.delay);
  if (options.loss == 0) return text;
  std::array<char, 32> percent{};
  const auto end =
      std::to_chars(percent.data(), percent.data() + percent.size(), options.loss * 100, std::chars_format::general, 3);
  return text + ", " + std::string(percent.data(), end.ptr) + " % lost";
}

Link::Link(const LinkOptions& options, Random chances) : options_(options), chances_(chances) {
  until_lost_ = draw_distance();
}

TimePoint Link::pass(Bytes size, TimePoint ready) {
  const std::scoped_lock guard(lock_);
  free_at_ = std::max(free_at_, ready) + transfer_time(size, options_.rate);
  return free_at_;
}

Duration Link::queue(TimePoint now) const {
  const std::scoped_lock guard(lock_);
  return std::max(free_at_ - now, Duration(0));
}

std::uint64_t Link::draw_distance() {
  if (options_.loss <= 0) return ~std::uint64_t{0};
  // Geometric. 1 - uniform() is within (0, 1].
  const double distance = std::floor(std::log(1 - chances_.uniform()) / std::log1p(-options_.loss));
  return distance < 1e18 ? static_cast<std::uint64_t>(distance) : ~std::uint64_t{0};
}

std::uint64_t Link::lose(std::uint64_t packets) {
  if (options_.loss <= 0) return 0;
  const std::scoped_lock guard(lock_);
  std::uint64_t lost = 0;
  while (packets > until_lost_) {
    packets -= until_lost_ + 1;
    until_lost_ = draw_distance();
    ++lost;
  }
  until_lost_ -= packets;
  return lost;
}

}  // namespace dwcp::platform::links
