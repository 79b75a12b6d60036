// Answers the writes of QEMU's disk mirror before the destination has them, as a disk with a cache does. Pure.
//
// libvirt lets memory travel when the mirror is ready, and that is at a moment when nothing is dirty and no write waits
// for its answer (mirror_run() in QEMU's block/mirror.c). A guest that writes once in every round trip leaves no such
// moment, however little it writes. Why so: docs/decisions/0034-disk-writes-are-answered-early.md.
//
// A server may do requests in any order. So what touches the place of an answered write is passed on only when the
// server has confirmed that write; and what is no write, a flush for one, only when it has confirmed all.
#pragma once

#include <deque>
#include <map>

#include "engine/base/bytes.hpp"
#include "engine/base/units.hpp"

namespace dwcp::libvirt {

class WriteBehind {
 public:
  // Of a message that is held until it is whole: the most that NBD lets a client write unasked.
  static constexpr Bytes payload_max = MiB(32);
  static constexpr Bytes waiting_max = MiB(1);  // in each direction
  static constexpr std::size_t requests_waiting_max = 256, owed_max = 1024;

  // Foreign bytes, in any pieces. Each is for the caller to hold back while there is no room for it.
  void from_client(ByteSpan bytes);
  // Throws Error(hypervisor_failed) when a write that was answered has failed; Error(protocol_error).
  void from_server(ByteSpan bytes);
  bool room_for_requests() const;
  bool room_for_replies() const { return replies_.size() < waiting_max.value; }

  // Empty: nothing now.
  ByteVector for_server();
  ByteVector for_client(std::size_t most);
  bool requests_wait() const { return !waiting_.empty(); }

  // No further write is answered here. So it is by itself from the first message on that is not understood.
  void end();
  // The server has confirmed every write that was answered here.
  bool settled() const { return owed_ == 0; }

 private:
  struct Place {
    std::uint64_t from = 0, to = ~std::uint64_t{0};
    bool overlaps(const Place& other) const { return from < other.to && other.from < to; }
    bool covers(const Place& other) const { return from <= other.from && other.to <= to; }
  };
  struct Waiting {
    ByteVector bytes;
    Place place;
    bool answered = false;
  };

  void take_request();
  void take_reply();
  void enqueue(Waiting request);
  void drop_writes_within(const Place& place);

  ByteVector request_, reply_;  // that are not whole yet
  std::deque<Waiting> waiting_;
  std::size_t waiting_bytes_ = 0;
  ByteVector replies_;
  std::map<std::uint64_t, Place> sent_;  // of the answered writes, by the cookie that the server sees
  std::size_t owed_ = 0;                 // those, and the ones that wait
  std::uint64_t cookies_ = 0;
  bool greeted_ = false, ended_ = false;
};

}  // namespace dwcp::libvirt
