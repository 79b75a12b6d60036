#include "config/anchors.hpp"

#include <algorithm>

#include "config/shape.hpp"

namespace dwcp::config {
namespace {

constexpr const char* uses_key = "x-anchor-uses";

// Null if it is absent. Stored uses are input, so the pointer may be malformed.
Json* find_value(Json& root, const std::string& pointer) {
  try {
    const Json::json_pointer path(pointer);
    return root.contains(path) ? &root.at(path) : nullptr;
  } catch (const Json::exception&) {
    return nullptr;
  }
}

class AnchorUpdate {
 public:
  AnchorUpdate(Document& document, const Position& where) : document_(document), where_(where) {}

  // Anchors precede their uses, so one pass in document order also follows anchors that use others.
  std::size_t run(const std::string& pointer, const Json& before, Json after) {
    changes_ = {{pointer, before, std::move(after)}};
    for (const AnchorUse& use : document_.anchor_uses)
      for (std::size_t i = 0, known = changes_.size(); i < known; ++i) follow(use, changes_[i]);
    return reached_;
  }

 private:
  struct Change {
    std::string pointer;
    Json before, after;
  };

  static Json member(const Json& mapping, const std::string& key) { return mapping.value(key, Json()); }

  // By value, because set() adds to changes_.
  void follow(const AnchorUse& use, Change change) {  // NOLINT(performance-unnecessary-value-param)
    if (change.pointer.starts_with(use.anchor + "/")) {
      const std::string rest = change.pointer.substr(use.anchor.size());
      const auto is_own = [&](const std::string& key) {
        return (rest + "/").starts_with("/" + escape_step(key) + "/");
      };
      if (std::ranges::none_of(use.own_keys, is_own)) set(use.pointer + rest, change.before, change.after);
      return;
    }
    if (!(use.anchor + "/").starts_with(change.pointer + "/")) return;
    const std::string rest = use.anchor.substr(change.pointer.size());
    const Json *before = find_value(change.before, rest), *after = find_value(change.after, rest);
    if (!before || !after) return;
    if (!before->is_object() || !after->is_object()) return set(use.pointer, *before, *after);
    Json keys = *before;
    keys.update(*after);
    for (const auto& [key, ignored] : keys.items())
      if (!use.own_keys.contains(key))
        set(use.pointer + "/" + escape_step(key), member(*before, key), member(*after, key));
  }

  // Another value than `before` was set by an including file or by an earlier override, and stays.
  void set(const std::string& pointer, const Json& before, const Json& after) {
    Json* const value = find_value(document_.root, pointer);
    Json* const parent = find_value(document_.root, pointer.substr(0, pointer.rfind('/')));
    if (!parent || (value ? *value != before : !before.is_null() || !parent->is_object())) return;
    if (value && !after.is_null())
      *value = after;
    else if (after.is_null() && parent->is_object())
      parent->erase(Json::json_pointer(pointer).back());
    else if (!value)
      (*parent)[Json::json_pointer(pointer).back()] = after;
    document_.keys[pointer] = document_.values[pointer] = where_;
    if (!is_own_pointer(pointer))
      ++reached_;
    else if (changes_.size() < document_nodes_max)
      changes_.push_back({pointer, before, after});
  }

  Document& document_;
  const Position& where_;
  std::vector<Change> changes_;
  std::size_t reached_ = 0;
};

}  // namespace

bool is_own_pointer(std::string_view pointer) {
  return pointer.starts_with('/') && pointer.substr(1).starts_with(own_key_prefix);
}

std::size_t update_anchor_uses(Document& document, const std::string& pointer, const Json& before,
                               const Position& where) {
  return AnchorUpdate(document, where).run(pointer, before, *find_value(document.root, pointer));
}

// Each entry has an anchor, the own keys, and the pointers of the uses that share both.
Json with_anchor_uses(const Document& document) {
  Json root = document.root;
  for (const AnchorUse& use : document.anchor_uses) {
    Json& entries = root[uses_key];
    const Json own = use.own_keys;
    // The order matters only among anchors.
    const auto entry = is_own_pointer(use.pointer) ? entries.end()
                                                   : std::find_if(entries.begin(), entries.end(), [&](const Json& one) {
                                                       return one[0] == use.anchor && one[1] == own;
                                                     });
    if (entry == entries.end())
      entries.push_back(Json::array({use.anchor, own, use.pointer}));
    else
      entry->push_back(use.pointer);
  }
  return root;
}

void take_anchor_uses(Document& document) {
  const Json entries = document.root.value(uses_key, Json());
  if (!entries.is_array()) return;
  document.root.erase(uses_key);
  for (const Json& entry : entries) {
    if (!entry.is_array() || entry.size() < 3 || !entry[0].is_string()) continue;
    std::set<std::string> own;
    for (const Json& key : entry[1])
      if (key.is_string()) own.insert(key.get<std::string>());
    for (std::size_t i = 2; i < entry.size(); ++i)
      if (entry[i].is_string() && entry[i].get_ref<const std::string&>().starts_with('/'))
        document.anchor_uses.push_back({entry[0], entry[i], own});
  }
}

}  // namespace dwcp::config
