// Messages as JSON texts and as query strings.
#pragma once

#include <map>

#include "engine/fields/table.hpp"

namespace dwcp::fields {

using Query = std::map<std::string, std::string>;

// request   Refuses unknown fields and invalid values with Error(bad_value), which names the field and its value.
// response  Of another agent, perhaps of another version. Unknown fields are ignored, missing ones keep their defaults,
//           and numbers are clamped. A wrong type is Error(protocol_error).
// loose     For display: a wrong type counts as missing. Only text that is no JSON object is Error(protocol_error).
enum class Reading : std::uint8_t { request, response, loose };

void write_json(std::string& out, const Type& type, const void* value);
void read_json(std::string_view text, const Type& type, void* object, Reading reading);
std::string write_query(const Type& type, const void* object);
void read_query(const Query& query, const Type& type, void* object);

// Bytes that are not UTF-8 are replaced.
template <class T>
std::string encode(const T& message) {
  std::string text;
  write_json(text, type_of<T>(), &message);
  return text;
}

template <class T>
T decode(std::string_view text, Reading reading) {
  T message{};
  read_json(text, type_of<T>(), &message, reading);
  return message;
}

// An empty body counts as an empty object, and null as a missing field.
template <class T>
T decode_request(std::string_view text) {
  return decode<T>(text.empty() ? "{}" : text, Reading::request);
}

template <class T>
T decode_response(std::string_view text) {
  return decode<T>(text, Reading::response);
}

template <class T>
T decode_loosely(std::string_view text) {
  return decode<T>(text, Reading::loose);
}

// Nothing if the text is empty, or is no JSON object.
template <class T>
std::optional<T> try_decode(std::string_view text) {
  if (text.empty()) return std::nullopt;
  try {
    return decode_loosely<T>(text);
  } catch (const Error&) {
    return std::nullopt;
  }
}

// "a=1&b=x,y", percent-encoded.
template <class T>
std::string encode_query(const T& message) {
  return write_query(type_of<T>(), &message);
}

// As a request, but other keys are ignored. A flag needs no value, and a list has commas.
template <class T>
T decode_query(const Query& query) {
  T message{};
  read_query(query, type_of<T>(), &message);
  return message;
}

// Throws the Error(bad_value) of an invalid request, for checks that a table cannot express.
[[noreturn]] void reject_json(std::string_view field, std::string json, std::string_view expected);
template <class T>
[[noreturn]] void reject(std::string_view field, const T& value, std::string_view expected) {
  reject_json(field, encode(value), expected);
}

}  // namespace dwcp::fields
