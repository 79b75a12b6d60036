// Overrides of `x-` keys, which reach the rest of a document through YAML's anchors.
#pragma once

#include "config/document.hpp"

namespace dwcp::config {

// Whether the JSON pointer starts with an `x-` key.
bool is_own_pointer(std::string_view pointer);

// The value at `pointer` was `before` (null: absent), and has been changed at `where`. Changes the uses that still have
// the old value, and returns how many places outside of `x-` keys that reached.
std::size_t update_anchor_uses(Document& document, const std::string& pointer, const Json& before,
                               const Position& where);

// JSON has no anchors. These store the uses in the key `x-anchor-uses`, and take them out of it again.
Json with_anchor_uses(const Document& document);
void take_anchor_uses(Document& document);

}  // namespace dwcp::config
