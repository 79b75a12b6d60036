// Accounts for the input: each file, table, recognised column, row, node, edge and domain is used, or skipped with a
// reason. Whoever finds an item enters it, and its reader settles it.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace dwcp::importer {

class Ledger {
 public:
  enum class State { open, used, skipped };
  struct Entry {
    std::string item;  // where it is, such as "vms.csv, line 7"
    State state = State::open;
    std::string reason = {};  // of a skip
  };

  void enter(const std::string& item) { entry(item); }
  // A skip prevails, as for a row whose host is used and whose VM is not.
  void use(const std::string& item) {
    if (Entry& known = entry(item); known.state == State::open) known.state = State::used;
  }
  void skip(const std::string& item, const std::string& reason) { entry(item) = {item, State::skipped, reason}; }
  void skip_if_open(const std::string& item, const std::string& reason) {
    if (entry(item).state == State::open) skip(item, reason);
  }
  // In the order of the input. One that is still open after the import is a bug.
  const std::vector<Entry>& entries() const { return entries_; }

 private:
  Entry& entry(const std::string& item) {
    const auto [place, is_new] = places_.emplace(item, entries_.size());
    return is_new ? entries_.emplace_back(Entry{item}) : entries_[place->second];
  }

  std::map<std::string, std::size_t> places_;
  std::vector<Entry> entries_;
};

}  // namespace dwcp::importer
