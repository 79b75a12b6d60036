// Commands that are decided together: tried on a copy of the entries that they depend on, so that etcd has to say no
// more than whether these are still as they were.
#pragma once

#include <map>

#include "engine/acp/core/registry.hpp"
#include "engine/acp/etcd/messages.hpp"

namespace dwcp::acp::etcd {

// What is known of each entry's last change.
struct Change {
  StoreRevision at = 0;                  // it was so then
  std::optional<ByteVector> value = {};  // as etcd stores it; none: the key does not exist
};
using Changes = std::map<std::string, Change, std::less<>>;

class Draft {
 public:
  static constexpr std::size_t entries_max = 64;  // two comparisons each; etcd takes 128 (--max-txn-ops)

  Draft(const Registry& known, const Changes& changes) : known_(known), changes_(changes) {}

  // None: there is no room for it any more.
  std::optional<Answer> add(const Command& command);
  void drop(const std::string& key);  // as Registry::drop()

  std::vector<Entry> basis() const;
  std::vector<Entry> changes() const;

 private:
  bool load(const std::vector<std::string>& keys);

  const Registry& known_;
  const Changes& changes_;
  Registry copy_;
  std::map<std::string, std::optional<ByteVector>> before_;
};

}  // namespace dwcp::acp::etcd
