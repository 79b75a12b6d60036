// The destination's side of one migration's lookups: keeps the index, reads blocks, and prepares pages and answers.
#pragma once

#include "engine/lookup/disk_index.hpp"
#include "engine/lookup/resolution.hpp"

namespace dwcp::lookup {

// A failure of the storage is recorded, and turns matches into misses.
class Responder {
 public:
  // From now on it indexes what the migration copies.
  Responder(platform::Platform& platform, std::shared_ptr<Disks> disks, VmId vm, const std::string& uuid);

  // Runs in a scope that outlives the migration, so that a switchover never waits for a read. Ends some time after
  // stop().
  static Task<void> run(std::shared_ptr<Responder> self);
  void stop();
  const std::string& first_failure() const { return first_failure_; }

  // Throws Error(protocol_error).
  void take(ByteSpan query);
  // One caller at a time.
  Task<Resolution> next();

 private:
  Task<void> greet();
  Task<void> connect_remote_disks();
  void renumber_disks(Query& query);
  std::uint64_t hello_flags(const Query& hello) const;
  Task<void> maintain_index();
  Task<void> scan_shared_disks();
  bool scan_pays() const;
  Task<void> serve();
  Task<void> resolve_all(std::vector<Query> queries);
  Task<std::shared_ptr<Blocks>> read(std::vector<Location> locations, std::uint64_t query);
  void adapt_read_size(Bytes size, Duration took);
  Task<bool> tolerate(Task<void> step);

  platform::Platform& platform_;
  const std::shared_ptr<Disks> disks_;
  const VmId vm_;
  const std::string stored_name_;
  const std::shared_ptr<BlockIndex> index_;
  DiskScan scan_;
  platform::Event changed_;
  Bytes read_size_;
  std::uint64_t last_sample_ = 0;  // the source samples while it looks nothing up, so earlier queries get no reads
  std::vector<std::size_t> disk_numbers_;  // this host's, for the source's
  std::deque<Query> queries_;
  std::deque<Resolution> resolutions_;
  bool stopped_ = false, was_greeted_ = false, memory_began_ = false, has_stored_index_ = false;
  TimePoint round_ends_{};  // without lookups, as the source expects it
  Duration scan_time_{0};   // of both readers together
  unsigned failures_ = 0;
  std::string first_failure_;
};

}  // namespace dwcp::lookup
