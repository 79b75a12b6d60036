// The objects of one guest's archive. A damaged or missing object is thrown as Error(checksum_mismatch).
#pragma once

#include "engine/archive/client.hpp"
#include "engine/archive/format.hpp"

namespace dwcp::archive {

struct Head {
  Point point;          // the newest that is intact; its catalog is empty if there is none
  Sequence newest = 0;  // the highest number in use
  std::string damage;   // why these two differ
};

class Repository {
 public:
  Repository(Client bucket, std::string guest)
      : client(std::move(bucket)), uuid(std::move(guest)), cipher(client.bucket().key, uuid) {}

  std::string points_directory() const { return uuid + "/points/"; }
  std::string packs_directory() const { return uuid + "/packs/"; }
  std::string pins_directory() const { return uuid + "/pins/"; }

  Task<std::vector<Sequence>> list_points() const;  // ascending, including unlisted ones
  Task<Head> read_head() const;
  Task<std::optional<Point>> read_point(Sequence sequence) const;
  // Returns the object's size. Throws Error(ownership_conflict) if another writer has taken the number.
  Task<Bytes> create_point(const Point& point) const;

  Task<Slice> read_pack(PackId pack, ByteRange range) const;
  ByteVector open_blob(const BlobRef& ref, ByteSpan sealed) const;  // safe on any thread
  Task<Segment> read_segment(BlobRef ref) const;

  Task<std::optional<Heartbeat>> read_heartbeat() const;
  Task<void> write_heartbeat(Heartbeat beat) const;

  Salt new_salt() const;
  Error damaged(const std::string& name, const char* how = "damaged") const;

  const Client client;
  const std::string uuid;
  const Cipher cipher;
};

// What a bucket holds of one guest.
struct Summary {
  std::string uuid;
  VmId vm = {};
  std::vector<PointEntry> points = {};
  Bytes disks_size{0}, stored_size{0};
  std::string problem = {};
};
// All guests, or those with this name or UUID. Throws Error(not_found) if a named guest is not there.
Task<std::vector<Summary>> list_guests(Client client, std::string guest);
// `guest` may be empty if the bucket has only one.
Task<Summary> find_guest(Client client, std::string guest);
// The newest point at or before `time`. Without a time, it never substitutes an older point for a damaged one.
PointEntry choose_point(const Summary& summary, std::optional<WallTime> time);

}  // namespace dwcp::archive
