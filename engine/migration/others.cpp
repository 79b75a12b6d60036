// Sessions that reach the agent's port and are no migration's.
#include "engine/amst/edge_gate.hpp"
#include "engine/migration/agent_state.hpp"
#include "engine/migration/handover/standstill.hpp"
#include "engine/migration/wire/stream_chunks.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

// What is sent to find out what the path carries.
Task<void> let_go(std::shared_ptr<amst::Session> session, amst::Channel channel) {
  for (;;) {
    const amst::Delivery delivery = co_await session->receive(channel);
    session->release(delivery.sequence);
  }
}

// A migration may say nothing before it knows its path.
Task<ByteVector> first_message(platform::Platform& platform, std::shared_ptr<amst::Session> session) {
  ByteVector first;
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    for (const amst::Channel channel : {pages_channel, opaque_channel}) scope.spawn(let_go(session, channel));
    first = co_await session->receive_message();
    scope.cancel();
  };
  co_await platform::in_scope(platform, std::move(body));
  co_return first;
}

}  // namespace

Task<void> Agent::State::sort(std::shared_ptr<amst::Session> session) {
  const auto self = shared_from_this();
  ByteVector first;
  Failure failure;
  try {
    first = co_await platform::with_deadline(platform, standstill_max, "the first message",
                                             first_message(platform, session));
  } catch (const boost::system::system_error& error) {
    failure = Failure(error.code(), error.what());
  }
  if (!failure.code && first.empty()) failure = Failure(Errc::protocol_error, "a session begins with an empty message");
  if (!failure.code && first.front() < others_from) co_return co_await serve(std::move(session), std::move(first));
  if (!failure.code && amst::is_foreign_edge(platform, session->peer()))
    failure = Failure(Errc::refused, "an edge host may open only migration sessions outside its site");
  if (!failure.code) co_return take_session(std::move(session), std::move(first));
  // The other side is not to wait for a host that will not come back to it.
  const bool agent_ends = failure.code == asio::error::operation_aborted;
  session->abort(agent_ends ? Failure(Errc::session_closed, "the agent on this host is shutting down") : failure);
  if (!agent_ends) co_return;
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  co_await session->parted();
}

}  // namespace dwcp::migration
