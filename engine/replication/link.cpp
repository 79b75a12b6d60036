#include "engine/replication/link.hpp"

#include "engine/platform/deadline.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::replication {
namespace {

constexpr Duration reply_timeout = std::chrono::hours(1);  // a commit applies a whole round
constexpr Duration slot_poll_interval = std::chrono::milliseconds(200);
constexpr long bulk_slots_max = 4;
constexpr std::size_t open_requests_max = 16384;

template <class Header>
Header take_header(Slice& chunk) {
  FieldReader in(chunk.bytes());
  Header header;
  read_field(in, header);
  if (!in.ok()) throw Error(Errc::protocol_error, "a replication message is truncated");
  chunk.remove_prefix(chunk.size() - in.rest().size());
  return header;
}

Task<void> send_chunk(std::shared_ptr<amst::Session> session, ByteVector header, ByteVector body, bool bulk) {
  std::vector<Slice> payload(1, Slice::adopt(std::move(header)));
  if (!body.empty()) payload.push_back(Slice::adopt(std::move(body)));
  const amst::ChunkOptions options{.priority = bulk ? amst::Priority::background : amst::Priority::requested};
  co_await session->send(options, std::move(payload));
}

struct LinkServer {
  std::shared_ptr<amst::Session> session;
  RequestHandler handler;
  std::size_t open_requests = 0;

  Task<void> receive(platform::Scope& scope) {
    for (;;) {
      amst::Delivery delivery = co_await session->receive();
      auto header = take_header<RequestHeader>(delivery.payload);
      if (++open_requests > open_requests_max) throw Error(Errc::out_of_budget, "too many open replication requests");
      scope.spawn(answer(std::move(header), std::move(delivery)));
    }
  }

  Task<void> answer(RequestHeader header, amst::Delivery delivery) {
    ByteVector body;
    const auto handle = [&]() -> Task<void> { body = co_await handler(header, delivery.payload); };
    Failure failure = co_await attempt(handle());
    session->release(delivery.sequence);
    const ReplyHeader reply{header.call, failure.code ? failure.message() : ""};
    failure = co_await attempt(send_chunk(session, serialize(reply), std::move(body), false));
    if (failure.code) session->abort(failure);
    --open_requests;
  }
};

}  // namespace

struct Link::Call {
  explicit Call(platform::Platform& platform) : answered(platform, platform.control()) {}
  void finish(Result<Slice> outcome) {
    result = std::move(outcome);
    answered.notify_all();
  }

  platform::Event answered;
  std::optional<Result<Slice>> result;
};

Task<void> Link::run() {
  for (;;) {
    while (calls_.empty()) co_await changed_.wait();
    const Failure failure = co_await attempt(converse());
    if (session_) std::exchange(session_, nullptr)->abort(failure);
    for (const auto& [number, call] : std::exchange(calls_, {})) call->finish(failure);
    changed_.notify_all();
  }
}

Task<void> Link::converse() {
  const auto session = co_await dial_();
  co_await session->send_message(serialize(session_opening, protocol_version, protocol_revision));
  session_ = session;
  changed_.notify_all();
  for (;;) {
    amst::Delivery delivery = co_await session->receive();
    session->release(delivery.sequence);
    const auto header = take_header<ReplyHeader>(delivery.payload);
    const auto call = calls_.extract(header.call);
    if (!call) throw Error(Errc::protocol_error, "a replication reply has no request");
    if (header.error.empty())
      call.mapped()->finish(delivery.payload);
    else
      call.mapped()->finish(Failure(Errc::refused, "on host '" + session->peer().node.text + "': " + header.error));
  }
}

Task<Slice> Link::call(RequestHeader header, ByteVector body, bool bulk) {
  const auto call = std::make_shared<Call>(platform_);
  header.call = ++last_call_;
  calls_[header.call] = call;
  if (!session_) changed_.notify_all();
  while (!session_ && !call->result) co_await changed_.wait();
  const Bytes size(body.size());
  if (!call->result) co_await send_chunk(session_, serialize(header), std::move(body), bulk);
  const TimePoint deadline = platform_.now() + reply_timeout;
  while (!call->result && platform_.now() < deadline) co_await call->answered.wait_until(deadline);
  if (!call->result)
    throw Error(Errc::timed_out, "the replica's host has not answered for " + to_string(reply_timeout));
  delivered_ += size;
  co_return call->result->value();
}

Task<std::shared_ptr<void>> Link::bulk_slot() {
  while (bulk_slots_.use_count() > bulk_slots_max) co_await platform::sleep_for(platform_, slot_poll_interval);
  co_return bulk_slots_;
}

Task<void> serve_link(platform::Platform& platform, std::shared_ptr<amst::Session> session, RequestHandler handler) {
  LinkServer server{session, std::move(handler)};
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    const Failure failure = co_await attempt(server.receive(scope));
    session->abort(failure);
  };
  co_await platform::in_scope(platform, std::move(body));
}

}  // namespace dwcp::replication
