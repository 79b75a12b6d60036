#include "engine/migration/pipes/pipe_board.hpp"

#include <algorithm>
#include <bit>
#include <set>

#include "engine/amst/features.hpp"
#include "engine/hde/codec_chooser.hpp"
#include "engine/hde/page.hpp"
#include "engine/hde/sample.hpp"
#include "engine/migration/extents.hpp"
#include "engine/migration/page_sample.hpp"
#include "engine/migration/pipes/compressing.hpp"
#include "engine/migration/pipes/idle_pipe.hpp"
#include "engine/migration/pipes/pipe_reader.hpp"
#include "engine/migration/pipes/sparse_pipe.hpp"
#include "engine/migration/wire/extent_chunks.hpp"
#include "engine/platform/filler.hpp"

namespace dwcp::migration {
namespace {

// Less than this much smaller is not worth the other side's work: one part in...
constexpr std::size_t gain_least = 16;
constexpr Bytes shrinking_remembered = MiB(4);
constexpr std::size_t pieces_per_core = 2;  // of one pipe, between its writer and the session

// Whether any of a few places looks as if it could be compressed.
bool may_shrink(ByteSpan bytes) {
  constexpr std::size_t looks = 8;
  if (bytes.size() < page_size.value) return bytes.size() > 256;
  const std::size_t stride = std::max<std::size_t>(page_size.value, bytes.size() / looks);
  for (std::size_t at = 0; at + page_size.value <= bytes.size(); at += stride)
    if (!hde::looks_incompressible(bytes.data() + at)) return true;
  return false;
}

// Empty if it gains too little. Filler shrinks as `sample` does.
Slice compressed(hde::Codec codec, const Slice& in, PageSample* sample) {
  const std::size_t limit = in.size() - in.size() / gain_least;
  if (platform::is_filler(in.bytes().data())) {
    const Bytes size = sample->compressed_size(codec, Bytes(in.size()));
    return size.value <= limit ? platform::filler(size) : Slice();
  }
  ByteVector out(limit);
  out.resize(hde::compress(codec, in.bytes(), out).value_or(0));
  return Slice::adopt(std::move(out));
}

}  // namespace

struct PipeBoard::Side {
  Side(platform::Platform& p, std::shared_ptr<amst::Session> s)
      : platform(p), session(std::move(s)), arrived_one(p, p.control()), room(p, p.control()) {}

  platform::Platform& platform;
  std::shared_ptr<amst::Session> session;
  const bool uses_filler = platform::uses_filler(platform);
  std::optional<Failure> failed = {};
  std::deque<std::shared_ptr<Line>> arrived;  // opened by the peer, not yet accepted
  platform::Event arrived_one;
  Bytes bulk_limit{~std::uint64_t{0}};
  std::multiset<PipeId> under_way;  // once for each piece
  bool disks_first = false;
  double disks_shrink_to = 1;
  platform::Event room;  // below it, or the session ended
  Bytes written{0};      // in bulk
  BitRate link{0};
  bool may_compress = true;
  platform::Scope* packing = nullptr;  // of the board; null when that is gone

