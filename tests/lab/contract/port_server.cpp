// The server of a remote port.
#include <boost/asio/use_awaitable.hpp>
#include <deque>
#include <iostream>
#include <map>

#include "engine/platform/scope.hpp"
#include "tests/lab/contract/messages.hpp"
#include "tests/lab/contract/remote_port.hpp"

namespace dwcp::contract {
namespace {

// The pipes that the source has opened for one migration.
class AcceptedPipes final : public migration::Pipes {
 public:
  explicit AcceptedPipes(platform::Platform& platform) : changed_(platform, platform.control()) {}

  void add(std::shared_ptr<migration::Pipe> pipe) {
    waiting_.push_back(std::move(pipe));
    changed_.notify_all();
  }
  Task<std::shared_ptr<migration::Pipe>> accept() override {
    while (waiting_.empty()) co_await changed_.wait();
    std::shared_ptr<migration::Pipe> pipe = std::move(waiting_.front());
    waiting_.pop_front();
    co_return pipe;
  }
  std::shared_ptr<migration::Pipe> open(migration::PipeTraits /*traits*/) override {
    throw Error(ErrorKind::not_supported, "only the source of a remote port opens pipes");
  }

 private:
  platform::Event changed_;
  std::deque<std::shared_ptr<migration::Pipe>> waiting_;
};

class PortServer {
 public:
  PortServer(platform::Platform& platform, migration::Hypervisor& port) : platform_(platform), port_(port) {}

  Task<void> serve(Local::socket socket) {
    try {
      const Message request = co_await receive_message(socket);
      if (request.at(0) == "pipe") {
        const auto purpose = static_cast<std::uint8_t>(std::stoi(request.at(2)));
        pipes_.at(request.at(1))->add(std::make_shared<SocketPipe>(std::move(socket), purpose));
        co_return;
      }
      Message reply = co_await reply_to(request);
      co_await send_message(socket, std::move(reply));
    } catch (const boost::system::system_error& error) {
      std::cerr << "the client has abandoned a call: " << error.what() << '\n';
    }
  }

 private:
  static Message error_reply(const ErrorCode& code, const std::string& detail) {
    return {"error", std::to_string(code.value()), std::string(kind_of(code)), detail};
  }

  Task<Message> reply_to(const Message& request) {
    Message reply(1, "ok");
    try {
      co_await execute(request, reply);
    } catch (const Error& error) {
      reply = error_reply(error.code(), error.detail());
    } catch (const std::exception& error) {
      reply = error_reply(Errc::internal, error.what());
    }
    co_return reply;
  }

  Task<void> execute(const Message& request, Message& reply) {
    const std::string& call = request.at(0);
    const VmId vm(request.at(1));
    if (call == "list") {
      const std::vector<VmId> guests = co_await port_.list();
      for (const VmId& guest : guests) reply.push_back(guest.text);
    } else if (call == "find") {
      const migration::GuestInfo guest = co_await port_.find(vm);
      append(reply, guest);
    } else if (call == "disks") {
      const std::vector<migration::HeldDisk> disks = co_await port_.disks(vm);
      for (const migration::HeldDisk& disk : disks) append_disk(reply, disk);
    } else if (call == "resume") {
      co_await port_.resume(vm);
    } else if (call == "discard") {
      co_await port_.discard(vm);
    } else if (call == "drop") {
      incoming_.erase(vm.text);
    } else if (call == "write" || call == "finish") {
      const std::shared_ptr<migration::IncomingGuest> guest = incoming_.at(vm.text);
      Task<void> task = call == "finish" ? guest->finish() : guest->write(std::as_bytes(std::span(request.at(2))));
      co_await std::move(task);
    } else {
      const migration::GuestOffer offer = offer_in(request, 2);
      co_await execute_with_offer(call, vm, offer, reply);
    }
  }

  Task<void> execute_with_offer(const std::string& call, const VmId& vm, const migration::GuestOffer& offer,
                                Message& reply) {
    if (call == "describe") {
      const migration::GuestOffer described = co_await port_.describe(vm, offer.options);
      append(reply, described);
    } else if (call == "check_incoming") {
      co_await port_.check_incoming(vm, offer);
    } else if (call == "start_incoming") {
      AcceptedPipes& pipes = all_pipes_.emplace_back(platform_);
      pipes_[vm.text] = &pipes;
      std::shared_ptr<migration::IncomingGuest> guest = co_await port_.start_incoming(vm, offer, pipes);
      reply.push_back(guest->agreed());
      incoming_[vm.text] = std::move(guest);
    } else {
      throw Error(Errc::protocol_error, "unknown call '" + call + "'");
    }
  }

  static void append_disk(Message& reply, const migration::HeldDisk& disk) {
    reply.insert(reply.end(), {disk.name, std::to_string(disk.holds.value), disk.is_local ? "local" : ""});
  }

  platform::Platform& platform_;
  migration::Hypervisor& port_;
  std::deque<AcceptedPipes> all_pipes_;          // a server lasts for one test
  std::map<std::string, AcceptedPipes*> pipes_;  // of each guest's latest migration
  std::map<std::string, std::shared_ptr<migration::IncomingGuest>> incoming_;
};

}  // namespace

Task<void> serve_port(platform::Platform& platform, migration::Hypervisor& port, std::string socket) {
  PortServer server(platform, port);
  Local::acceptor acceptor(platform.control(), Local::endpoint(socket));
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    for (;;) {
      Local::socket client = co_await acceptor.async_accept(asio::use_awaitable);
      scope.spawn(server.serve(std::move(client)));
    }
  };
  co_await platform::in_scope(platform, std::move(body));
}

}  // namespace dwcp::contract
