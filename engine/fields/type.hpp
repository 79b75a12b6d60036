// How a C++ type maps to JSON, with the type erased, so that the code that reads and writes JSON is compiled once.
#pragma once

#include <limits>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/units.hpp"

namespace dwcp::fields {

class Table;

// A choice is the index of its word.
using Scalar = std::variant<bool, std::uint64_t, double, std::string>;

struct Type {
  // embedded: a string that holds the JSON text of `item`. map: a list of pairs whose first member is the key.
  enum class Kind : std::uint8_t { flag, whole, number, text, choice, time, object, embedded, optional, list, map };

  Kind kind = Kind::text;
  bool (*is_empty)(const void*) = nullptr;

  Scalar (*get)(const void*) = nullptr;
  bool (*set)(void*, Scalar&&) = nullptr;  // false: the value is not valid
  double min = -std::numeric_limits<double>::max(), max = std::numeric_limits<double>::max();
  std::string_view words = {};

  void (*describe)(Table&, void*) = nullptr;  // of a default object if the pointer is null

  const Type& (*item)() = nullptr;
  std::size_t (*size)(const void*) = nullptr;
  void* (*at)(void*, std::size_t) = nullptr;
  void* (*append)(void*) = nullptr;
  std::string& (*key)(void*, std::size_t) = nullptr;
};

// The words of an enumeration in the order of its values, such as "alive|suspect|dead". A word that a newer agent has
// added is read as the last one, so that one must not mean success.
template <class Enum>
inline constexpr std::string_view words_of = {};

std::string_view word_at(std::string_view words, std::size_t index);
std::optional<std::size_t> index_of_word(std::string_view words, std::string_view word);

template <class Enum>
std::string word(Enum value) {
  static_assert(!words_of<Enum>.empty());
  return std::string(word_at(words_of<Enum>, static_cast<std::size_t>(value)));
}

template <class Enum>
std::optional<Enum> enum_named(std::string_view name) {
  const auto index = index_of_word(words_of<Enum>, name);
  return index ? std::optional(static_cast<Enum>(*index)) : std::nullopt;
}

// Specialise this for a type with a representation of its own.
template <class T>
struct Mapping;

template <class T>
const Type& type_of() {
  static constexpr Type type = Mapping<T>::type();
  return type;
}

template <class T>
bool is_default(const void* value) {
  return *static_cast<const T*>(value) == T();
}

// A type that converts to and from `Stored`, which is an alternative of Scalar.
template <class T, class Stored>
constexpr Type scalar_type(Type::Kind kind) {
  return {.kind = kind,
          .is_empty = is_default<T>,
          .get = [](const void* value) { return Scalar(static_cast<Stored>(*static_cast<const T*>(value))); },
          .set =
              [](void* value, Scalar&& scalar) {
                *static_cast<T*>(value) = static_cast<T>(std::get<Stored>(std::move(scalar)));
                return true;
              }};
}

template <class T>
void describe_object(Table& table, void* object) {
  std::optional<T> blank;
  T& value = object != nullptr ? *static_cast<T*>(object) : blank.emplace();
  if constexpr (requires { value.describe(table); })
    value.describe(table);
  else
    describe(table, value);
}

template <class T>
struct Mapping {
  static constexpr Type type() {
    if constexpr (std::is_same_v<T, bool>) {
      return scalar_type<T, bool>(Type::Kind::flag);
    } else if constexpr (std::is_same_v<T, double>) {
      return scalar_type<T, double>(Type::Kind::number);
    } else if constexpr (std::is_same_v<T, std::string>) {
      return scalar_type<T, std::string>(Type::Kind::text);
    } else if constexpr (std::is_unsigned_v<T>) {
      Type type = scalar_type<T, std::uint64_t>(Type::Kind::whole);
      type.min = 0;
      type.max = static_cast<double>(std::numeric_limits<T>::max());
      return type;
    } else if constexpr (std::is_enum_v<T>) {
      static_assert(!words_of<T>.empty(), "specialise words_of");
      Type type = scalar_type<T, std::uint64_t>(Type::Kind::choice);
      type.is_empty = [](const void*) { return false; };
      type.words = words_of<T>;
      return type;
    } else {
      Type type{.kind = Type::Kind::object, .is_empty = [](const void*) { return false; }};
      type.describe = describe_object<T>;
      return type;
    }
  }
};

// Such a quantity consists of its value.
template <class Tag>
struct Mapping<Quantity<Tag>> : Mapping<std::uint64_t> {
  static_assert(std::is_standard_layout_v<Quantity<Tag>>);
};

// In seconds.
template <>
struct Mapping<Duration> {
  static constexpr Type type() {
    return {.kind = Type::Kind::number,
            .is_empty = is_default<Duration>,
            .get = [](const void* value) { return Scalar(to_seconds(*static_cast<const Duration*>(value))); },
            .set =
                [](void* value, Scalar&& scalar) {
                  *static_cast<Duration*>(value) = from_seconds(std::get<double>(scalar));
                  return true;
                },
            .min = 0,
            .max = 1e9};
  }
};

template <class T>
struct Mapping<std::optional<T>> {
  using Optional = std::optional<T>;
  static constexpr Type type() {
    return {.kind = Type::Kind::optional,
            .is_empty = [](const void* value) { return !static_cast<const Optional*>(value)->has_value(); },
            .item = type_of<T>,
            .at = [](void* value, std::size_t) -> void* { return &static_cast<Optional*>(value)->value(); },
            .append = [](void* value) -> void* { return &static_cast<Optional*>(value)->emplace(T()); }};
  }
};

template <class T>
struct Mapping<std::vector<T>> {
  using List = std::vector<T>;
  static constexpr Type type() {
    return {.kind = Type::Kind::list,
            .is_empty = [](const void* list) { return static_cast<const List*>(list)->empty(); },
            .item = type_of<T>,
            .size = [](const void* list) { return static_cast<const List*>(list)->size(); },
            .at = [](void* list, std::size_t index) -> void* { return &(*static_cast<List*>(list))[index]; },
            .append = [](void* list) -> void* { return &static_cast<List*>(list)->emplace_back(); }};
  }
};

template <class T>
struct Mapping<std::vector<std::pair<std::string, T>>> {
  using Map = std::vector<std::pair<std::string, T>>;
  static constexpr Type type() {
    return {.kind = Type::Kind::map,
            .is_empty = [](const void* map) { return static_cast<const Map*>(map)->empty(); },
            .item = type_of<T>,
            .size = [](const void* map) { return static_cast<const Map*>(map)->size(); },
            .at = [](void* map, std::size_t index) -> void* { return &(*static_cast<Map*>(map))[index].second; },
            .append = [](void* map) -> void* { return &static_cast<Map*>(map)->emplace_back().second; },
            .key = [](void* map, std::size_t index) -> std::string& { return (*static_cast<Map*>(map))[index].first; }};
  }
};

// A flag that is true if an enumeration has the value `chosen`.
template <auto chosen>
inline constexpr Type flag_for{
    .kind = Type::Kind::flag,
    .is_empty = [](const void* value) { return *static_cast<const decltype(chosen)*>(value) != chosen; },
    .get = [](const void* value) { return Scalar(*static_cast<const decltype(chosen)*>(value) == chosen); },
    .set =
        [](void* value, Scalar&& scalar) {
          if (std::get<bool>(scalar)) *static_cast<decltype(chosen)*>(value) = chosen;
          return true;
        }};

// A string that holds the JSON text of a Message, or is empty for null. It is passed on without loss.
template <class Message>
inline constexpr Type embedded = [] {
  Type type = Mapping<std::string>::type();
  type.kind = Type::Kind::embedded;
  type.item = type_of<Message>;
  return type;
}();

}  // namespace dwcp::fields
