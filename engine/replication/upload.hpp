// Sends the batches of one snapshot. What the network does not take at once goes to a spool file, so that a slow
// receiver never keeps a snapshot open.
#pragma once

#include <deque>
#include <variant>
#include "engine/replication/batch_log.hpp"
#include "engine/replication/link.hpp"
#include "engine/replication/zero_ranges.hpp"

namespace dwcp::replication {

constexpr const char* outgoing_directory = "replication/outgoing";
std::string outgoing_spool(const std::string& guest);

class Upload {
 public:
  using Send = std::function<Task<void>(RequestKind kind, ByteVector body)>;
  // The references outlive this object.
  Upload(platform::Platform& platform, Replicating& hypervisor, Send send)
      : platform_(platform), hypervisor_(hypervisor), send_(std::move(send)) {}

  // Requests run in `scope`; the upload is over when that is empty. If `announce`, the manifest is sent first.
  void start(platform::Scope& scope, Manifest manifest, bool announce);
  // Waits for the local disk at most.
  Task<void> push(Batch batch);
  void push_zeros(ZeroRanges zeros);
  bool is_full() const;
  // After the scope has ended: removes the spool, and throws the first failure of a request.
  Task<void> finish();

 private:
  Task<void> spool(const Batch& batch);
  void dispatch();
  Task<void> send_manifest();
  Task<void> send_next();
  Task<void> track(Task<void> request);

  platform::Platform& platform_;
  Replicating& hypervisor_;
  Send send_;
  platform::Scope* scope_ = nullptr;
  Manifest manifest_;
  std::deque<std::variant<Batch, ZeroRanges, std::uint64_t>> queue_;  // in memory, or an offset in the spool
  std::optional<BatchLog> spool_;
  std::size_t in_memory_ = 0, senders_ = 0;
  bool announcing_ = false, spool_failed_ = false;
  Failure failure_;
};

}  // namespace dwcp::replication
