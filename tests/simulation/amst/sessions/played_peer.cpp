#include "tests/simulation/amst/sessions/played_peer.hpp"

#include "engine/base/checksum.hpp"

namespace dwcp::amst::test {
namespace {

std::string ranges_in_words(const std::string& kind, const std::vector<Range>& ranges) {
  if (ranges.empty()) return "";
  if (ranges.size() > 8) return " " + kind + " " + std::to_string(ranges.size()) + " ranges";
  std::string text = " " + kind;
  for (const auto& [first, last] : ranges)
    text += " " + std::to_string(first) + (last > first ? "-" + std::to_string(last) : "");
  return text;
}

}  // namespace

ByteVector bytes_of(std::string_view text) { return {as_bytes(text).begin(), as_bytes(text).end()}; }

ByteVector pattern(std::size_t size) {
  ByteVector bytes(size);
  for (std::size_t i = 0; i < size; ++i) bytes[i] = static_cast<std::byte>(i % 251);
  return bytes;
}

std::string outcome_in_words(const std::exception_ptr& failure) {
  try {
    if (failure) std::rethrow_exception(failure);
  } catch (const Error& error) {
    return Failure(error.code(), error.detail()).message();
  } catch (const boost::system::system_error& error) {
    return error.code().message();
  }
  return "done";
}

PlayedPeer::PlayedPeer() {
  config_.streams = 1;
  config_.courtesy = false;
  terms_.chunk_max = config_.chunk_max = KiB(16);
  terms_.receive_window = config_.send_window = config_.receive_window = KiB(64);
  terms_.heartbeat = config_.heartbeat = 1h;
  config_.silence_limit = 2h;
  terms_.resume_timeout = 1h;
  terms_.identity = Identity(NodeId("there"), "test");
  id_.fill(std::byte{0x1d});
  token_.fill(std::byte{0x70});
  pass();
}

// No coroutine is left waiting for a line, which would keep both for ever.
PlayedPeer::~PlayedPeer() {
  calls_.cancel();
  session_.reset();
  acceptor_.reset();
  pass(3s);
}

void PlayedPeer::accept_session() {
  session_.reset();
  if (!acceptor_) listen();
  control_ = &greet(first_hello());
  heard();
  synchronise({});
  data_ = &greet(hello(Role::data, 2));
  session_ = start(acceptor_->accept()).take();
  pass(1s);
  heard();
  heard(*data_);
}

void PlayedPeer::dial_session() {
  session_.reset();
  const auto connecting = start_connecting();
  control_ = &last_dialed();
  say(*control_, wire::write(welcome()));
  const std::size_t first = host_.dials.size();
  synchronise({});
  for (std::size_t i = first; i < host_.dials.size(); ++i) {
    data_ = host_.dials[i].line.get();
    say(*data_, wire::write(welcome()));
    heard(*data_);
  }
  session_ = connecting.take();
  pass(1s);
  heard();
}

// ---- handshakes

void PlayedPeer::listen() {
  acceptor_.emplace(host_, std::vector<Endpoint>(1, place("10.0.0.1")), self_, config_);
  pass();
}

Line& PlayedPeer::knock(const std::string& from) {
  Door& door = *host_.doors.back();
  door.waiting.push_back(lines_.emplace_back(std::make_shared<Line>(host_.control(), door.at, place(from))));
  door.knocked.notify_all();
  pass();
  return *lines_.back();
}

wire::Hello PlayedPeer::first_hello() const {
  wire::Hello first;
  first.connection = 1;
  first.terms = terms_;
  return first;
}

wire::Hello PlayedPeer::hello(Role role, std::uint32_t connection, std::uint16_t index) const {
  const Proof proof = make_proof(token_, id_, static_cast<std::uint8_t>(role), index, connection, {});
  return {{}, role, index, connection, id_, proof, terms_};
}

Line& PlayedPeer::greet(const wire::Hello& said, const std::string& from) {
  Line& line = knock(from);
  say(line, wire::write(said));
  return line;
}

Call<std::shared_ptr<Session>> PlayedPeer::start_connecting() { return start(connect(host_, paths_, self_, config_)); }

Line& PlayedPeer::last_dialed() {
  if (host_.dials.empty() || !host_.dials.back().line) throw std::logic_error("nothing was connected");
  return *host_.dials.back().line;
}

wire::Welcome PlayedPeer::welcome() const { return {1, id_, token_, terms_}; }

// ---- frames

void PlayedPeer::say(Line& line, ByteSpan bytes) {
  line.say(bytes);
  pass();
}

void PlayedPeer::hang_up(Line& line, ErrorCode reason) {
  line.hang_up(reason);
  pass();
}

ByteVector PlayedPeer::frame(FrameType type, ByteSpan body, std::uint64_t sequence) const {
  return wire::write_frame(type, tag_of(id_), sequence, body);
}

ByteVector PlayedPeer::chunk(std::uint64_t sequence, std::size_t size, ChunkOptions options) const {
  const wire::HeaderBytes header =
      wire::write_header({FrameType::chunk, options, static_cast<std::uint32_t>(size), sequence, tag_of(id_)});
  const ByteVector payload = pattern(size);
  return FieldWriter().put_bytes(header).put_bytes(payload).put(crc32c(payload, wire::header_checksum(header))).take();
}

Call<Sequence> PlayedPeer::send_chunk(std::size_t size, ChunkOptions options) {
  return start(session_->send(options, std::vector<Slice>(1, Slice::adopt(pattern(size)))));
}

void PlayedPeer::use_chunk() {
  session_->release(start(session_->receive()).take().sequence);
  pass();
}

// ---- what the host says

std::string PlayedPeer::heard(Line& line) {
  pass();
  std::string words;
  ByteSpan rest = line.written;
  while (rest.size() >= wire::prefix_size) {
    const bool handshake = as_text(rest).starts_with("DWCP");
    const std::size_t size = handshake ? wire::prefix_size + load_le<std::uint32_t>(&rest[12])
                                       : wire::header_size + load_le<std::uint32_t>(&rest[4]) + wire::trailer_size;
    if (size > rest.size()) break;
    note(words, handshake ? handshake_in_words(rest.first(size)) : frame_in_words(rest.first(size)));
    rest = rest.subspan(size);
  }
  line.written = ByteVector(rest.begin(), rest.end());
  note(words, std::exchange(line.ending, {}));
  return words;
}

std::string PlayedPeer::handshake_in_words(ByteSpan whole) {
  if (as_text(whole).starts_with("DWCPAMST")) {
    static const char* const roles[] = {"control", "data", "rdma"};
    last_hello_ = wire::parse_hello(whole).value();
    return "hello " + std::string(roles[static_cast<unsigned>(last_hello_.role)]) + " " +
           std::to_string(last_hello_.index) + " as " + std::to_string(last_hello_.connection);
  }
  if (as_text(whole).starts_with("DWCPAMQP")) {
    const auto offer = wire::parse_queue_pair(whole);
    if (offer.has_error()) return "no queue pair (" + offer.error().message() + ")";
    return "queue pair " + std::string(as_text(offer->address)) + " of " + std::to_string(offer->slots) + " x " +
           std::to_string(offer->slot_size);
  }
  const auto reply = wire::parse_reply(whole);
  if (reply.has_error()) return "refusal (" + reply.error().message() + ")";
  last_welcome_ = *reply;
  if (reply->token != Token{}) {
    id_ = reply->session;
    token_ = reply->token;
  }
  return "welcome";
}

std::string PlayedPeer::frame_in_words(ByteSpan whole) {
  const ByteSpan body = whole.subspan(wire::header_size, whole.size() - wire::header_size - wire::trailer_size);
  const std::string sequence = std::to_string(load_le<std::uint64_t>(&whole[8]));
  switch (static_cast<FrameType>(whole[0])) {
    case FrameType::chunk:
      return "chunk " + sequence + " of " + std::to_string(body.size());
    case FrameType::message:
      return "message " + sequence + " " +
             (body.size() > 20 ? "of " + std::to_string(body.size()) : std::string(as_text(body)));
    case FrameType::closing:
      return "closing " + sequence;
    case FrameType::acknowledge: {
      const wire::Acknowledge said = wire::parse_acknowledge(body).value();
      return "acknowledge " + std::to_string(said.messages_received) + "/" + std::to_string(said.messages_taken) +
             ranges_in_words("received", said.received) + ranges_in_words("released", said.released);
    }
    case FrameType::synchronised: {
      const wire::Synchronised said = wire::parse_synchronised(body).value();
      std::string text = "synchronised";
      for (const std::uint32_t id : said.connections) text += " " + std::to_string(id);
      return text;
    }
    case FrameType::heartbeat:
      heartbeats_.push_back(wire::parse_number(body).value());
      return "heartbeat";
    case FrameType::heartbeat_reply:
      return "reply " + std::to_string(wire::parse_number(body).value());
    case FrameType::stream_gone:
      return "gone " + std::to_string(wire::parse_number(body).value());
    case FrameType::abort:
      return "abort (" + wire::parse_abort(body).value().failure.message() + ")";
    case FrameType::probe:
      break;
  }
  return "something else";
}

std::vector<std::string> PlayedPeer::told(const std::string& name) const {
  std::vector<std::string> fields;
  for (const std::string& record : host_.records)
    if (record.starts_with(name + " ")) fields.push_back(record.substr(name.size() + 1));
  return fields;
}

}  // namespace dwcp::amst::test
