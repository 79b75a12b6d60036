#include "engine/fields/table.hpp"

namespace dwcp::fields {

std::string_view word_at(std::string_view words, std::size_t index) {
  for (; index > 0; --index) words.remove_prefix(std::min(words.find('|'), words.size() - 1) + 1);
  return words.substr(0, words.find('|'));
}

std::optional<std::size_t> index_of_word(std::string_view words, std::string_view word) {
  for (std::size_t index = 0;; ++index) {
    const std::size_t end = words.find('|');
    if (words.substr(0, end) == word) return index;
    if (end == std::string_view::npos) return std::nullopt;
    words.remove_prefix(end + 1);
  }
}

Field& Field::required() {
  is_required = true;
  return *this;
}

Field& Field::may_be_missing() {
  is_dispensable = true;
  return *this;
}

Field& Field::one_of(std::string_view choices) {
  words = choices;
  return *this;
}

Field& Field::range(double low, double high) {
  min = low;
  max = high;
  return *this;
}

Field& Field::items(std::size_t fewest, std::size_t most) {
  items_min = fewest;
  items_max = most;
  return *this;
}

Field& Field::length(std::size_t shortest, std::size_t longest) {
  length_min = shortest;
  length_max = longest;
  return *this;
}

Field& Field::expecting(std::string_view text) {
  expected = text;
  return *this;
}

Field& Field::timestamp() {
  is_timestamp = true;
  return *this;
}

Field& Field::as_number() {
  is_number = true;
  return *this;
}

Field& Field::exact() {
  is_exact = true;
  return *this;
}

Field& Field::null_if_empty() {
  is_null_if_empty = true;
  return *this;
}

Field& Field::omit_if_empty() {
  is_omitted_if_empty = true;
  return *this;
}

Field& Field::null_unless(bool& present) {
  presence = &present;
  return *this;
}

const Type& Field::leaf() const {
  const Type* inner = type;
  while (inner->kind == Type::Kind::optional || inner->kind == Type::Kind::list) inner = &inner->item();
  return *inner;
}

bool Field::is_nullable() const {
  if (is_omitted_if_empty) return false;
  return is_null_if_empty || presence != nullptr || type->kind == Type::Kind::optional ||
         type->kind == Type::Kind::embedded;
}

Table::Table(const Type& type, void* object) { type.describe(*this, object); }

void Table::response(std::string_view name, std::string_view description) {
  name_ = name;
  description_ = description;
}

void Table::request(std::string_view name, std::string_view description) {
  response(name, description);
  is_request_ = true;
}

Field& Table::add(std::string_view name, void* member, const Type& type, std::string_view description) {
  constexpr std::size_t usual_size = 16;
  if (fields_.empty()) fields_.reserve(usual_size);
  return fields_.emplace_back(Field{.name = name, .description = description, .value = member, .type = &type});
}

}  // namespace dwcp::fields
