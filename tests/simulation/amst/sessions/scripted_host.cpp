#include "tests/simulation/amst/sessions/scripted_host.hpp"

#include "engine/amst/rdma_ring.hpp"
#include "sim/cancel.hpp"

namespace dwcp::amst::test {
namespace {

void complete(platform::Handler& handler, ErrorCode error, std::size_t count = 0) {
  if (handler) std::exchange(handler, {}).complete(error, count);
}

class Doorkeeper final : public platform::Listener {
 public:
  explicit Doorkeeper(std::shared_ptr<Door> door) : door_(std::move(door)) {}
  Task<platform::Stream> accept(Executor) override {
    while (door_->waiting.empty() && !door_->closed) co_await door_->knocked.wait();
    if (door_->closed) throw boost::system::system_error(asio::error::operation_aborted);
    const std::shared_ptr<Line> line = door_->waiting.front();
    door_->waiting.pop_front();
    if (!line) throw boost::system::system_error(asio::error::no_descriptors);
    co_return Line::stream_of(line);
  }
  Endpoint local() const override { return door_->at; }
  void close() override {
    door_->closed = true;
    door_->knocked.notify_all();
  }

 private:
  const std::shared_ptr<Door> door_;
};

Task<void> stay(platform::Platform& process) {
  platform::Event never(process, process.control());
  co_await never.wait();
}

}  // namespace

void note(std::string& list, const std::string& what) {
  if (!what.empty()) list += (list.empty() ? "" : "; ") + what;
}

Endpoint place(const std::string& address) { return {asio::ip::make_address(address), 4700}; }

// ---- connections

platform::Stream Line::stream_of(const std::shared_ptr<Line>& line) {
  return platform::Stream(std::shared_ptr<Line>(line.get(), [line](Line*) { line->close(); }));
}

void Line::say(ByteSpan bytes) {
  said_.insert(said_.end(), bytes.begin(), bytes.end());
  go_on();
}

void Line::hang_up(ErrorCode reason) {
  over_ = reason;
  if (reason != asio::error::eof) write_fails = reason;
  go_on();
}

void Line::take_only(std::size_t bytes) {
  room_ = bytes;
  go_on();
}

void Line::read_some(platform::ReadBuffers into, platform::Handler handler) {
  into_ = into;
  reader_ = std::move(handler);
  sim::on_cancel(reader_, [this] { complete(reader_, asio::error::operation_aborted); });
  go_on();
}

void Line::write_some(platform::WriteBuffers from, platform::Handler handler) {
  from_ = from;
  writer_ = std::move(handler);
  sim::on_cancel(writer_, [this] { complete(writer_, asio::error::operation_aborted); });
  go_on();
}

void Line::shutdown_send() {
  if (!closed_) note(ending, "end");
}

void Line::close() {
  if (!std::exchange(closed_, true)) note(ending, "closed");
  go_on();
}

void Line::go_on() {
  if (closed_) {
    complete(reader_, asio::error::operation_aborted);
    complete(writer_, asio::error::operation_aborted);
  }
  if (reader_ && read_to_ < said_.size()) {
    const std::size_t count = asio::buffer_copy(into_, asio::buffer(said_) + read_to_, piece);
    read_to_ += count;
    ++reads;
    complete(reader_, {}, count);
  }
  if (over_) complete(reader_, over_);
  if (write_fails) complete(writer_, write_fails);
  if (writer_ && room_ > 0) {
    const std::size_t count = std::min({asio::buffer_size(from_), room_, piece});
    written.resize(written.size() + count);
    asio::buffer_copy(asio::buffer(written) + (written.size() - count), from_);
    room_ -= count;
    writes.push_back(count);
    complete(writer_, {}, count);
  }
}

// ---- queue pairs

void Pair::connect(ByteSpan to, Events wanted) {
  peer = as_text(to);
  if (peer == "nowhere") throw Error(Errc::unreachable, "no route to that queue pair");
  events = std::move(wanted);
}

void Pair::write(std::size_t from, std::size_t length, std::size_t to, std::uint32_t immediate) {
  static const char* const kinds[] = {"data", "credits", "end", "probe"};
  std::string text = kinds[static_cast<unsigned>(kind_of(immediate))];
  if (number_of(immediate) > 0) text += " " + std::to_string(number_of(immediate));
  if (length > 0) text += " at " + std::to_string(to);
  note(posted, text);
  const ByteSpan bytes = own().subspan(from, length);
  carried.insert(carried.end(), bytes.begin(), bytes.end());
}

// ---- the host

ScriptedHost::ScriptedHost() : process_(world_.start(world_.add_host("host"), "here", stay).process()) {}

void ScriptedHost::pass(Duration time) {
  const TimePoint until = world_.now() + time;
  // What a process does at the very end of a run is left for the next one, whose own end is one event.
  for (std::uint64_t before = 0; world_.now() < until || before == 0 || world_.statistics().events > before + 1;) {
    before = world_.statistics().events;
    if (world_.run_until(until) == sim::Outcome::livelock) throw Error(Errc::internal, world_.livelock());
  }
}

Executor ScriptedHost::lane(unsigned index) {
  lanes_asked.push_back(index);
  return control();
}

Task<platform::Stream> ScriptedHost::connect(Endpoint to, platform::StreamOptions options, Executor on) {
  Dial& dial = dials.emplace_back(Dial{now(), to, options.congestion});
  const ErrorCode trouble = troubles[to.address];
  if (trouble == asio::error::timed_out) {
    try {
      co_await stay(*this);
    } catch (const boost::system::system_error&) {
      dial.lasted = now() - dial.at;
      throw;
    }
  }
  if (trouble) throw boost::system::system_error(trouble);
  dial.line = std::make_shared<Line>(on, place("10.0.0.1"), to);
  co_return Line::stream_of(dial.line);
}

std::unique_ptr<platform::Listener> ScriptedHost::listen(Endpoint at, platform::StreamOptions options) {
  return std::make_unique<Doorkeeper>(doors.emplace_back(std::make_shared<Door>(*this, at, options.congestion)));
}

std::shared_ptr<platform::QueuePair> ScriptedHost::queue_pair(const asio::ip::address&,
                                                              const platform::QueuePairOptions& options, Executor) {
  if (rdma_refusal.code) throw Error(rdma_refusal);
  if (!rdma_at_address) return nullptr;
  return pairs.emplace_back(std::make_shared<Pair>(options));
}

void ScriptedHost::record(std::string_view name, platform::Fields fields) {
  std::ostringstream text;
  text << name;
  for (const platform::Field& field : fields)
    std::visit([&](const auto& value) { text << ' ' << field.key << '=' << value; }, field.value);
  records.push_back(text.str());
}

}  // namespace dwcp::amst::test
