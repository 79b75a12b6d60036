#include "tests/unit/engine/amst/rig.hpp"

namespace dwcp::amst::test {
namespace {

std::vector<Slice> zeroes(Bytes size) {
  static const Slice all = Slice::adopt(ByteVector(MiB(1).value));
  return {all.sub(0, size.value)};
}

Agreement agreement_of(const Side& side) {
  Agreement agreement;
  agreement.peer.node = NodeId("far");
  agreement.peer.features = side.features;
  agreement.chunk_max = side.config.chunk_max;
  agreement.peer_window = side.peer_window;
  agreement.resume_timeout = side.config.resume_timeout;
  return agreement;
}

Task<void> note_signals(platform::Event& event, bool& came) {
  for (;; came = true) co_await event.wait();
}

Task<void> note_fate(Task<void> task, Rig::Fate fate) {
  try {
    co_await std::move(task);
    *fate = "done";
  } catch (const Error& error) {
    *fate = Failure(error.code(), error.detail()).message();
  }
}

template <class T>
Task<void> note_value(Task<T> task, std::shared_ptr<T> value) {
  *value = co_await std::move(task);
}

template <class T>
T value_of(Rig& rig, Task<T> task) {
  const auto value = std::make_shared<T>();
  const Rig::Fate fate = rig.start(note_value(std::move(task), value));
  rig.run();
  EXPECT_EQ(*fate, "done");
  return *value;
}

std::string in_words(const platform::Field& field) {
  if (const auto* text = std::get_if<std::string>(&field.value)) return "'" + *text + "'";
  if (const auto* flag = std::get_if<bool>(&field.value)) return *flag ? "yes" : "no";
  if (const auto* time = std::get_if<std::int64_t>(&field.value)) return to_string(Duration(*time));
  return std::to_string(std::get<std::uint64_t>(field.value));
}

}  // namespace

Endpoint far_end(unsigned path) { return {asio::ip::address_v4(0x0a000002 + (path << 8)), 4700}; }

// ---- lines

Line::Line(HandPlatform& platform, wire::FrameRules rules)
    : lane_(platform.lane(0)), rules_(rules), changed_(platform, lane_) {}

void Line::bring(ByteSpan bytes) {
  in_.insert(in_.end(), bytes.begin(), bytes.end());
  changed_.notify_all();
}

void Line::bring_chunk(std::uint64_t sequence, Bytes size) {
  ChunkEncoder encoder(rules_.session_tag, true);
  encoder.add({Sequence(sequence), {}, zeroes(size), size});
  for (const auto& part : encoder.next(size)) bring({static_cast<const std::byte*>(part.data()), part.size()});
}

void Line::end_input(ErrorCode error) {
  input_end_ = error;
  changed_.notify_all();
}

void Line::make_room(std::size_t bytes) {
  room = bytes;
  changed_.notify_all();
}

void Line::close() {
  closed = true;
  if (!reader_lingers) input_end_ = asio::error::operation_aborted;
  changed_.notify_all();
}

void Line::set_congestion(CongestionControl wanted) {
  ++congestion_asked;
  if (refuses_congestion) throw Error(Errc::bad_configuration, "not on this host");
  sample.congestion = wanted;
}

Task<std::size_t> Line::read_some(platform::ReadBuffers into) {
  while (read_ == in_.size()) {
    if (input_end_) throw boost::system::system_error(input_end_);
    co_await changed_.wait();
  }
  const std::size_t count = asio::buffer_copy(into, asio::buffer(in_) + read_);
  read_ += count;
  co_return count;
}

Task<std::size_t> Line::write_some(platform::WriteBuffers buffers) {
  while (room == 0 && !closed) co_await changed_.wait();
  if (closed) throw boost::system::system_error(asio::error::operation_aborted);
  if (write_failure) std::rethrow_exception(write_failure);
  const std::size_t count = std::min(room, asio::buffer_size(buffers)), before = out_.size();
  out_.resize(before + count);
  asio::buffer_copy(asio::buffer(out_) + before, buffers);
  room -= count;
  written += count;
  if (on_write) on_write();
  co_return count;
}

std::vector<Line::Frame> Line::take_frames() {
  std::vector<Frame> frames;
  while (out_.size() >= wire::header_size) {
    wire::HeaderBytes bytes;
    std::copy_n(out_.begin(), bytes.size(), bytes.begin());
    const wire::FrameHeader header = wire::parse_header(bytes, rules_).value();
    const std::size_t size =
        bytes.size() + header.length + (header.type == wire::FrameType::probe ? 0 : wire::trailer_size);
    if (out_.size() < size) break;
    const std::byte* const body = out_.data() + bytes.size();
    frames.push_back({header, ByteVector(body, body + header.length)});
    out_.erase(out_.begin(), out_.begin() + static_cast<std::ptrdiff_t>(size));
  }
  return frames;
}

std::string Line::take() {
  std::string words;
  for (const Frame& frame : take_frames()) {
    if (!words.empty()) words += ' ';
    words += frame.header.type == wire::FrameType::probe ? "probe" : std::to_string(frame.header.sequence);
  }
  return words;
}

// ---- the beginning and the end

Parts::Parts(HandPlatform& on, const Side& side) : SessionLife(on, side.config, agreement_of(side)) {
  state_ = State::connected;
  std::vector<Endpoint> endpoints;
  for (unsigned path = 0; path < side.paths; ++path) endpoints.push_back(far_end(path));
  if (endpoints.empty()) return;
  paths.dial(endpoints);
  count.start();
}

void Parts::end(Failure reason, Farewell) {
  if (ended_.code) return;
  EXPECT_NE(reason.code, Errc::internal) << reason.message();
  ended_ = std::move(reason);
}

Rig::Rig(const Side& side) : parts_(std::make_shared<Parts>(platform, side)) {
  parts_->child(note_signals(parts_->may_dial, may_dial_));
  parts_->child(note_signals(parts_->changed, changed_));
  mend();
}

Rig::~Rig() {
  run();
  parts_->end(by_the_test, Farewell::none);
  parts_->streams.lose_all(by_the_test);
  parts_->control.lose(by_the_test);
  parts_->cancel();
  run();
}

Rig::Fate Rig::start(Task<void> task) {
  const auto fate = std::make_shared<std::string>("waits");
  parts_->child(note_fate(std::move(task), fate));
  return fate;
}

// ---- streams

Line& Rig::join(std::uint64_t id, unsigned index, unsigned path, Carrier by) {
  const auto one = std::make_shared<Line>(platform, wire::FrameRules{true, 1 << 20, parts_->tag});
  one->sample = usual;
  one->to = far_end(path);
  one->by = by;
  one->room = room_;
  lines_[id] = one;
  parts_->streams.adopt(ConnectionId(id), index, one);
  run();
  return *one;
}

const DataStream& Rig::stream(std::uint64_t id) {
  if (is_settled(id)) throw std::runtime_error("there is no stream " + std::to_string(id));
  return *parts_->streams.find(ConnectionId(id));
}

void Rig::lose(std::uint64_t id) {
  parts_->streams.lose(ConnectionId(id), by_the_test);
  run();
}

void Rig::peer_ends(std::uint64_t id) {
  parts_->streams.peer_ended(ConnectionId(id));
  run();
}

void Rig::set_doubtful(std::uint64_t id, bool doubtful) {
  parts_->streams.set_doubtful(ConnectionId(id), doubtful);
  run();
}

void Rig::carry(std::uint64_t id, Bytes amount) { const_cast<DataStream&>(stream(id)).written += amount.value; }

bool Rig::look() { return value_of(*this, parts_->streams.look()); }

Failure Rig::set_congestion(std::uint64_t id, CongestionControl wanted) {
  return value_of(*this, parts_->streams.set_congestion(ConnectionId(id), wanted));
}

// ---- chunks

Rig::Fate Rig::start_sending(Bytes size, ChunkOptions options) {
  return start(note_value(parts_->sending.send(options, zeroes(size)), std::make_shared<Sequence>()));
}

Rig::Fate Rig::send(Bytes size, Priority priority) {
  const Fate fate = start_sending(size, {.priority = priority});
  run();
  return fate;
}

void Rig::send_together(unsigned chunks, Bytes size, Priority priority) {
  for (unsigned i = 0; i < chunks; ++i) start_sending(size, {.priority = priority});
  run();
}

void Rig::keep_busy() {
  room_ = 0;
  for (const auto& [id, one] : lines_) one->room = 0;
  send_together(40, KiB(256));
}

void Rig::peer_has(Range range) { parts_->sending.acknowledge({range}, {}).value(); }

void Rig::peer_releases(Range range) {
  parts_->sending.announce(parts_->sending.acknowledge({}, {range}).value());
  run();
}

void Rig::acknowledge(Bytes payload) { parts_->sending.announce({{}, payload}); }

void Rig::have_carried(BitRate rate) {
  for (int window = 0; window < 2; ++window) {
    pass(CarriedRate::window);
    acknowledge(bytes_in(CarriedRate::window, rate));
    parts_->pace.look();
  }
}

// ---- the control connection

void Rig::cut() {
  parts_->control.lose(by_the_test);
  run();
}

void Rig::mend() {
  control_ = std::make_shared<Line>(platform, wire::FrameRules{false, wire::control_body_max, parts_->tag});
  control_->on_write = [this] { read_control(); };
  parts_->control.adopt(ConnectionId(1), control_);
  run();
}

void Rig::outage(Duration time) {
  cut();
  pass(time);
  mend();
}

void Rig::read_control() {
  for (const Line::Frame& frame : control_->take_frames()) {
    if (frame.header.type != wire::FrameType::heartbeat) continue;
    heartbeats.push_back(platform.now() - began_);
    if (answers) control_->bring(wire::write_frame(wire::FrameType::heartbeat_reply, parts_->tag, 0, frame.body));
  }
}

void Rig::measure_round_trip(Duration time) {
  const ByteVector asked = wire::write_number(static_cast<std::uint64_t>(platform.now().time_since_epoch().count()));
  parts_->control.send_heartbeat();
  pass(time);
  control_->bring(wire::write_frame(wire::FrameType::heartbeat_reply, parts_->tag, 0, asked));
  run();
  EXPECT_EQ(parts_->control.rtt(), time);
}

// ---- what is seen

std::string Rig::told(std::string_view beginning) {
  std::string lines;
  for (const platform::Record& record : std::exchange(platform.records, {})) {
    if (!record.name.starts_with("amst." + std::string(beginning))) continue;
    lines += record.name.substr(record.name.find('.') + 1);
    EXPECT_EQ(std::string(record.fields.at(0).key) + in_words(record.fields.at(0)), "peer'far'") << record.name;
    for (const platform::Field& field : std::span(record.fields).subspan(1))
      lines += " " + std::string(field.key) + "=" + in_words(field);
    lines += '\n';
  }
  return lines;
}

Stats Rig::stats() {
  Stats all;
  parts_->sending.add_to(all);
  parts_->receiving.add_to(all);
  parts_->paths.add_to(all);
  parts_->streams.add_to(all);
  parts_->trials.add_to(all);
  return all;
}

}  // namespace dwcp::amst::test
