// The objects that go in and out, key by key: what the description of the API is made of. They follow from the field
// tables in messages/.
#pragma once

#include <span>
#include <string_view>
#include <vector>

namespace dwcp::api {

enum class Kind { text, texts, whole, number, flag, time, object, objects };
//   whole   a whole number of at least 0
//   time    RFC 3339 in UTC with milliseconds
//   object  of the schema that `of` names; of any keys when it names none

struct Key {
  std::string_view name;
  Kind kind = Kind::text;
  std::string_view says;
  std::string_view of = {};                    // a schema's name; of a text: the words that it may be, "alive|suspect"
  bool may_be_null = false, required = false;  // the latter in requests: answers have all keys
  bool may_be_missing = false;                 // in the response of an older agent
};

struct Schema {
  std::string_view name, says;
  std::vector<Key> keys;
  bool is_request = false;
};

const std::vector<Schema>& schemas();
const Schema& schema_named(std::string_view name);

}  // namespace dwcp::api
