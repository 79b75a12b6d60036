#include "config/document.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "config/anchors.hpp"
#include "engine/base/plain_text.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::config {
namespace {

Json scalar_of(const YAML::Node& node) {
  const std::string& text = node.Scalar();
  if (node.Tag() == "!") return text;  // quoted
  if (text == "true") return true;
  if (text == "false") return false;
  if (text == "null" || text == "~" || text.empty()) return nullptr;
  std::int64_t integer = 0;
  const char* const end = text.data() + text.size();
  if (auto [rest, error] = std::from_chars(text.data(), end, integer); error == std::errc() && rest == end)
    return integer;
  double number = 0;
  if (auto [rest, error] = std::from_chars(text.data(), end, number);
      error == std::errc() && rest == end && std::isfinite(number))
    return number;
  return text;
}

// Where the first byte stands that is no UTF-8 (RFC 3629, section 4): overlong forms, surrogates and what is beyond
// U+10FFFF are none. The size of the text when all of it is.
std::size_t first_not_utf8(std::string_view text) {
  const auto byte = [&](std::size_t at) { return at < text.size() ? static_cast<unsigned char>(text[at]) : 0u; };
  const auto follows = [&](std::size_t at, unsigned from, unsigned to) { return byte(at) >= from && byte(at) <= to; };
  std::size_t at = 0;
  while (at < text.size()) {
    const unsigned lead = byte(at);
    std::size_t length = 0;
    if (lead < 0x80) length = 1;
    if (lead >= 0xc2 && lead <= 0xdf) length = 2;
    if (lead >= 0xe0 && lead <= 0xef) length = 3;
    if (lead >= 0xf0 && lead <= 0xf4) length = 4;
    if (length == 0) return at;
    const unsigned low = lead == 0xe0 ? 0xa0 : lead == 0xf0 ? 0x90 : 0x80;
    const unsigned high = lead == 0xed ? 0x9f : lead == 0xf4 ? 0x8f : 0xbf;
    for (std::size_t i = 1; i < length; ++i)
      if (!follows(at + i, i == 1 ? low : 0x80, i == 1 ? high : 0xbf)) return at;
    at += length;
  }
  return at;
}

// Turns nodes into JSON, with a bound on their number: aliases of aliases could otherwise grow without end.
class Converter {
 public:
  Converter(Document& document, const std::string& file) : document_(document), file_(file) {}

  Json convert(const YAML::Node& node, const std::string& pointer) {
    if (++nodes_ > document_nodes_max)
      throw Error(Errc::bad_configuration, to_string(at(node)) + ": more than " + std::to_string(document_nodes_max) +
                                               " values (aliases count each time)");
    document_.values[pointer] = at(node);
    const bool is_alias = note_use(node, pointer, Json::object());
    if (!is_alias && expansions_ == 0 && is_own_pointer(pointer))
      anchors_.emplace(node.Mark().pos, std::pair(node, pointer));
    expansions_ += is_alias;
    Json value = convert_content(node, pointer);
    expansions_ -= is_alias;
    return value;
  }

 private:
  // Uses within an alias follow from the anchor's own.
  bool note_use(const YAML::Node& node, const std::string& pointer, const Json& own) {
    const auto found = anchors_.find(node.Mark().pos);
    if (expansions_ > 0 || found == anchors_.end() || !found->second.first.is(node)) return false;
    AnchorUse& use = document_.anchor_uses.emplace_back(AnchorUse{found->second.second, pointer});
    for (const auto& [key, value] : own.items()) use.own_keys.insert(key);
    return true;
  }

  Json convert_content(const YAML::Node& node, const std::string& pointer) {
    if (node.IsMap()) return convert_mapping(node, pointer);
    if (node.IsSequence()) {
      Json list = Json::array();
      for (const auto& item : node) list.push_back(convert(item, pointer + "/" + std::to_string(list.size())));
      return list;
    }
    return node.IsScalar() ? scalar_of(node) : Json(nullptr);
  }

  Json convert_mapping(const YAML::Node& node, const std::string& pointer) {
    Json mapping = Json::object();
    std::vector<YAML::Node> merged;
    for (const auto& pair : node) {
      if (!pair.first.IsScalar())
        throw Error(Errc::bad_configuration, to_string(at(pair.first)) + ": a key must be a plain word");
      const std::string& key = pair.first.Scalar();
      if (is_merge(pair.first)) {
        merged.push_back(pair.second);
        continue;
      }
      const std::string child = pointer + "/" + escape_step(key);
      if (mapping.contains(key))
        throw Error(Errc::bad_configuration, to_string(at(pair.first)) + ": '" + key +
                                                 "' is a duplicate key; first at line " +
                                                 std::to_string(document_.keys[child].line));
      document_.keys[child] = at(pair.first);
      mapping[key] = convert(pair.second, child);
    }
    for (const YAML::Node& source : merged) take_missing(mapping, source, pointer, 0);
    return mapping;
  }

