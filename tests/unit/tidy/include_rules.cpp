#include <algorithm>
#include <array>
#include <map>
#include <optional>

#include "tests/unit/tidy/rules.hpp"

namespace dwcp::tidy {
namespace {

// Who may include whom stands in docs/architecture.md, a row for each folder, and nowhere else.
constexpr std::string_view table_path = "docs/architecture.md";

constexpr std::string_view order_mark = "Layers inside `";

struct Layer {
  std::string folder;
  std::vector<std::string> may_include;  // besides itself
  bool everything = false;
};

// Tables of keys stand beside the structs that they are of; what links them is no part of the engine
// (config/CMakeLists.txt).
constexpr std::string_view keys_name = "/keys.cpp";

// What all others stand on: every header of theirs is public.
constexpr std::array<std::string_view, 4> foundations = {"engine/base", "engine/fields", "engine/platform",
                                                         "engine/platform/native"};

const std::vector<std::string_view> not_in_engine = {"ns3/", "libvirt/", "Python.h", "pybind11/", "infiniband/"};

// Within engine/ all others pass typed values. History and evidence have formats of their own, and the API writes
// OpenAPI and spans.
constexpr std::string_view json = "nlohmann/";
constexpr std::array<std::string_view, 4> speak_json = {"engine/fields", "engine/history", "engine/evidence",
                                                        "engine/api"};
constexpr std::string_view etcds = "engine/acp/etcd/messages.cpp";  // its gateway speaks nothing else

struct Include {
  std::string target;
  bool quoted = false;
};

std::optional<Include> include_of(const std::string& line) {
  std::size_t at = line.find_first_not_of(" \t");
  if (at == std::string::npos || line[at] != '#') return {};
  at = line.find_first_not_of(" \t", at + 1);
  if (at == std::string::npos || line.compare(at, 7, "include") != 0) return {};
  const std::size_t open = line.find_first_of("<\"", at);
  if (open == std::string::npos) return {};
  const std::size_t close = line.find_first_of(">\"", open + 1);
  if (close == std::string::npos) return {};
  return Include{line.substr(open + 1, close - open - 1), line[open] == '"'};
}

bool is_below(std::string_view path, std::string_view folder) {
  return path.size() > folder.size() && path.starts_with(folder) && path[folder.size()] == '/';
}

std::vector<std::string> quoted_words(std::string_view text) {
  std::vector<std::string> words;
  for (std::size_t open; (open = text.find('`')) != std::string_view::npos;) {
    const std::size_t close = text.find('`', open + 1);
    if (close == std::string_view::npos) break;
    words.emplace_back(text.substr(open + 1, close - open - 1));
    text.remove_prefix(close + 1);
  }
  return words;
}

// "| `folder` | what it is | `folder`, `folder` |"
std::vector<Layer> layers_of(const Source& table) {
  std::vector<Layer> layers;
  for (const std::string& line : table.lines) {
    if (!line.starts_with("| `")) continue;
    const std::size_t last = line.rfind('|'), before = line.rfind('|', last - 1);
    const std::string_view may = std::string_view(line).substr(before + 1, last - before - 1);
    layers.push_back({quoted_words(line).front(), quoted_words(may), may.find("everything") != std::string_view::npos});
  }
  return layers;
}

std::string join(const std::vector<std::string>& names) {
  std::string text;
  for (const auto& name : names) text += (text.empty() ? "" : ", ") + name;
  return text.empty() ? "nothing else of the project" : text;
}

class IncludeChecker {
 public:
  explicit IncludeChecker(const std::vector<Source>& project) {
    for (const Source& source : project) by_path_[source.path] = &source;
    const auto table = by_path_.find(table_path);
    if (table == by_path_.end()) return;
    layers_ = layers_of(*table->second);
    for (const std::string& line : table->second->lines)
      if (line.starts_with(order_mark)) orders_.push_back(quoted_words(line));
  }

  void check(const Source& source) {
    for (std::size_t i = 0; i < source.lines.size(); ++i) {
      // The name in quotes is blanked in the code; a commented-out include has no # there.
      if (source.code[i].find('#') == std::string::npos) continue;
      const auto include = include_of(source.lines[i]);
      if (!include) continue;
      check_foreign(source, i + 1, *include);
      if (include->quoted) check_own(source, i + 1, include->target);
    }
  }

