// What the reading and the sending half of StreamSender share. Internal to this directory.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "engine/hde/codec_chooser.hpp"
#include "engine/migration/batch_planner.hpp"
#include "engine/migration/drain.hpp"
#include "engine/migration/extent_intake.hpp"
#include "engine/migration/lookup_queue.hpp"
#include "engine/migration/opaque_cutter.hpp"
#include "engine/migration/path_estimate.hpp"
#include "engine/migration/read_ahead.hpp"
#include "engine/migration/send_order.hpp"
#include "engine/migration/sender_limits.hpp"
#include "engine/migration/stream_chunks.hpp"
#include "engine/migration/stream_intake.hpp"
#include "engine/migration/stream_sender.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::migration {

struct StreamSender::State : std::enable_shared_from_this<State> {
  State(platform::Platform& p, std::shared_ptr<amst::Session> s, EncodingConfig c, hde::KeptWindow window)
      : platform(p),
        session(std::move(s)),
        config(c),
        pool(p, p.control(), StreamBuffer::size, c.memory),
        planner(c, batch_max(), std::move(window)),
        chooser(hde::CodecChooserConfig{.cores = p.compute().cores()}),
        changed(p, p.control()),
        line_moved(p, p.control()),
        cutter(session->chunk_max()),
        path_estimate(p.now()) {
    chooser.limit(quick_enough);
  }

  // ---- the pipeline's coroutines
  Task<void> read_stream(OutgoingGuest& guest);
  Task<bool> read_extent(OutgoingGuest& guest);
  Task<void> pace_reading(OutgoingGuest& guest);
  Task<void> flush_stale();
  Task<void> plan_batches(platform::Scope& scope);
  Task<PlannedBatch> plan(Batch batch);
  Task<void> encode_and_send(PlannedBatch plan, Bytes content, amst::Priority priority);
  Task<void> send_opaque();
  Task<void> wait_for_room(Bytes size);
  Task<void> wait_to_read();
  Task<void> rest_if_drained();
  Task<void> pace_round(OutgoingGuest& guest);
  Bytes dirty_that_fits() const;

  void line_up();
  void admit(Batch batch);
  void on_acknowledged(Bytes size);
  void observe_link();
  void limit_codec(hde::Codec codec);
  // A batch is closed by the page that reaches the limit, and must fit a chunk whatever the codec makes of it.
  Bytes chunk_room() const { return session->chunk_max() - hde::batch_overhead_max - page_size; }
  Bytes batch_max() const { return std::min(bulk_batch, chunk_room()); }
  unsigned rounds_read() const { return extents ? extents->turns() : collector.turns(); }
  HotSet hot() const { return extents ? extents->hot().waiting() : collector.waiting(); }
  unsigned encodings_max() const { return encodings_per_core * platform.compute().cores(); }
  Bytes to_come() const { return ahead.to_come() + ahead.wire_of(lookups.to_send()); }
  Bytes under_way() const { return counters.wire_made + to_come() - counters.wire_acked; }
  // Every page that was read has its place in the session's sequence.
  bool idle() const {
    return lookups.empty() && waiting.empty() && !planner.has_repair() && !planning && encoding == 0;
  }

  platform::Platform& platform;
  std::shared_ptr<amst::Session> session;
  EncodingConfig config;
  platform::BufferPool pool;
  BatchPlanner planner;
  hde::CodecChooser chooser;
  hde::Codec strongest = quick_enough;  // that the path allows
  platform::Event changed;              // anything below
  platform::Event line_moved;  // for batches that wait to be sent: all that is read and planned would wake them too

  StreamIntake intake;
  PageCollector& collector = intake.collector();
  LookupQueue lookups{platform, session, changed};
  std::deque<Batch> waiting;
  std::unique_ptr<ExtentIntake> extents;  // in fleet simulations
  OpaqueCutter cutter;
  std::uint64_t opaque_tickets = 0, opaque_turn = 0;
  bool input_ended = false;
  bool planning = false;
  unsigned encoding = 0;
  bool comparing = false;
  SendOrder turns{platform};  // of batches that copy from others, until they are handed to the session

  std::map<hde::BatchId, Bytes> in_flight;  // sizes
  Bytes unacknowledged{0};
  ReadAhead ahead;
  Bytes fits{0}, fits_beside{0};  // dirty_within(), and what was under way then
  bool in_bulk = true, held_back = false;
  std::optional<Drain> drain;  // while rounds are paced
  bool resting = false;
  Duration round_interval{0};
  unsigned rounds_paced = 0;
  TimePoint round_began{};
  Bytes line_limit = bulk_line_least;  // of what may wait in the session for a stream
  PathEstimate path_estimate;
  Duration rtt = session->path().rtt_min;
  Duration lanes_at_link_sample{0};  // processor time
  SenderCounters counters;
};

}  // namespace dwcp::migration
