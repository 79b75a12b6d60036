// The encoding of replication's messages and files. `fields_of(value)` ties a struct's members in their stored order.
// Numbers are little-endian, lists and texts start with a u32 count, and an optional value starts with a u8.
#pragma once

#include <optional>
#include <tuple>
#include "engine/base/bytes.hpp"
#include "engine/base/units.hpp"

namespace dwcp::replication {

// The last field of a message that has been extended. Without a value it takes no bytes, so older agents can read it.
template <class T>
struct Trailing : std::optional<T> {
  using Extension = T;
  using std::optional<T>::optional;
};

template <class T>
void write_field(FieldWriter& out, const T& value) {
  if constexpr (requires { typename T::Extension; }) {
    if (value) write_field(out, *value);
  } else if constexpr (std::is_arithmetic_v<T> || std::is_enum_v<T>) {
    out.put(value);
  } else if constexpr (std::is_same_v<T, std::string> || std::is_same_v<T, ByteVector>) {
    out.put(static_cast<std::uint32_t>(value.size())).put_bytes(std::as_bytes(std::span(value)));
  } else if constexpr (requires { value.has_value(); }) {
    out.put(value.has_value());
    if (value) write_field(out, *value);
  } else if constexpr (requires { value.begin(); }) {
    out.put(static_cast<std::uint32_t>(value.size()));
    for (const auto& item : value) write_field(out, item);
  } else if constexpr (requires { value.time_since_epoch(); }) {
    out.put(value.time_since_epoch().count());
  } else if constexpr (requires { value.count(); }) {
    out.put(value.count());
  } else if constexpr (requires { value.value; }) {
    out.put(value.value);
  } else if constexpr (requires { value.text; }) {
    write_field(out, value.text);
  } else {
    std::apply([&](const auto&... member) { (write_field(out, member), ...); }, fields_of(const_cast<T&>(value)));
  }
}

template <class T>
void read_field(FieldReader& in, T& value) {
  if constexpr (requires { typename T::Extension; }) {
    if (!in.at_end()) read_field(in, value.emplace());
  } else if constexpr (std::is_same_v<T, bool>) {
    value = in.get<std::uint8_t>() != 0;
  } else if constexpr (std::is_arithmetic_v<T> || std::is_enum_v<T>) {
    value = in.get<T>();
  } else if constexpr (std::is_same_v<T, std::string>) {
    value = as_text(in.get_bytes(in.get<std::uint32_t>()));
  } else if constexpr (std::is_same_v<T, ByteVector>) {
    const ByteSpan bytes = in.get_bytes(in.get<std::uint32_t>());
    value.assign(bytes.begin(), bytes.end());
  } else if constexpr (requires { value.has_value(); }) {
    if (in.get<std::uint8_t>() != 0) read_field(in, value.emplace());
  } else if constexpr (requires { value.begin(); }) {
    for (auto count = in.get<std::uint32_t>(); count > 0 && in.ok(); --count) read_field(in, value.emplace_back());
  } else if constexpr (requires { value.time_since_epoch(); }) {
    value = T(typename T::duration(in.get<std::int64_t>()));
  } else if constexpr (requires { value.count(); }) {
    value = T(in.get<std::int64_t>());
  } else if constexpr (requires { value.value; }) {
    read_field(in, value.value);
  } else if constexpr (requires { value.text; }) {
    read_field(in, value.text);
  } else {
    std::apply([&](auto&... member) { (read_field(in, member), ...); }, fields_of(value));
  }
}

template <class... T>
ByteVector serialize(const T&... values) {
  FieldWriter out;
  (write_field(out, values), ...);
  return out.take();
}

template <class T>
Result<T> deserialize(ByteSpan bytes) {
  FieldReader in(bytes);
  T value{};
  read_field(in, value);
  if (!in.ok() || !in.at_end()) return Failure(Errc::protocol_error, "a replication record is malformed");
  return value;
}

}  // namespace dwcp::replication
