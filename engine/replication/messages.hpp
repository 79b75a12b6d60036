// The replication protocol. A session starts with the message {opening, version}. Each chunk is a request
// (RequestHeader, body) or its reply (ReplyHeader, body). A round is:
//
//   begin     Epoch          -> ReplicaHead    ends the guest's previous round
//   manifest  Manifest                         unless it is that of the newest point
//   digests   DigestRequest  -> DigestWindow
//   data      Batch                            overrides the batches that were answered before it was sent
//   lookup    see cache_lookup.hpp             like data, from the content cache
//   zeros     ZeroRanges                       like data; only if the head has an extension
//   commit    Commit
//
// Between rounds, `poll` asks whether the replica awaits a repair (-> bool), and `departure` for the mark that
// the guest had when it left the replica's host (-> Mark). Older agents answer both with an error.
//
// A source that appends its revision to the opening message gets a ReplicaHead with an extension. Only then may it use
// the other Trailing fields.
#pragma once

#include <algorithm>
#include "engine/base/checksum.hpp"
#include "engine/base/hex.hpp"
#include "engine/replication/digests.hpp"
#include "engine/replication/fields.hpp"

namespace dwcp::replication {

constexpr std::byte session_opening{66}, protocol_version{2}, protocol_revision{1};

enum class RequestKind : std::uint8_t {
  begin = 1,
  manifest,
  digests,
  data,
  commit,
  lookup,
  zeros = 32,
  poll,
  departure
};

struct RequestHeader {
  std::uint64_t call = 0;
  RequestKind kind = RequestKind::begin;
  std::string guest;
  std::uint64_t round = 0;  // random
};
inline auto fields_of(RequestHeader& header) { return std::tie(header.call, header.kind, header.guest, header.round); }

struct ReplyHeader {
  std::uint64_t call = 0;
  std::string error;  // empty: none
};
inline auto fields_of(ReplyHeader& header) { return std::tie(header.call, header.error); }

inline auto fields_of(DiskLayout& disk) { return std::tie(disk.name, disk.size, disk.identity, disk.encrypted); }
inline auto fields_of(Manifest& manifest) {
  return std::tie(manifest.vm, manifest.uuid, manifest.disks, manifest.state);
}
inline std::uint64_t hash_of(const Manifest& manifest) { return hash64(serialize(manifest)); }

inline auto fields_of(Extent& extent) { return std::tie(extent.offset, extent.length); }

// Damaged blocks of the replica. The round must send them, as if the guest had written them.
struct Repair {
  std::string disk;
  std::vector<Extent> extents = {};
};
inline auto fields_of(Repair& repair) { return std::tie(repair.disk, repair.extents); }

struct HeadExtension {
  bool needs_round = false;  // even if the guest has written nothing
  std::vector<Repair> repairs = {};
};
inline auto fields_of(HeadExtension& extension) { return std::tie(extension.needs_round, extension.repairs); }

// The newest recovery point.
struct ReplicaHead {
  Mark mark = 0;  // 0: there is none
  Duration age{0};
  std::uint64_t manifest_hash = 0;
  std::vector<DiskLayout> disks = {};  // without those that must be compared in full
  bool has_cache = false;              // the receiver answers lookups
  Trailing<HeadExtension> extension = {};
};
inline auto fields_of(ReplicaHead& head) {
  return std::tie(head.mark, head.age, head.manifest_hash, head.disks, head.has_cache, head.extension);
}

struct DigestRequest {
  std::string disk;
  std::uint64_t offset = 0;
  Duration time_limit{0};
  Trailing<bool> allow_stored = {};   // the receiver may answer from its digest index, without reading the image
  Trailing<Mark> tracked_since = {};  // the answer to `departure`; the source knows every write since then
};
inline auto fields_of(DigestRequest& request) {
  return std::tie(request.disk, request.offset, request.time_limit, request.allow_stored, request.tracked_since);
}

struct Commit {
  Mark mark = 0;
  Duration taken_after{0};  // the reply to `begin`, so that the hosts' clocks need not agree
  bool quiesced = false;
  Trailing<std::uint64_t> after_sequence =
      {};  // the point's number is above this one, which the source's host has used
};
inline auto fields_of(Commit& commit) {
  return std::tie(commit.mark, commit.taken_after, commit.quiesced, commit.after_sequence);
}

// The place of `disk` among `disks`, whatever its size there.
inline std::optional<std::size_t> find_same_disk(const std::vector<DiskLayout>& disks, const DiskLayout& disk) {
  const auto found = std::ranges::find(disks, disk.name, &DiskLayout::name);
  if (found == disks.end() || found->identity != disk.identity || found->encrypted != disk.encrypted) return {};
  return found - disks.begin();
}

inline std::size_t disk_index(const Manifest& manifest, const std::string& name) {
  const auto found = std::ranges::find(manifest.disks, name, &DiskLayout::name);
  if (found == manifest.disks.end()) throw Error(Errc::protocol_error, "the guest has no disk '" + name + "'");
  return static_cast<std::size_t>(found - manifest.disks.begin());
}

// Not 0.
inline std::uint64_t random_id(platform::Platform& platform) {
  std::array<std::byte, 8> bytes{};
  platform.entropy(bytes);
  return load_le<std::uint64_t>(bytes.data()) | 1;
}

inline std::string hex_id(std::uint64_t id) { return to_hex(serialize(id)); }

}  // namespace dwcp::replication