  Bytes piece_max() const {
    return (session->peer().features & amst::feature_large_pieces) != 0 ? PipePiece::large_size_max
                                                                        : PipePiece::size_max;
  }
  void check() const {
    if (failed) throw Error(*failed);
  }
  // What the peer has not read of other pipes holds no pipe back that has nothing under way: its reader may be waiting
  // for just this one, as QEMU does for all of its channels at a round's end.
  bool holds_back(PipeId pipe, const PipeTraits& traits) const {
    if (traits.urgent || failed) return false;
    if (disks_first && !traits.disk) return true;
    const amst::Stats stats = session->stats();
    const Bytes unread = under_way.contains(pipe) ? Bytes(0) : std::min(stats.held_by_peer, stats.window);
    return stats.window - unread > bulk_limit;
  }
};

class PipeBoard::Line final : public Pipe,
                              public Compressing,
                              public IdlePipe,
                              public SampledPipe,
                              public SparsePipe,
                              public std::enable_shared_from_this<Line> {
 public:
  Line(std::shared_ptr<Side> side, PipeId id, PipeTraits traits)
      : side_(std::move(side)),
        id_(id),
        traits_(traits),
        changed_(side_->platform, side_->platform.control()),
        chooser_(hde::CodecChooserConfig{.cores = side_->platform.compute().cores(),
                                         .trials_are_sent = true,
                                         .strongest = hde::Codec::zstd3,
                                         .has_window = false}),
        reader_(std::make_shared<PipeReader>(side_->platform, side_->session, *side_->packing)) {}

  std::uint8_t purpose() const override { return traits_.purpose; }
  Task<std::size_t> read_some(MutableByteSpan into) override;
  Task<Slice> take() override;
  Task<void> write(ByteSpan bytes) override { return give(Slice::copy_of(bytes)); }
  Task<void> give(Slice bytes) override { return enqueue(std::move(bytes), false); }
  Task<void> give_repetitive(Slice bytes) override { return enqueue(std::move(bytes), true); }
  bool is_drained() const override { return side_->failed || (unsent_.empty() && !side_->under_way.contains(id_)); }
  Task<void> end() override;
  bool compresses() const override { return compresses_; }
  void set_sample(PageSample& sample) override { sample_ = &sample; }
  void compress_at_any_rate() override { ignores_rate_ = true; }

  Bytes piece_size() const override;

  PipeReader& reader() { return *reader_; }
  void wake() { changed_.notify_all(); }

 private:
  struct Packed {
    hde::WireCodec codec = hde::WireCodec::stored;
    Slice bytes;
  };
  Task<void> enqueue(Slice bytes, bool is_repetitive);
  hde::Codec choose_codec();
  Task<Packed> pack(Slice bytes, bool is_repetitive);

  bool may_begin_another(std::uint64_t offset) const;
  Task<void> send_in_turn(PipePiece piece, Slice bytes, bool compress, bool is_repetitive);
  Task<void> send(const PipePiece& piece, Slice bytes);

  std::shared_ptr<Side> side_;
  PipeId id_;
  PipeTraits traits_;
  platform::Event changed_;

  std::uint64_t written_ = 0;
  bool ended_ = false;
  // Offsets of pieces that are being compressed, or wait for their turn or the session.
  std::set<std::uint64_t> unsent_;
  hde::CodecChooser chooser_;
  PageSample* sample_ = nullptr;
  bool compresses_ = false;  // not for a trial only
  bool ignores_rate_ = false;

  const std::shared_ptr<PipeReader> reader_;
  Slice head_;  // what is left of the piece that is being read
};

// The control thread's work is per piece, so pieces grow with the queue that the path needs.
Bytes PipeBoard::Line::piece_size() const {
  // Merging pieces of filler would slow a short queue, which waits for each of them.
  const bool merges = side_->uses_filler && side_->bulk_limit >= MiB(4);
  if (!traits_.gathered || (compresses_ && !merges)) return PipePiece::size_max;
  // Where congestion windows count, a few merged pieces would leave most streams idle.
  constexpr Duration windows_count_from = std::chrono::milliseconds(2);
  if (side_->uses_filler && compresses_ && side_->session->path().rtt_min > windows_count_from)
    return PipePiece::size_max;
  const Bytes fits = std::max(side_->session->chunk_max(), PipePiece::head_room) - PipePiece::head_room;
  const Bytes wanted = std::min(Bytes(std::bit_floor(side_->bulk_limit.value / 2)), fits);
  return std::clamp(wanted, PipePiece::size_max, side_->piece_max());
}

Task<std::size_t> PipeBoard::Line::read_some(MutableByteSpan into) {
  if (head_.empty()) head_ = co_await reader_->next();
  const std::size_t count = std::min(into.size(), head_.size());
  std::copy_n(head_.bytes().begin(), count, into.begin());
  head_.remove_prefix(count);
  co_return count;
}

Task<Slice> PipeBoard::Line::take() {
  if (head_.empty()) head_ = co_await reader_->next();
  co_return std::exchange(head_, {});
}

Task<void> PipeBoard::Line::enqueue(Slice bytes, bool is_repetitive) {
  if (ended_) throw Error(Errc::internal, "pipe " + std::to_string(id_) + " is written to after its end");
  while (!bytes.empty()) {
    while (side_->holds_back(id_, traits_)) co_await side_->room.wait();
    side_->check();
    Slice first = bytes.sub(0, std::min<std::size_t>(bytes.size(), piece_size().value));
    bytes.remove_prefix(first.size());
    PipePiece piece{.pipe = id_,
                    .traits = traits_,
                    .offset = written_,
                    .size = static_cast<std::uint32_t>(first.size()),
                    .bytes = {},
                    .filler = platform::is_filler(first.bytes().data())};
    written_ += piece.size;
    if (!traits_.urgent) side_->written += Bytes(piece.size);
    const bool worthwhile = (traits_.compress || is_repetitive) && side_->may_compress;
    compresses_ = compresses_ && worthwhile;
    const bool compress =
        worthwhile && (piece.filler ? sample_ != nullptr : ignores_rate_ || may_shrink(first.bytes()));
    if (!compress && unsent_.empty()) {
      co_await send(piece, std::move(first));
      continue;
    }
    while (!may_begin_another(piece.offset)) co_await changed_.wait();
    side_->check();
    unsent_.insert(piece.offset);
    side_->packing->spawn(send_in_turn(piece, std::move(first), compress, is_repetitive));
  }
}

// What is being compressed is downtime, too, when the guest stops.
bool PipeBoard::Line::may_begin_another(std::uint64_t offset) const {
  return unsent_.empty() || (unsent_.size() < pieces_per_core * side_->platform.compute().cores() &&
                             Bytes(offset - *unsent_.begin()) / 2 < side_->bulk_limit);
}

// Several are compressed at once, but none overtakes another: the session's window could be full of pieces that the
// reader cannot take before one which waits for room in it.
Task<void> PipeBoard::Line::send_in_turn(PipePiece piece, Slice bytes, bool compress, bool is_repetitive) {
  const auto self = shared_from_this();
  const auto leave = std::shared_ptr<void>(nullptr, [self, offset = piece.offset](void*) {
    self->unsent_.erase(offset);
    self->wake();
  });
  try {
    if (compress) {
      Packed packed = co_await pack(bytes, is_repetitive);
      piece.codec = packed.codec;
      if (piece.codec != hde::WireCodec::stored) bytes = std::move(packed.bytes);
    }
    while (*unsent_.begin() != piece.offset) co_await changed_.wait();
    co_await send(piece, std::move(bytes));
  } catch (const Error&) {
    // the session ended: whoever writes next is told
  }
}

Task<void> PipeBoard::Line::end() {
  if (std::exchange(ended_, true)) co_return;
  while (!unsent_.empty()) co_await changed_.wait();
  side_->check();
  const PipePiece piece{.pipe = id_, .traits = traits_, .end = true, .offset = written_, .bytes = {}};
  co_await send(piece, {});
}

hde::Codec PipeBoard::Line::choose_codec() {
  chooser_.observe_link(side_->link > BitRate(0) ? side_->link : side_->session->path().delivery_rate);
  if (traits_.disk) {
    const amst::Stats session = side_->session->stats();
    chooser_.observe_line(session.window - std::min(session.window, session.held_by_peer), side_->bulk_limit);
  }
  compresses_ = ignores_rate_ || chooser_.best() != hde::Codec::none;
  return ignores_rate_ ? hde::Codec::zstd3 : chooser_.choose();
}

Task<PipeBoard::Line::Packed> PipeBoard::Line::pack(Slice bytes, bool is_repetitive) {
  struct Job {
    Slice in;
    hde::Codec codec;
    Packed packed{};
  };
  auto job = std::make_shared<Job>(Job{std::move(bytes), is_repetitive ? hde::Codec::zstd3 : choose_codec()});
  if (job->codec == hde::Codec::none) co_return Packed{};
  std::function<platform::WorkList()> work = [job, sample = sample_] {
    job->packed.bytes = compressed(job->codec, job->in, sample);
    if (!job->packed.bytes.empty()) job->packed.codec = hde::wire_codec(job->codec);
    const Work done = hde::compress_work(job->codec, job->in.size());
    return sample ? in_segments(done) : WorkList{done};
  };
  const Duration cpu = co_await side_->platform.compute().run("encode", std::move(work));
  const bool shrank = job->packed.codec != hde::WireCodec::stored;
  if (!is_repetitive)
    chooser_.observe_codec(job->codec, Bytes(job->in.size()), Bytes(shrank ? job->packed.bytes.size() : job->in.size()),
                           cpu);
  co_return std::move(job->packed);
}

Task<void> PipeBoard::Line::send(const PipePiece& piece, Slice bytes) {
  const amst::ChunkOptions options{.channel = pipes_channel,
                                   .priority = traits_.urgent ? amst::Priority::switchover : amst::Priority::background,
                                   .tag = id_};
  if (traits_.disk && piece.size > 0) {
    const double weight = piece.size / static_cast<double>(shrinking_remembered.value);
    side_->disks_shrink_to += weight * (static_cast<double>(bytes.size()) / piece.size - side_->disks_shrink_to);
  }
  std::vector<Slice> payload(1, encode_head(piece));
  if (!bytes.empty()) payload.push_back(std::move(bytes));
  side_->under_way.insert(id_);
  co_await side_->session->send(options, std::move(payload));
}

PipeBoard::PipeBoard(platform::Platform& platform, std::shared_ptr<amst::Session> session, bool dialed)
    : side_(std::make_shared<Side>(platform, std::move(session))),
      next_id_(dialed ? 1 : 2),
      packing_(platform, platform.control()) {
  side_->packing = &packing_;
  side_->session->on_acknowledged(pipes_channel, [weak = std::weak_ptr(side_)](std::uint64_t pipe) {
    const auto side = weak.lock();
    if (!side) return;
    side->under_way.extract(static_cast<PipeId>(pipe));
    side->room.notify_all();
  });
}

PipeBoard::~PipeBoard() {
  fail(Failure(Errc::session_closed, "the migration ended"));
  side_->arrived.clear();  // they hold the side
  side_->packing = nullptr;
}

std::shared_ptr<Pipe> PipeBoard::open(PipeTraits traits) {
  side_->check();
  if (lines_.size() >= pipes_max)
    throw Error(Errc::out_of_budget, "the migration has reached its limit of " + std::to_string(pipes_max) + " pipes");
  const PipeId id = std::exchange(next_id_, next_id_ + 2);
  return lines_.emplace(id, std::make_shared<Line>(side_, id, traits)).first->second;
}

Task<std::shared_ptr<Pipe>> PipeBoard::accept() {
  const auto side = side_;
  while (side->arrived.empty()) {
    side->check();
    co_await side->arrived_one.wait();
  }
  std::shared_ptr<Pipe> first = std::move(side->arrived.front());
  side->arrived.pop_front();
  co_return first;
}

void PipeBoard::take(amst::Delivery delivery) {
  const auto piece = decode_pipe_piece(delivery.payload.bytes(), side_->piece_max(), side_->uses_filler);
  if (!piece) throw Error(piece.error());
  auto line = lines_.find(piece->pipe);
  if (line == lines_.end()) {
    if (piece->pipe % 2 == next_id_ % 2)
      throw Error(Errc::protocol_error, "pipe " + std::to_string(piece->pipe) + " was never opened here");
    if (lines_.size() >= pipes_max)
      throw Error(Errc::protocol_error, "the peer opens more than " + std::to_string(pipes_max) + " pipes");
    line = lines_.emplace(piece->pipe, std::make_shared<Line>(side_, piece->pipe, piece->traits)).first;
    side_->arrived.push_back(line->second);
    side_->arrived_one.notify_all();
  }
  line->second->reader().add(*piece, delivery);
}

void PipeBoard::set_bulk_limit(Bytes limit) {
  side_->bulk_limit = limit;
  side_->room.notify_all();
}

void PipeBoard::let_disks_go_first(bool first) {
  if (std::exchange(side_->disks_first, first) && !first) side_->room.notify_all();
}

void PipeBoard::set_link(BitRate rate) { side_->link = rate; }
void PipeBoard::allow_compression(bool allowed) { side_->may_compress = allowed; }
bool PipeBoard::is_encrypted() const { return side_->session->peer().tls.has_value(); }
bool PipeBoard::is_connected() const { return side_->session->state() == amst::State::connected; }
NodeId PipeBoard::peer() const { return side_->session->peer().node; }
Bytes PipeBoard::written() const { return side_->written; }

Bytes PipeBoard::on_the_wire(Bytes of_disks) const {
  return Bytes(static_cast<std::uint64_t>(static_cast<double>(of_disks.value) * side_->disks_shrink_to));
}

void PipeBoard::fail(const Failure& why) {
  if (side_->failed) return;
  side_->failed = why;
  for (const auto& [id, line] : lines_) {
    line->wake();
    line->reader().fail(why);
  }
  side_->arrived_one.notify_all();
  side_->room.notify_all();
}

Task<Failure> PipeBoard::carry() {
  Failure ended;
  try {
    for (;;) {
      amst::Delivery delivery = co_await side_->session->receive(pipes_channel);
      take(std::move(delivery));
    }
  } catch (const boost::system::system_error& error) {
    ended = Failure(error.code(), error.what());
  }
  fail(ended);
  co_return ended;
}

Task<void> lend_to_pipes(std::shared_ptr<amst::Session> session, std::shared_ptr<PipeBoard> pipes) {
  const Failure ended = co_await pipes->carry();
  if (ended.code != asio::error::operation_aborted) session->abort(ended);
}

}  // namespace dwcp::migration
