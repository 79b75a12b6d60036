// Documents as YAML that a person would write, and that parse_document() reads back as the same values.
#pragma once

#include <string>

#include "config/shape.hpp"

namespace dwcp::config {

// Keys in the order of the shape, those that it does not have after them; small mappings and lists on one line. Ends
// with a line break. Precondition: `document` is an object.
std::string to_yaml(const Json& document, const Shape& shape);
// UTF-8 text as a key or value, quoted only if necessary.
std::string yaml_scalar(const std::string& text);

}  // namespace dwcp::config
