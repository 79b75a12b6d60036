#include "hypervisor/libvirt/relay/write_behind_pipe.hpp"

#include <algorithm>

#include "engine/platform/scope.hpp"

namespace dwcp::libvirt {

Task<void> WriteBehindPipe::run() {
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
    scope.spawn(send_requests());
    co_await hear_replies();
  };
  try {
    co_await platform::in_scope(platform_, std::move(body));
  } catch (const boost::system::system_error& error) {
    const auto* ours = dynamic_cast<const Error*>(&error);
    failure_.emplace(error.code(), ours && !ours->detail().empty() ? ours->detail() : error.what());
    lost_ = !writes_.settled();
    write_failed_ = error.code() == Errc::hypervisor_failed && !replies_ended_;
    changed_.notify_all();
    throw;
  }
}

Task<void> WriteBehindPipe::change() {
  if (failure_) throw Error(*failure_);
  co_await changed_.wait();
}

Task<void> WriteBehindPipe::settle() {
  writes_.end();
  changed_.notify_all();
  while (!writes_.settled()) co_await change();
}

Task<void> WriteBehindPipe::write(ByteSpan bytes) {
  while (!writes_.room_for_requests()) co_await change();
  if (failure_) throw Error(*failure_);
  writes_.from_client(bytes);
  changed_.notify_all();
}

Task<void> WriteBehindPipe::end() {
  writes_.end();
  client_ended_ = true;
  changed_.notify_all();
  co_return;
}

Task<void> WriteBehindPipe::send_requests() {
  while (!client_ended_ || writes_.requests_wait()) {
    ByteVector request = writes_.for_server();
    if (request.empty()) {
      co_await changed_.wait();
      continue;
    }
    changed_.notify_all();
    co_await pipe_->give(Slice::adopt(std::move(request)));
  }
  co_await pipe_->end();
}

Task<void> WriteBehindPipe::hear_replies() {
  for (;;) {
    while (!writes_.room_for_replies()) co_await changed_.wait();
    const Slice bytes = co_await pipe_->take();
    if (bytes.empty()) break;
    writes_.from_server(bytes.bytes());
    changed_.notify_all();
  }
  writes_.end();
  replies_ended_ = true;
  if (!writes_.settled())
    throw Error(Errc::hypervisor_failed, "the destination closed the disk before it had confirmed all writes");
  server_ended_ = true;
  changed_.notify_all();
}

Task<ByteVector> WriteBehindPipe::replies(std::size_t most) {
  for (;;) {
    ByteVector bytes = writes_.for_client(most);
    if (!bytes.empty() || server_ended_) {
      changed_.notify_all();
      co_return bytes;
    }
    co_await change();
  }
}

Task<Slice> WriteBehindPipe::take() {
  ByteVector bytes = co_await replies(WriteBehind::waiting_max.value);
  co_return Slice::adopt(std::move(bytes));
}

Task<std::size_t> WriteBehindPipe::read_some(MutableByteSpan into) {
  const ByteVector bytes = co_await replies(into.size());
  std::ranges::copy(bytes, into.begin());
  co_return bytes.size();
}

}  // namespace dwcp::libvirt
