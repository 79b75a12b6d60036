// The objects of one guest's archive. An object that stays damaged or missing when it is read again is thrown as
// Error(checksum_mismatch).
#pragma once

#include "engine/archive/client.hpp"
#include "engine/archive/format.hpp"

namespace dwcp::archive {

constexpr const char* guests_directory = "guests/";

Salt random_salt(platform::Platform& platform);

class Repository {
 public:
  // The bucket is unlocked (keyring.hpp).
  Repository(Client bucket, std::string guest);

  std::string points_directory() const { return uuid + "/points/"; }
  std::string packs_directory() const { return uuid + "/packs/"; }
  std::string pins_directory() const { return uuid + "/pins/"; }
  std::string point_name(Sequence sequence) const { return points_directory() + name_of(sequence); }
  std::string pack_name(PackId pack) const { return packs_directory() + name_of(pack); }
  // Whether the bucket has been emptied and set up again since this object was made.
  bool is_outdated() const { return client.bucket().data_key->key != data_key_; }

  Task<std::vector<Sequence>> list_points() const;  // ascending, including unlisted ones
  Task<std::optional<Point>> read_point(Sequence sequence) const;
  // Returns the object's size. Throws Error(ownership_conflict) if another writer has taken the number.
  Task<Bytes> create_point(const Point& point) const;

  // These two try once; use them within Client::reread().
  Task<Slice> read_pack(PackId pack, ByteRange range) const;
  ByteVector open_blob(const BlobRef& ref, ByteSpan sealed) const;  // safe on any thread
  Task<Segment> read_segment(BlobRef ref) const;

  // Small objects that hold one record.
  template <class T>
  Slice seal_record(const std::string& name, const T& record) const {
    return Slice::adopt(cipher.seal(serialize(record), as_bytes(name), new_salt()));
  }
  template <class T>
  std::optional<T> open_record(const std::string& name, const Slice& sealed) const {
    auto record =
        replication::deserialize<T>(cipher.open(sealed.bytes(), as_bytes(name), chunk_size).value_or(ByteVector()));
    return record ? std::optional(std::move(*record)) : std::nullopt;
  }

  Salt new_salt() const { return random_salt(client.platform()); }
  Error damaged(const std::string& name, const char* how = "damaged") const;

  const Client client;
  const std::string uuid;
  const Cipher cipher;

 private:
  const Key data_key_;
};

// The names that are sequence numbers, ascending.
std::vector<Sequence> sequences_in(const std::vector<std::string>& names);

}  // namespace dwcp::archive
