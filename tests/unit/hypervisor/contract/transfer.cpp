#include "tests/unit/hypervisor/contract/transfer.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::contract {

Transfer::Transfer(platform::Platform& platform, const Hosts& hosts, VmId vm, bool staged)
    : platform_(platform),
      source_(hosts.source->port()),
      destination_(hosts.destination->port()),
      vm_(std::move(vm)),
      options_{.downtime = std::chrono::milliseconds(300), .staged = staged},
      pipes_(platform),
      copying_(platform, platform.control()) {}

Task<void> Transfer::advance_to(Phase target) {
  while (phase_ < target) {
    const auto next = static_cast<Phase>(static_cast<int>(phase_) + 1);
    co_await enter(next);
    phase_ = next;
  }
}

Task<void> Transfer::enter(Phase phase) {
  if (phase == Phase::described) {
    offer_ = co_await source_.describe(vm_, options_);
  } else if (phase == Phase::accepted) {
    incoming_ = co_await destination_.start_incoming(vm_, offer_, pipes_.right());
    options_.agreed = incoming_->agreed();
  } else if (phase == Phase::started) {
    outgoing_ = co_await source_.start_outgoing(vm_, options_, pipes_.left());
  } else if (phase == Phase::copied) {
    copying_.spawn(copy_stream());
    const auto has_sent_all = [](const migration::OutgoingStatus& now) {
      return now.rounds > 1 || (now.rounds == 1 && now.remaining == Bytes(0));
    };
    while (!stream_ended_ && !has_sent_all(status())) co_await poll_with(Bytes(0));
  } else if (phase == Phase::streamed) {
    while (!stream_ended_) co_await poll_with(MiB(64));
  } else {
    co_await incoming_->finish();
  }
}

Task<void> Transfer::copy_stream() {
  ByteVector buffer(KiB(256).value);
  try {
    while (const std::size_t count = co_await outgoing_->read_some(buffer))
      co_await incoming_->write(ByteSpan(buffer).first(count));
    stream_ended_ = true;
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    stream_failure_ = std::current_exception();
  }
}

Task<void> Transfer::poll_with(Bytes limit) {
  if (!stream_ended_) co_await outgoing_->allow_switchover(limit);
  co_await platform::sleep_for(platform_, std::chrono::milliseconds(10));
  if (stream_failure_) std::rethrow_exception(stream_failure_);
}

Task<migration::OutgoingStatus> Transfer::poll() {
  co_await poll_with(Bytes(0));
  co_return status();
}

Task<void> Transfer::commit() {
  co_await advance_to(Phase::loaded);
  incoming_.reset();
  co_await destination_.resume(vm_);
  co_await source_.discard(vm_);
  outgoing_.reset();
  pipes_.cut();
}

Task<void> Transfer::roll_back() {
  copying_.cancel();
  co_await copying_.join();
  outgoing_.reset();
  std::exception_ptr failure;
  try {
    co_await source_.resume(vm_);
  } catch (const Error&) {
    failure = std::current_exception();
  }
  incoming_.reset();
  if (phase_ >= Phase::accepted) co_await destination_.discard(vm_);
  pipes_.cut();
  if (failure) std::rethrow_exception(failure);
}

}  // namespace dwcp::contract
