// The local copy of the registry's keys in etcd. No I/O.
//
// Answers arrive in any order, so the higher revision of a key wins. That holds within one history only: a restore from
// a snapshot takes keys back to older revisions, and the cache then begins a new generation.
#pragma once

#include <utility>

#include "engine/acp/etcd/draft.hpp"

namespace dwcp::acp::etcd {

class Cache {
 public:
  explicit Cache(std::string prefix) : prefix_(std::move(prefix)) {}

  const Registry& registry() const { return registry_; }
  const Changes& changes() const { return changes_; }
  // Answers to requests of an earlier generation must be discarded.
  std::uint64_t generation() const { return generation_; }
  // A linearizable request that is sent now sees at least this revision, unless etcd was restored.
  StoreRevision highest() const { return highest_; }
  void saw(StoreRevision revision) { highest_ = std::max(highest_, revision); }

  // Errors: protocol_error, if the value is not a registry's.
  Result<void> put(const Entry& entry);
  // Whether `entries`, as read at `revision`, cannot belong to the cached history.
  bool contradicts(const std::vector<Entry>& entries, StoreRevision revision) const;
  // The cached keys that a complete read lacks, as deletions.
  std::vector<Entry> missing_from(const Entries& all) const;
  // Forgets all keys, and begins a new generation.
  void reset();
  // The guests that changed since the last call.
  std::vector<std::string> take_changed_guests() { return std::exchange(changed_guests_, {}); }

 private:
  void note_change(const std::string& key);

  const std::string prefix_;
  Registry registry_;
  Changes changes_;
  std::vector<std::string> changed_guests_;
  StoreRevision highest_ = 0;
  std::uint64_t generation_ = 0;
  Revision offset_;  // added to etcd's revisions: readers detect changes by a registry revision that never repeats
};

}  // namespace dwcp::acp::etcd