  // The merge key of YAML 1.1 (https://yaml.org/type/merge.html).
  static bool is_merge(const YAML::Node& key) { return key.Scalar() == "<<" && key.Tag() != "!"; }

  // What the mapping, or the first of a list of them, has and `mapping` has not.
  void take_missing(Json& mapping, const YAML::Node& source, const std::string& pointer, int depth) {
    if (depth > include_depth_max)
      throw Error(Errc::bad_configuration,
                  to_string(at(source)) + ": '<<' nests deeper than " + std::to_string(include_depth_max));
    if (source.IsSequence()) {
      for (const auto& item : source) take_missing(mapping, item, pointer, depth + 1);
      return;
    }
    if (!source.IsMap())
      throw Error(Errc::bad_configuration,
                  to_string(at(source)) + ": '<<' takes a mapping or a list of them, such as *name");
    const bool is_alias = note_use(source, pointer, mapping);
    expansions_ += is_alias;
    for (const auto& pair : source) {
      if (!pair.first.IsScalar() || is_merge(pair.first) || mapping.contains(pair.first.Scalar())) continue;
      const std::string child = pointer + "/" + escape_step(pair.first.Scalar());
      document_.keys[child] = at(pair.first);
      mapping[pair.first.Scalar()] = convert(pair.second, child);
    }
    for (const auto& pair : source)
      if (pair.first.IsScalar() && is_merge(pair.first)) take_missing(mapping, pair.second, pointer, depth + 1);
    expansions_ -= is_alias;
  }

  Position at(const YAML::Node& node) const { return {file_, node.Mark().line + 1, node.Mark().column + 1}; }

  Document& document_;
  const std::string& file_;
  std::size_t nodes_ = 0, expansions_ = 0;
  std::map<int, std::pair<YAML::Node, std::string>>
      anchors_;  // the nodes below `x-` keys and their pointers, by offset
};

}  // namespace

std::string to_string(const Position& p) {
  if (p.line == 0) return p.file;
  return p.file + ":" + std::to_string(p.line) + ":" + std::to_string(p.column);
}

std::string escape_step(std::string_view key) {
  std::string escaped;
  for (const char c : key) {
    if (c == '~')
      escaped += "~0";
    else if (c == '/')
      escaped += "~1";
    else
      escaped += c;
  }
  return escaped;
}

Position Document::position(std::string pointer) const {
  for (;;) {
    if (const auto key = keys.find(pointer); key != keys.end()) return key->second;
    if (const auto value = values.find(pointer); value != values.end()) return value->second;
    if (pointer.empty()) return {};
    pointer.resize(pointer.rfind('/'));
  }
}

Failure to_failure(std::vector<Problem> problems) {
  std::sort(problems.begin(), problems.end());
  problems.erase(std::unique(problems.begin(), problems.end()), problems.end());
  std::string text;
  for (std::size_t i = 0; i < std::min(problems.size(), problems_shown_max); ++i)
    text += (problems.size() > 1 ? "\n  " : "") + to_string(problems[i].where) + ": " + printable(problems[i].text);
  if (problems.size() > problems_shown_max)
    text += "\n  and " + std::to_string(problems.size() - problems_shown_max) + " more";
  return {Errc::bad_configuration, text};
}

Result<Document> parse_document(std::string_view bytes, const std::string& file) {
  if (bytes.size() > document_bytes_max)
    return Failure(Errc::bad_configuration, file + ": longer than " + std::to_string(document_bytes_max) + " bytes");
  const std::string yaml = plain_text(bytes);
  if (const std::size_t at = first_not_utf8(yaml); at < yaml.size()) {
    const std::string_view before = std::string_view(yaml).substr(0, at);
    const std::size_t line = before.rfind('\n');
    const Position where{file, static_cast<int>(std::count(before.begin(), before.end(), '\n')) + 1,
                         static_cast<int>(line == std::string_view::npos ? at : at - line - 1) + 1};
    return Failure(Errc::bad_configuration, to_string(where) + ": invalid byte; expected UTF-8 text");
  }
  try {
    const YAML::Node node = YAML::Load(yaml);
    if (!node.IsMap())
      return Failure(Errc::bad_configuration, file + ":1:1: expected a mapping, such as 'name: ...' on a line");
    Document document;
    document.root = Converter(document, file).convert(node, "");
    take_anchor_uses(document);
    return document;
  } catch (const Error& error) {
    return Failure(error.code(), error.detail());
  } catch (const YAML::Exception& error) {
    return Failure(Errc::bad_configuration,
                   to_string(Position{file, error.mark.line + 1, error.mark.column + 1}) + ": " + error.msg);
  }
}

}  // namespace dwcp::config
