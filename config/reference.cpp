#include "config/reference.hpp"

#include <algorithm>

namespace dwcp::config {
namespace {

using Kind = Shape::Kind;

std::string code(const std::string& text) { return "`" + text + "`"; }

std::string anchor(const std::string& name) {
  std::string link = name;
  std::replace(link.begin(), link.end(), ' ', '-');
  return "[" + name + "](#" + link + ")";
}

std::string integer_text(double value) { return std::to_string(static_cast<std::int64_t>(value)); }

std::string type_text(const Shape& shape) {
  switch (shape.kind) {
    case Kind::object:
      return anchor(shape.name);
    case Kind::list:
      return "list of " + type_text(*shape.element);
    case Kind::map:
      return "name: " + type_text(*shape.element);
    case Kind::choice: {
      std::string text;
      for (const std::string& choice : shape.choices) text += (text.empty() ? "" : ", ") + code(choice);
      return text;
    }
    case Kind::quantity:
      return shape.noun.substr(2) + ", " + code(shape.example);
    case Kind::boolean:
      return "true, false";
    case Kind::text:
      return "text";
    case Kind::any:
      return "value";
    case Kind::integer:
    case Kind::number:
      return (shape.kind == Kind::integer ? "integer" : "number") +
             (shape.maximum ? ", " + integer_text(*shape.minimum) + " to " + integer_text(*shape.maximum) : "");
  }
  return {};
}

// Objects in the order in which they are first mentioned.
void collect(const Shape& shape, std::vector<const Shape*>& objects) {
  if (shape.element) collect(*shape.element, objects);
  if (shape.kind != Kind::object) return;
  const auto same = [&](const Shape* other) { return other->name == shape.name; };
  if (std::any_of(objects.begin(), objects.end(), same)) return;
  objects.push_back(&shape);
  for (const FieldShape& field : shape.fields) collect(*field.shape, objects);
}

std::string section(const Shape& shape) {
  std::string text = "## " + shape.name + "\n\n" + shape.about + "\n";
  if (!shape.one_of.empty()) {
    text += "\nExactly one of ";
    for (std::size_t i = 0; i < shape.one_of.size(); ++i) text += (i == 0 ? "" : ", ") + code(shape.one_of[i]);
    text += " is required.\n";
  }
  if (!shape.shorthand.empty())
    text += "\nA bare value instead of the mapping stands for " + code(shape.shorthand) + ".\n";
  text += "\n| key | value | default | meaning |\n|---|---|---|---|\n";
  for (const FieldShape& field : shape.fields) {
    const std::string fallback = field.required               ? "**required**"
                                 : field.default_text.empty() ? ""
                                                              : code(field.default_text);
    text += "| " + code(field.key) + " | " + type_text(*field.shape) + " | " + fallback + " | " + field.about + " |\n";
  }
  return text + "\n";
}

}  // namespace

std::string reference_sections(const Shape& root) {
  std::vector<const Shape*> objects;
  collect(root, objects);
  std::string text;
  for (const Shape* shape : objects) text += section(*shape);
  return text;
}

}  // namespace dwcp::config
