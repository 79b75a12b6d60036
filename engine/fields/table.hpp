// The fields of one message, bound to the members of one object.
#pragma once

#include "engine/fields/type.hpp"

namespace dwcp::fields {

struct Field {
  std::string_view name, description;
  void* value = nullptr;
  const Type* type = nullptr;

  // Reading fails without it, except for decode_loosely().
  Field& required();
  // A response that is sent back as a request may lack it.
  Field& may_be_missing();
  // The words of a string. Only requests are held to them.
  Field& one_of(std::string_view choices);
  // Of a number, or of each one in a list. A request beyond it is refused, and a response is clamped.
  Field& range(double low, double high);
  // Of a list in a request.
  Field& items(std::size_t fewest, std::size_t most = SIZE_MAX);
  // Of a string in a request, or of each one in a list, in bytes.
  Field& length(std::size_t shortest, std::size_t longest = SIZE_MAX);
  // Replaces what the error for an invalid value says is expected.
  Field& expecting(std::string_view text);
  // A string that holds an RFC 3339 time.
  Field& timestamp();
  // An integer that the schema calls a number, and that may have a fraction in a request.
  Field& as_number();
  // An integer that is not rounded or clamped in a response either.
  Field& exact();
  Field& null_if_empty();
  Field& omit_if_empty();
  // Written as null unless `present`, which reading sets if the field has a value.
  Field& null_unless(bool& present);
  // The value of an unknown word: in a response for a choice, and in a query for a flag.
  template <class T>
  Field& otherwise(T fallback_value) {
    fallback = static_cast<std::uint64_t>(fallback_value);
    return *this;
  }

  // The type within optionals and lists.
  const Type& leaf() const;
  std::string_view choices() const { return words.empty() ? leaf().words : words; }
  bool is_nullable() const;

  std::string_view words = {}, expected = {};
  std::optional<double> min = {}, max = {};
  std::size_t items_min = 0, items_max = SIZE_MAX, length_min = 0, length_max = SIZE_MAX;
  std::optional<std::uint64_t> fallback = {};
  bool* presence = nullptr;
  bool is_required = false, is_dispensable = false, is_timestamp = false, is_number = false;
  bool is_exact = false, is_null_if_empty = false, is_omitted_if_empty = false;
};

class Table {
 public:
  // `object` may be null for a table that only describes the type.
  Table(const Type& type, void* object);

  // A table begins with one of these. The name is that of its schema.
  void response(std::string_view name, std::string_view description);
  void request(std::string_view name, std::string_view description);

  // The result is valid until the next field is added.
  template <class T>
  Field& operator()(std::string_view name, T& member, std::string_view description = {}) {
    return add(name, &member, type_of<T>(), description);
  }
  Field& add(std::string_view name, void* member, const Type& type, std::string_view description);

  std::string_view name() const { return name_; }
  std::string_view description() const { return description_; }
  bool is_request() const { return is_request_; }
  const std::vector<Field>& fields() const { return fields_; }

 private:
  std::string_view name_, description_;
  bool is_request_ = false;
  std::vector<Field> fields_;
};

}  // namespace dwcp::fields
