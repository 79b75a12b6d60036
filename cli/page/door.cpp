#include "cli/page/door.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "cli/page/page_text.hpp"
#include "engine/api/problem.hpp"
#include "reports/html_page.hpp"

namespace dwcp::cli {
namespace {

constexpr std::array<std::string_view, 3> own_names{"127.0.0.1", "localhost", "[::1]"};

// Takes as long for a wrong text as for a right one.
bool same_secret(std::string_view a, std::string_view b) {
  unsigned different = a.size() != b.size();
  for (std::size_t i = 0; i < std::min(a.size(), b.size()); ++i) different |= static_cast<unsigned>(a[i] ^ b[i]);
  return different == 0;
}

// "127.0.0.1:8080" is ours whatever the port: it may be forwarded from another machine. A name that somebody else's
// server of names leads here is not (DNS rebinding).
bool is_own_host(std::string_view host) {
  const std::size_t colon = host.rfind(':');
  if (colon != std::string_view::npos && host.find(']', colon) == std::string_view::npos) host = host.substr(0, colon);
  return std::ranges::find(own_names, host) != own_names.end();
}

api::Response plain_text(unsigned status, std::string text) {
  return {.status = status,
          .type = "text/plain; charset=utf-8",
          .body = std::make_shared<const std::string>(std::move(text))};
}

// Its own script and style, and this server; nothing else, from nowhere.
std::string policy() {
  const auto hash = [](std::string_view hex) { return "'sha256-" + reports::base64_of_hex(hex) + "'"; };
  return "default-src 'none'; script-src " + hash(page_script_sha256()) + "; style-src " + hash(page_style_sha256()) +
         "; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
}

api::Response whole_page() {
  static const auto text = std::make_shared<const std::string>(page_text());
  return {.type = "text/html; charset=utf-8",
          .body = text,
          .headers = {{"Content-Security-Policy", policy()},
                      {"Referrer-Policy", "no-referrer"},
                      {"Cross-Origin-Opener-Policy", "same-origin"}}};
}

}  // namespace

Door::Door(std::string token, std::string session, std::uint16_t port)
    : token_(std::move(token)), session_(std::move(session)), cookie_("dwcp-page-" + std::to_string(port)) {}

bool Door::is_known(const api::Request& request) const {
  std::string_view cookies = api::find(request.headers, "Cookie");
  while (!cookies.empty()) {
    const std::size_t end = cookies.find(';');
    std::string_view one = cookies.substr(0, end);
    one.remove_prefix(std::min(one.find_first_not_of(' '), one.size()));
    if (one.starts_with(cookie_ + "=") && same_secret(one.substr(cookie_.size() + 1), session_)) return true;
    cookies = end == std::string_view::npos ? std::string_view() : cookies.substr(end + 1);
  }
  return false;
}

api::Response Door::page(bool known, const api::Request& request) {
  const auto token = request.query.find("token");
  if (known) return whole_page();
  if (token == request.query.end() || !same_secret(token->second, token_))
    return plain_text(403, "Access denied: open the address that dwcp page printed.\n");
  if (std::exchange(used_, true))
    return plain_text(403, "This address works once and has already been used. Restart dwcp page to get a new one.\n");
  api::Response response = whole_page();
  response.headers.emplace_back("Set-Cookie", cookie_ + "=" + session_ + "; Path=/; HttpOnly; SameSite=Strict");
  return response;
}

std::optional<api::Response> Door::answer(const api::Request& request) {
  const std::string host(api::find(request.headers, "Host")), origin(api::find(request.headers, "Origin"));
  if (!is_own_host(host)) return api::problem(403, "dwcp page serves only 127.0.0.1 and localhost, not '" + host + "'");
  const bool reads = request.method == "GET";
  // Browsers name the origin of everything that may change something.
  if (origin.empty() ? !reads : origin != "http://" + host)
    return api::problem(403, "request from " + (origin.empty() ? "unknown origin" : "'" + origin + "'") +
                                 "; only same-origin requests are allowed");
  const bool known = is_known(request);
  if (request.path.empty() && reads) return page(known, request);
  if (request.path.empty() || request.path.front() != "v1")
    return api::problem(404, "the web UI is at /, and the agent's API under /v1/");
  if (!known)
    return api::problem(403, "this browser has no valid session; open the address that dwcp page printed last");
  return {};
}

}  // namespace dwcp::cli
