#include "engine/api/message.hpp"

#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/http/serializer.hpp>

namespace dwcp::api {

std::string_view find(const Headers& headers, std::string_view name) {
  for (const auto& [key, value] : headers)
    if (boost::beast::iequals(key, name)) return value;
  return {};
}

std::string head_of(const Response& response, bool keep_alive) {
  namespace http = boost::beast::http;
  http::response<http::empty_body> message(http::int_to_status(response.status), 11);
  if (response.body) message.set(http::field::content_type, response.type);
  if (response.status != 204) message.content_length(response.body ? response.body->size() : 0);
  // What is true now; and a browser that is shown text takes it for nothing else.
  message.set(http::field::cache_control, "no-store");
  message.set("X-Content-Type-Options", "nosniff");
  for (const auto& [name, value] : response.headers) message.set(name, value);
  message.keep_alive(keep_alive);
  http::response_serializer<http::empty_body> serializer(message);
  serializer.split(true);
  std::string head;
  boost::system::error_code error;
  serializer.next(error, [&](boost::system::error_code&, const auto& buffers) {
    for (auto it = boost::asio::buffer_sequence_begin(buffers); it != boost::asio::buffer_sequence_end(buffers); ++it)
      head.append(static_cast<const char*>(boost::asio::const_buffer(*it).data()),
                  boost::asio::const_buffer(*it).size());
    serializer.consume(boost::asio::buffer_size(buffers));
  });
  return head;
}

std::string request_text(const std::string& method, const std::string& target, const std::string& body) {
  return method + " " + target +
         " HTTP/1.1\r\nHost: dwcp\r\nConnection: close\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
         body;
}

}  // namespace dwcp::api