  std::vector<Violation> take() { return std::move(violations_); }

 private:
  void check_foreign(const Source& source, std::size_t line, const Include& include) {
    if (!source.is_in("engine") || source.is_in("engine/platform/native")) return;
    for (const auto prefix : not_in_engine)
      if (include.target.starts_with(prefix))
        add(source, line, "engine/ includes <" + include.target + ">",
            "engine code reaches it only through the Platform or Hypervisor port");
    const auto is_in = [&source](std::string_view folder) { return source.is_in(folder); };
    if (include.target.starts_with(json) && std::ranges::none_of(speak_json, is_in) && source.path != etcds)
      add(source, line, "engine/ includes <" + include.target + ">", "declare a message with engine/fields instead");
  }

  void check_own(const Source& source, std::size_t line, const std::string& target) {
    if (!by_path_.contains(target)) {
      const bool beside = by_path_.contains(source.folder() + "/" + target);
      if (beside)
        add(source, line, "includes \"" + target + "\" from beside it",
            "write \"" + source.folder() + "/" + target + "\"");
      return;
    }
    check_layer(source, line, target);
    check_order(source, line, target);
    check_public(source, line, target);
  }

  void check_order(const Source& source, std::size_t line, const std::string& target) {
    for (const std::vector<std::string>& order : orders_) {
      const std::string& component = order.front();
      if (!is_below(source.path, component) || !is_below(target, component)) continue;
      // The component's own directory assembles its layers, and has the settings that they share.
      if (source.folder() == component || target == component + "/config.hpp") continue;
      const auto place = [&](const std::string& path) {
        return std::find_if(order.begin() + 1, order.end(),
                            [&](const std::string& name) { return is_below(path, component + "/" + name); });
      };
      if (place(source.path) == order.end() || place(target) > place(source.path))
        add(source, line, source.folder() + " includes \"" + target + "\"",
            "a directory of " + component + " includes only those before it in the list of " + std::string(table_path));
    }
  }

  // Of the most specific folder that has one.
  const Layer* layer_of(std::string_view path) const {
    const Layer* found = nullptr;
    for (const Layer& layer : layers_)
      if (is_below(path, layer.folder) && (!found || layer.folder.size() > found->folder.size())) found = &layer;
    return found;
  }

  void check_layer(const Source& source, std::size_t line, const std::string& target) {
    const Layer* const here = layer_of(source.path);
    const Layer* const there = layer_of(target);
    if (!here || !there || here == there || here->everything) return;
    if (std::ranges::find(here->may_include, there->folder) != here->may_include.end()) return;
    if (there->folder == "config" && source.path.ends_with(keys_name)) return;
    add(source, line, here->folder + " includes \"" + target + "\"",
        "it may include " + join(here->may_include) + " (" + std::string(table_path) +
            "); move what both need down, or pass it in through a port");
  }

  void check_public(const Source& source, std::size_t line, const std::string& target) {
    const Layer* const component = layer_of(target);
    if (!component || !component->folder.starts_with("engine/") || !source.is_in("engine") ||
        layer_of(source.path) == component || std::ranges::find(foundations, component->folder) != foundations.end())
      return;
    const std::string readme_path = target.substr(0, target.rfind('/')) + "/README.md";
    const auto readme = by_path_.find(readme_path);
    const std::string name = target.substr(target.rfind('/') + 1);
    if (readme != by_path_.end())
      for (const auto& text : readme->second->lines)
        if (text.find(name) != std::string::npos) return;
    add(source, line, "\"" + target + "\" is not a public header of " + component->folder,
        "use one that " + readme_path + " names, or name it there if it is meant for others");
  }

  void add(const Source& source, std::size_t line, std::string what, std::string remedy) {
    violations_.push_back({source.path, line, "include", std::move(what), std::move(remedy)});
  }

  std::map<std::string, const Source*, std::less<>> by_path_;
  std::vector<Layer> layers_;
  std::vector<std::vector<std::string>> orders_;  // a component, then its directories
  std::vector<Violation> violations_;
};

}  // namespace

std::vector<Violation> check_includes(const std::vector<Source>& project) {
  IncludeChecker checker(project);
  for (const Source& source : project)
    if (source.is_cpp()) checker.check(source);
  return checker.take();
}

}  // namespace dwcp::tidy
