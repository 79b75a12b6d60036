// A YAML file as JSON, with the place of every key and value kept, so that an error can name file, line and column.
#pragma once

#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "config/json.hpp"
#include "config/problem.hpp"

namespace dwcp::config {

// A place that refers to an anchor below an `x-` key, by an alias or a merge key. Both are JSON pointers.
struct AnchorUse {
  std::string anchor, pointer;
  std::set<std::string> own_keys = {};  // of a merging mapping: those that the anchor does not set
};

struct Document {
  Json root;
  // By JSON pointer ("/topology/links/0/rate"): where the value stands, and where its key does (list items have none).
  std::map<std::string, Position> values, keys;
  std::string hash;                    // of the file with its includes, for those who set one
  std::vector<std::string> overrides;  // that apply_overrides() applied
  std::vector<AnchorUse> anchor_uses = {};

  // Of the key when there is one, else of the value, else of the nearest parent.
  Position position(std::string pointer) const;
};

// Bounds on foreign files: a longer or larger one is an error.
constexpr std::size_t document_bytes_max = 1 << 20;
constexpr std::size_t document_nodes_max = 100'000;
constexpr int include_depth_max = 8;

// Errors are Failure(bad_scenario): syntax, duplicate keys, a top level that is no mapping, bounds.
Result<Document> parse_document(std::string_view yaml, const std::string& file);

// The file with its `include:`s (paths relative to the including file) merged under it: mappings merge key by key, the
// including file wins, lists replace. Errors also: not_found.
Result<Document> load_document(const std::filesystem::path& file);
// "topology.links.atlantic.rate=2Gbit/s": sets a value as if the file said so. Items of lists are named by their index
// or by their `name`. The value is read as YAML. Its position is "--set", unless `where` says better. Below an `x-` key
// it also changes the anchor's uses, and fails if there is none.
Result<void> apply_override(Document& document, std::string_view assignment, const Position* where = nullptr);

// Several in turn.
Result<void> apply_overrides(Document& document, const std::vector<std::string>& assignments);

// One step of a JSON pointer, escaped (RFC 6901).
std::string escape_step(std::string_view key);

}  // namespace dwcp::config
