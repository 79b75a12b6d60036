// HTTP messages (RFC 9110) as the handlers see them.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dwcp::api {

using Headers = std::vector<std::pair<std::string, std::string>>;
// The first of this name, in any case of letters; empty: none.
std::string_view find(const Headers& headers, std::string_view name);

struct Request {
  std::string method, target;                // as they were written
  std::vector<std::string> path;             // the target's segments, decoded
  std::map<std::string, std::string> query;  // decoded; of "?here" the value is empty
  Headers headers;
  std::string body;
  bool keep_alive = true;
};

using SharedText = std::shared_ptr<const std::string>;

struct Response {
  unsigned status = 200;
  std::string type = "application/json";
  SharedText body = {};  // null: none
  Headers headers = {};
  bool events = false;  // in place of a body: what changes, as long as the client listens
};

// What comes before the body.
std::string head_of(const Response& response, bool keep_alive);

// A complete request, after which the connection closes.
std::string request_text(const std::string& method, const std::string& target, const std::string& body);

// The header by which a host says who wants what it passes on; the name is percent-encoded.
constexpr std::string_view asked_by_name = "Dwcp-Asked-By";

}  // namespace dwcp::api
