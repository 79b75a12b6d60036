// The cache's segment files and their index. Calls may overlap, and may be cancelled.
#pragma once

#include "engine/cache/block_index.hpp"
#include "engine/cache/status.hpp"
#include "engine/platform/mutex.hpp"

namespace dwcp::cache {

struct Found {
  std::shared_ptr<ByteVector> piece = {};  // zeros where nothing was found
  Reply reply = {};
};

class Store : public std::enable_shared_from_this<Store> {
 public:
  // The references outlive all calls. A store without capacity can only be cleared.
  Store(platform::Platform& platform, platform::Storage& storage, Bytes capacity);

  // These three do not throw storage errors: they log them, and usage() shows the last one.
  // Builds the index, once. Deletes unreadable segments, and the oldest beyond the capacity.
  Task<void> load();
  // Returns only blocks whose contents match their names, and forgets the others.
  Task<Found> find(std::string domain, Query query);
  // Takes up to a piece of whole blocks. Returns how much was new, or the storage error.
  Task<Result<Bytes>> add(std::string domain, Slice blocks);

  // None: all domains. Throws storage errors.
  Task<void> clear(std::optional<std::string> domain);
  Usage usage() const;

 private:
  struct Domain {
    std::size_t segments = 0, blocks = 0;
    std::optional<std::size_t> tail = {};  // the segment that is being filled
  };
  struct Segment {
    Domain* domain = nullptr;  // null: the position is free
    std::uint64_t number = 0, last_use = 0;
    std::size_t blocks = 0;
  };
  // Consecutive blocks of a piece that are also consecutive in a segment.
  struct Run {
    std::size_t first = 0, count = 0;
    Slot slot = 0;
  };
  using Runs = std::map<std::uint64_t, std::vector<Run>>;  // by segment number

  // False if the task ended with a storage error.
  Task<bool> tolerate(Task<void> task);
  Task<std::vector<std::uint64_t>> list_segments();
  Task<void> load_segments();
  Task<void> load_segment(std::uint64_t number);

  std::optional<Slot> slot_of(const Domain& domain, BlockName name) const;
  // As slot_of(), and counts as a use of the segment.
  std::optional<Slot> use(const Domain& domain, BlockName name);
  Runs locate(const Domain& domain, const Query& query);
  Task<void> read_runs(std::uint64_t number, const std::vector<Run>& runs, MutableByteSpan piece);
  void forget_damaged(const Runs& runs, const BlockMask& intact);
  bool forget(Slot slot);

  // The caller of these holds `writing_`.
  Task<void> append(const std::string& domain, std::span<const BlockName> names, ByteSpan blocks);
  Task<void> start_segment(Domain& domain);
  std::size_t occupy(Domain& domain, std::uint64_t number);
  void extend(std::size_t position, std::span<const BlockName> names);
  Task<Bytes> drop(std::size_t position);

  platform::Platform& platform_;
  platform::Storage& storage_;
  platform::Mutex writing_;
  std::map<std::string, Domain> domains_;
  std::vector<Segment> segments_;
  std::vector<std::size_t> free_;  // positions in segments_
  BlockIndex index_;
  Usage counters_;
  std::uint64_t last_number_ = 0, uses_ = 0;
  bool loaded_ = false;
};

// Unpredictable.
std::uint64_t random_word(platform::Platform& platform);

}  // namespace dwcp::cache
