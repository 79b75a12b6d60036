#include "config/binding.hpp"

#include <charconv>
#include <nlohmann/json.hpp>
#include <span>

#include "config/exact.hpp"
#include "engine/base/unit_aliases.hpp"

namespace dwcp::config {

Result<Fraction> parse_fraction(std::string_view text) {
  const auto bad = [&](Errc code, const char* why) {
    return Failure(code, "percentage '" + std::string(text) + "' " + why);
  };
  if (!text.ends_with('%')) return bad(Errc::bad_unit, "has no unit; write it in %");
  std::string_view number = text.substr(0, text.size() - 1);
  while (number.ends_with(' ')) number.remove_suffix(1);
  double percent = 0;
  const auto [rest, error] = std::from_chars(number.data(), number.data() + number.size(), percent);
  if (error != std::errc() || rest != number.data() + number.size())
    return bad(Errc::bad_value, "is not a number followed by %");
  if (!(percent >= 0 && percent <= 100)) return bad(Errc::bad_value, "is not between 0% and 100%");
  return Fraction{percent / 100};
}

std::string to_string(Fraction fraction) {
  char text[32];
  const auto end = std::to_chars(text, text + sizeof text, fraction.value * 100, std::chars_format::general, 6);
  return std::string(text, end.ptr) + "%";
}

namespace {

constexpr const char* units_of_duration = "ns, us, ms, s, min, h";

Shape quantity(const char* noun, const char* example, const std::string& units,
               std::span<const UnitSpelling> aliases = {}) {
  Shape shape;
  shape.kind = Shape::Kind::quantity;
  shape.noun = noun;
  shape.example = example;
  // "B, KiB" becomes "^[0-9]+(\\.[0-9]+)? ?(B|KiB)$".
  std::string alternatives = units;
  for (std::size_t at; (at = alternatives.find(", ")) != std::string::npos;) alternatives.replace(at, 2, "|");
  for (const UnitSpelling& alias : aliases) alternatives.append("|").append(alias.name);
  shape.pattern = "^([0-9]+(\\.[0-9]*)?|\\.[0-9]+) ?(" + alternatives + ")$";
  shape.units = units;
  return shape;
}

template <class T>
ShapePtr parsed_by(Result<T> (*parse)(std::string_view), Shape shape) {
  shape.objection = [parse](const std::string& text) -> std::optional<std::string> {
    const auto value = parse(text);
    return value ? std::nullopt : std::optional(value.error().detail);
  };
  return std::make_shared<const Shape>(std::move(shape));
}

ShapePtr simple(Shape::Kind kind, const char* noun, std::optional<double> minimum = {}) {
  Shape shape;
  shape.kind = kind;
  shape.noun = noun;
  shape.minimum = minimum;
  return std::make_shared<const Shape>(std::move(shape));
}

std::string without_space(std::string text) {
  std::erase(text, ' ');
  return text;
}

}  // namespace

ShapePtr Binding<Bytes>::shape() {
  return parsed_by(parse_bytes, quantity("a size", "4GiB", "B, KiB, MiB, GiB, TiB, kB, MB, GB, TB", size_aliases));
}
Bytes Binding<Bytes>::read(const Json& valid) { return parse_bytes(valid.get<std::string>()).value(); }
std::string Binding<Bytes>::show(const Bytes& value) { return without_space(dwcp::to_string(value)); }
void Binding<Bytes>::write(const Bytes& value, Json& into) { into = exact_text(value); }

ShapePtr Binding<BitRate>::shape() {
  return parsed_by(
      parse_bit_rate,
      quantity("a rate", "1Gbit/s", "bit/s, kbit/s, Mbit/s, Gbit/s, Tbit/s, B/s, kB/s, MB/s, GB/s, KiB/s, MiB/s, GiB/s",
               rate_aliases));
}
BitRate Binding<BitRate>::read(const Json& valid) { return parse_bit_rate(valid.get<std::string>()).value(); }
std::string Binding<BitRate>::show(const BitRate& value) { return without_space(dwcp::to_string(value)); }
void Binding<BitRate>::write(const BitRate& value, Json& into) { into = exact_text(value); }

ShapePtr Binding<Duration>::shape() {
  Shape shape = quantity("a duration", "40ms", units_of_duration, duration_aliases);
  // Also in parts, "1h30min": which may follow which the parser knows.
  const std::string part = shape.pattern.substr(1, shape.pattern.size() - 2);
  shape.pattern = "^" + part + "( ?" + part + ")*$";
  return parsed_by(parse_duration, std::move(shape));
}
Duration Binding<Duration>::read(const Json& valid) { return parse_duration(valid.get<std::string>()).value(); }
std::string Binding<Duration>::show(const Duration& value) { return without_space(dwcp::to_string(value)); }
void Binding<Duration>::write(const Duration& value, Json& into) { into = exact_text(value); }

ShapePtr Binding<Fraction>::shape() { return parsed_by(parse_fraction, quantity("a share", "0.1%", "%")); }
Fraction Binding<Fraction>::read(const Json& valid) { return parse_fraction(valid.get<std::string>()).value(); }
std::string Binding<Fraction>::show(const Fraction& value) { return to_string(value); }
void Binding<Fraction>::write(const Fraction& value, Json& into) {
  char text[32];
  const auto end = std::to_chars(text, text + sizeof text, value.value * 100);
  into = std::string(text, end.ptr) + "%";
}

ShapePtr Binding<std::string>::shape() { return simple(Shape::Kind::text, "a text"); }
std::string Binding<std::string>::read(const Json& valid) { return valid.get<std::string>(); }
std::string Binding<std::string>::show(const std::string& value) { return value; }
void Binding<std::string>::write(const std::string& value, Json& into) { into = value; }

ShapePtr Binding<std::filesystem::path>::shape() { return Binding<std::string>::shape(); }
std::filesystem::path Binding<std::filesystem::path>::read(const Json& valid) { return valid.get<std::string>(); }
std::string Binding<std::filesystem::path>::show(const std::filesystem::path& value) { return value.string(); }
void Binding<std::filesystem::path>::write(const std::filesystem::path& value, Json& into) { into = value.string(); }

ShapePtr Binding<bool>::shape() { return simple(Shape::Kind::boolean, "true or false"); }
bool Binding<bool>::read(const Json& valid) { return valid.get<bool>(); }
std::string Binding<bool>::show(const bool& value) { return value ? "true" : "false"; }
void Binding<bool>::write(const bool& value, Json& into) { into = value; }

ShapePtr Binding<std::uint64_t>::shape() { return simple(Shape::Kind::integer, "a whole number", 0.0); }
std::uint64_t Binding<std::uint64_t>::read(const Json& valid) { return valid.get<std::uint64_t>(); }
std::string Binding<std::uint64_t>::show(const std::uint64_t& value) { return std::to_string(value); }
void Binding<std::uint64_t>::write(const std::uint64_t& value, Json& into) { into = value; }

ShapePtr Binding<unsigned>::shape() { return Binding<std::uint64_t>::shape(); }
unsigned Binding<unsigned>::read(const Json& valid) { return valid.get<unsigned>(); }
std::string Binding<unsigned>::show(const unsigned& value) { return std::to_string(value); }
void Binding<unsigned>::write(const unsigned& value, Json& into) { into = value; }

ShapePtr Binding<double>::shape() { return simple(Shape::Kind::number, "a number"); }
double Binding<double>::read(const Json& valid) { return valid.get<double>(); }
std::string Binding<double>::show(const double& value) { return Json(value).dump(); }
void Binding<double>::write(const double& value, Json& into) { into = value; }

ShapePtr Binding<AnyValue>::shape() { return simple(Shape::Kind::any, "a value"); }
AnyValue Binding<AnyValue>::read(const Json& valid) {
  return {valid.is_string() ? valid.get<std::string>() : valid.dump()};
}
std::string Binding<AnyValue>::show(const AnyValue& value) { return value.text; }
void Binding<AnyValue>::write(const AnyValue& value, Json& into) { into = value.text; }

namespace detail {

ShapePtr choice(const std::string_view* names, std::size_t count) {
  Shape shape;
  shape.kind = Shape::Kind::choice;
  shape.noun = "a choice";
  shape.choices.assign(names, names + count);
  return std::make_shared<const Shape>(std::move(shape));
}

std::size_t choice_read(const Json& valid, const std::string_view* names, std::size_t count) {
  const auto text = valid.get<std::string>();
  for (std::size_t i = 0; i < count; ++i)
    if (names[i] == text) return i;
  throw Error(Errc::internal, "'" + text + "' passed validation but is not a valid choice");
}

void choice_write(std::string_view name, Json& into) { into = name; }

ShapePtr list_of(ShapePtr element) {
  Shape shape;
  shape.kind = Shape::Kind::list;
  shape.noun = "a list";
  shape.element = std::move(element);
  return std::make_shared<const Shape>(std::move(shape));
}

void each_item(const Json& list, const std::function<void(const Json& item)>& take) {
  for (const Json& item : list) take(item);
}

void write_items(Json& into, std::size_t count, const std::function<void(std::size_t index, Json& item)>& write) {
  into = Json::array();
  for (std::size_t i = 0; i < count; ++i) write(i, into.emplace_back());
}

ShapePtr mapping_of(ShapePtr element) {
  Shape shape;
  shape.kind = Shape::Kind::map;
  shape.noun = "a mapping of names";
  shape.element = std::move(element);
  return std::make_shared<const Shape>(std::move(shape));
}

void each_entry(const Json& mapping, const std::function<void(const std::string& key, const Json& item)>& take) {
  for (const auto& [key, item] : mapping.items()) take(key, item);
}

void write_entry(Json& into, const std::string& key, const std::function<void(Json& item)>& write) { write(into[key]); }

}  // namespace detail
}  // namespace dwcp::config
