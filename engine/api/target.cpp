#include "engine/api/target.hpp"

#include "engine/base/percent.hpp"

namespace dwcp::api {

Result<Target> parse_target(std::string_view text) {
  const Failure wrong(Errc::bad_value, "invalid request target; expected a path such as /v1/cluster");
  if (!text.starts_with('/')) return wrong;
  const std::size_t mark = text.find('?');
  std::string_view path = text.substr(1, mark == std::string_view::npos ? mark : mark - 1);
  std::string_view query = mark == std::string_view::npos ? std::string_view() : text.substr(mark + 1);
  Target target;
  while (!path.empty()) {
    const std::size_t end = path.find('/');
    auto segment = percent_decoded(path.substr(0, end));
    if (!segment) return wrong;
    target.path.push_back(std::move(*segment));
    if (end == std::string_view::npos) break;
    path.remove_prefix(end + 1);
    if (path.empty()) target.path.emplace_back();  // "/v1/" is not "/v1"
  }
  while (!query.empty()) {
    const std::size_t end = query.find('&');
    const std::string_view part = query.substr(0, end);
    const std::size_t equals = part.find('=');
    auto key = percent_decoded(part.substr(0, equals));
    auto value = equals == std::string_view::npos ? std::string() : percent_decoded(part.substr(equals + 1));
    if (!key || !value) return wrong;
    if (!part.empty()) target.query[std::move(*key)] = std::move(*value);
    query = end == std::string_view::npos ? std::string_view() : query.substr(end + 1);
  }
  return target;
}

}  // namespace dwcp::api
