// Whether a host may be lost that has a watchdog of its own, in the registry's setting "doubts/HOST". A host that can
// hear of a doubt takes it back, and while there is one its lease is not renewed: so when a doubt has stood for as long
// as lease and watchdog last, nothing runs there that hangs on them. Then it is closed, and cannot be taken back. Pure.
#pragma once

#include <string>

#include "engine/acp/core/registry.hpp"

namespace dwcp::node {

struct Doubt {
  enum class State : std::uint8_t { none, open, closed };
  State state = State::none;
  Version version = {};  // of the setting

  static Doubt about(const acp::Registry& known, const NodeId& host) {
    const acp::Setting* said = known.setting(key(host));
    if (!said) return {};
    const bool is_known = said->value.size() == 1 && said->value.front() <= std::byte{2};
    return {is_known ? static_cast<State>(said->value.front()) : State::closed, said->version};
  }
  // What makes it `next`, if nobody has changed it since.
  acp::Set to(const NodeId& host, State next) const { return {key(host), {static_cast<std::byte>(next)}, version}; }

 private:
  static std::string key(const NodeId& host) { return "doubts/" + host.text; }
};

}  // namespace dwcp::node
