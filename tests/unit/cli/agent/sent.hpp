// An agent's JSON as the message that a view takes.
#pragma once

#include <nlohmann/json.hpp>

#include "engine/fields/json.hpp"

namespace dwcp::cli {

using OrderedJson = nlohmann::ordered_json;

struct Sent {
  OrderedJson json;
  template <class Message>
  operator Message() const {  // NOLINT(google-explicit-constructor): the parameter's type selects the message
    return fields::decode_loosely<Message>(json.dump());
  }
};

inline Sent sent(OrderedJson json) {
  Sent one;
  one.json = std::move(json);
  return one;
}

}  // namespace dwcp::cli
