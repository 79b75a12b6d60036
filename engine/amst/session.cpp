#include "engine/amst/session.hpp"

#include "engine/amst/session_core.hpp"

namespace dwcp::amst {

// The coroutines below hold the core themselves: a caller may let go of the session while it waits.
Session::Session(std::shared_ptr<SessionCore> core) : core_(std::move(core)) {}
Session::~Session() { core_->drop(); }

Task<Sequence> Session::send(ChunkOptions options, std::vector<Slice> payload) {
  const auto core = core_;
  co_return co_await core->sending.send(options, std::move(payload));
}
void Session::on_acknowledged(std::function<void(Sequence)> callback) {
  core_->sending.on_acknowledged(std::move(callback));
}
void Session::on_acknowledged(Channel channel, std::function<void(std::uint64_t)> callback) {
  core_->sending.on_acknowledged(channel, std::move(callback));
}
Task<void> Session::drained() {
  const auto core = core_;
  co_await core->sending.drained();
}
Task<Delivery> Session::receive() {
  const auto core = core_;
  co_return co_await core->receiving.receive();
}
Task<Delivery> Session::receive(Channel channel) {
  const auto core = core_;
  co_return co_await core->receiving.receive(channel);
}
void Session::release(Sequence sequence) { core_->release(sequence); }
void Session::acknowledge_by_answers() { core_->control.acknowledge_by_answers(); }

Task<void> Session::send_message(ByteVector message) {
  const auto core = core_;
  if (platform::Liar* const liar = core->platform.liar()) {
    std::vector<ByteVector> lies = liar->instead_of("amst.message", std::move(message));
    for (ByteVector& lie : lies) co_await core->control.send_message(std::move(lie));
  } else {
    co_await core->control.send_message(std::move(message));
  }
}
Task<ByteVector> Session::receive_message() {
  const auto core = core_;
  co_return co_await core->control.receive_message();
}
void Session::set_rate(BitRate rate) { core_->pace.set_rate(rate); }
Task<PathSample> Session::look_at_path() {
  const auto core = core_;
  co_await core->streams.look();
  co_return core->path();
}
void Session::hold_on(Duration least) { core_->hold_on(least); }
void Session::hurry(Duration time) { core_->hurry(time); }
void Session::set_rdma(bool wanted) { core_->paths.set_rdma(wanted); }
BitRate Session::rate() const { return core_->pace.rate(); }
State Session::state() const { return core_->state(); }
Stats Session::stats() const { return core_->stats(); }
PathSample Session::path() const { return core_->path(); }
Bytes Session::chunk_size() const { return core_->streams.chunk_size(); }
Bytes Session::chunk_max() const { return core_->agreement.chunk_max; }
const PeerInfo& Session::peer() const { return core_->agreement.peer; }
Task<void> Session::close() {
  const auto core = core_;
  co_await core->close();
}
Task<void> Session::parted() {
  const auto core = core_;
  co_await core->parted();
}
void Session::abort(Failure reason) { core_->abort(std::move(reason)); }
Failure Session::ended() const { return core_->ended(); }

}  // namespace dwcp::amst
