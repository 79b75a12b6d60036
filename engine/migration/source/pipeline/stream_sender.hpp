// The source's half of the data path: reads the guest's stream, encodes its pages, sends everything.
//
//   read → (collector) batches → (disk lookups) → plan, in order → encode, several at once → send → acknowledged
//
// Memory is bounded by the pool of stream buffers: not reading is the back-pressure that reaches the guest's stream.
#pragma once

#include <functional>
#include <memory>

#include "engine/amst/session.hpp"
#include "engine/hde/literals.hpp"
#include "engine/hde/page.hpp"
#include "engine/migration/agent.hpp"
#include "engine/migration/hypervisor.hpp"
#include "engine/migration/source/pipeline/read/hot_pages.hpp"
#include "engine/migration/wire/messages.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::lookup {
struct TableSource;
}

namespace dwcp::migration {

struct SenderCounters {
  Bytes guest_read{0};  // memory: 4096 for every page of the stream that travels, zero ones included
  Bytes wire_made{0};   // payload of the chunks made, and about what will be of the pages that were read
  Bytes wire_acked{0};  // of these, acknowledged
  BitRate link{0};      // what the path carries, as measured while it was the bottleneck; 0: not known yet
  hde::ClassStats classes;
  HotSet hot = {};
  Bytes zero_read{0};  // of guest_read; with the pages that the destination reads from its disks
};

class StreamSender {
 public:
  // Runs on control(). The session outlives the sender's run().
  // `window` is held by the destination already. Throws Error(bad_value) where the session's chunks are below
  // chunk_least.
  StreamSender(platform::Platform& platform, std::shared_ptr<amst::Session> session, EncodingConfig config,
               hde::KeptWindow window);
  ~StreamSender();

  // Before run(): this host's index of the guest's disks, and the guest's size.
  void use_index(const lookup::TableSource& index, Bytes memory);
  // Sends the whole stream. Calls `on_end` with what the destination checks it against, when every byte has been handed
  // to the session; returns when every page is acknowledged. Throws what the guest, the session and the stream's reader
  // throw; then everything that it started has ended.
  Task<void> run(OutgoingGuest& guest, std::function<Task<void>(StreamEnd)> on_end);
  // The destination could not decode these pages: they go out again in full, ahead of the others. Until run() returns.
  void resend(const Missing& missing);
  // How the bytes are handed to the session. In bulk about a second ahead of the path; with a short line only what its
  // streams can take within `waiting`, and by quick codecs.
  void work_in_bulk();
  void keep_line_short(Duration waiting);
  // The guest's stream is not read on while what was read of it and has not arrived takes more on the wire than `line`,
  // and `more` until this round ends. The less that is, the smaller are the batches.
  void read_ahead(Bytes line, Bytes more);
  // While the guest runs, at most one round is read per `interval`, which blocks a hypervisor that would otherwise send
  // the same pages as fast as it can. 0: no pacing.
  void pace_rounds(Duration interval);
  // While this holds the guest's stream is not read.
  void hold_back(bool held);
  // This many migrations, including this one, compete for the host's cores.
  void share_cores(std::size_t migrations);
  // Ends a rest. With `then_rest`, reading stops again when a round has been read whole.
  void read_on(bool then_rest);
  bool is_resting() const;
  // So much of the pages that the guest writes most often may wait for the stream's end.
  void let_hot_pages_wait(Bytes room);
  // Several times a second. `path`: what the link is known to carry at least, within any limit; 0: unknown.
  void steer_lookups(const OutgoingStatus& guest, BitRate path);
  // How much the guest may have dirty when it stops, where `limit` would fit beside what is under way now. The guest is
  // told less and less of it while its stream is read on, until the next call.
  Bytes dirty_within(Bytes limit);
  SenderCounters counters() const;
  // Why the stream is only compressed, and its pages and rounds are not seen. Empty if they are.
  std::string encoding_obstacle() const;
  // Why this host's index is not used. Empty if it is, or if there is none.
  const std::string& index_obstacle() const;
  const std::string& head_start_obstacle() const;
  // Only a head start has been sent, which the destination cannot acknowledge before its hypervisor has started.
  bool is_ahead_of_stream() const;
  // Whether run() has failed because of what the stream contains.
  bool needs_pass_through() const;
  // After run().
  hde::KeptWindow kept_window() const;

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace dwcp::migration
