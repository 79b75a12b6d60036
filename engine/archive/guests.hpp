// Finds the guests of a bucket, and a point of one.
#pragma once

#include "engine/archive/repository.hpp"

namespace dwcp::archive {

// The guests that have an index object or a point, sorted. The bucket need not be unlocked.
Task<std::vector<std::string>> list_uuids(Client client);

// What a bucket holds of one guest.
struct Summary {
  std::string uuid;
  VmId vm = {};
  std::vector<PointEntry> points = {};
  Bytes disks_size{0}, stored_size{0};
  std::string problem = {};
  WriterClaim claim = {};  // of the newest point
};
// Unlocks the bucket, and returns all guests, or those with this name or UUID.
// Throws Error(not_found) if a named guest is not there.
Task<std::vector<Summary>> list_guests(Client client, std::string guest);
// `guest` may be empty if the bucket has only one.
Task<Summary> find_guest(Client client, std::string guest);

// The point with the number `sequence`, or the highest one at or before `time`, or the highest. Only a caller that
// gives one of the two gets an older point in place of a damaged newest one.
PointEntry choose_point(const Summary& summary, std::optional<WallTime> time,
                        std::optional<std::uint64_t> sequence = {});

}  // namespace dwcp::archive
