#include "tests/lab/contract/remote_port.hpp"

#include <gtest/gtest.h>

#include <boost/asio/write.hpp>

#include "engine/platform/scope.hpp"
#include "tests/lab/contract/messages.hpp"

namespace dwcp::contract {
namespace {

class Client {
 public:
  Client(platform::Platform& platform, const std::string& socket) : platform_(platform), server_(socket) {}

  // Returns the connection, once the request is sent.
  Local::socket open(const Message& request) const {
    Local::socket socket(platform_.control());
    socket.connect(server_);
    asio::write(socket, asio::buffer(encode(request)));
    return socket;
  }

  // The results begin at index 1. Throws the server's Error.
  Task<Message> call(Message request) const {
    Local::socket socket(platform_.control());
    socket.connect(server_);
    co_await send_message(socket, std::move(request));
    Message reply = co_await receive_message(socket);
    if (reply.at(0) != "ok") throw Error(Failure(code_of(std::stoi(reply.at(1)), reply.at(2)), reply.at(3)));
    co_return reply;
  }
  Task<Message> call(const char* name, const VmId& vm) const { return call(Message{name, vm.text}); }
  Task<Message> call(const char* name, const VmId& vm, const migration::GuestOffer& offer) const {
    Message request{name, vm.text};
    append(request, offer);
    return call(std::move(request));
  }

 private:
  platform::Platform& platform_;
  Local::endpoint server_;
};

class RemoteIncoming final : public migration::IncomingGuest {
 public:
  RemoteIncoming(const Client& client, VmId vm, std::string agreed)
      : client_(client), vm_(std::move(vm)), agreed_(std::move(agreed)) {}
  // Blocks until the reply begins, so that the server's object is gone before the next call.
  ~RemoteIncoming() override {
    try {
      client_.open({"drop", vm_.text}).wait(Local::socket::wait_read);
    } catch (const std::exception& error) {
      ADD_FAILURE() << "dropping guest " << vm_.text << ": " << error.what();
    }
  }

  Task<void> write(ByteSpan stream) override {
    Message request{"write", vm_.text};
    request.emplace_back(as_text(stream));
    co_await client_.call(std::move(request));
  }
  Task<void> finish() override { co_await client_.call("finish", vm_); }
  std::string agreed() const override { return agreed_; }

 private:
  const Client& client_;
  VmId vm_;
  std::string agreed_;
};

// When either pipe fails, the reader of `to` sees its end.
Task<void> forward_pipe(std::shared_ptr<migration::Pipe> from, std::shared_ptr<migration::Pipe> to) {
  ByteVector buffer(KiB(64).value);
  try {
    while (const std::size_t count = co_await from->read_some(buffer))
      co_await to->write(ByteSpan(buffer).first(count));
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
  }
  co_await to->end();
}

class RemotePort final : public migration::Hypervisor {
 public:
  RemotePort(platform::Platform& platform, const std::string& socket)
      : client_(platform, socket), scope_(platform, platform.control(), [](const std::exception_ptr&) {
          ADD_FAILURE() << "forwarding a pipe to the destination failed";
        }) {}

  Task<std::vector<VmId>> list() override {
    const VmId none;
    const Message reply = co_await client_.call("list", none);
    std::vector<VmId> guests;
    for (std::size_t i = 1; i < reply.size(); ++i) guests.emplace_back(reply[i]);
    co_return guests;
  }
  Task<migration::GuestInfo> find(VmId vm) override {
    const Message reply = co_await client_.call("find", vm);
    co_return guest_in(reply, 1);
  }
  Task<migration::GuestOffer> describe(VmId vm, migration::MoveOptions options) override {
    migration::GuestOffer wanted;
    wanted.options = options;
    const Message reply = co_await client_.call("describe", vm, wanted);
    co_return offer_in(reply, 1);
  }
  Task<std::vector<migration::HeldDisk>> disks(VmId vm) override {
    const Message reply = co_await client_.call("disks", vm);
    std::vector<migration::HeldDisk> disks;
    for (std::size_t i = 1; i + 2 < reply.size(); i += 3)
      disks.push_back({reply[i], Bytes(std::stoull(reply[i + 1])), !reply[i + 2].empty()});
    co_return disks;
  }
  Task<void> check_incoming(VmId vm, migration::GuestOffer offer) override {
    co_await client_.call("check_incoming", vm, offer);
  }
  Task<std::unique_ptr<migration::IncomingGuest>> start_incoming(VmId vm, migration::GuestOffer offer,
                                                                 migration::Pipes& pipes) override {
    const Message reply = co_await client_.call("start_incoming", vm, offer);
    scope_.spawn(forward_pipes(vm, pipes));
    co_return std::make_unique<RemoteIncoming>(client_, vm, reply.at(1));
  }
  Task<void> resume(VmId vm) override { co_await client_.call("resume", vm); }
  Task<void> discard(VmId vm) override { co_await client_.call("discard", vm); }

  Task<std::unique_ptr<migration::OutgoingGuest>> start_outgoing(VmId /*vm*/, migration::MoveOptions /*options*/,
                                                                 migration::Pipes& /*pipes*/) override {
    throw Error(ErrorKind::not_supported, "a remote port is only a destination");
  }
  Duration switchover_typical() const override {
    throw Error(ErrorKind::not_supported, "a remote port is only a destination");
  }

 private:
  // Until the pipes are cut.
  Task<void> forward_pipes(VmId vm, migration::Pipes& pipes) {
    try {
      for (;;) {
        const std::shared_ptr<migration::Pipe> near = co_await pipes.accept();
        const auto far = open_pipe(vm, near->purpose());
        scope_.spawn(forward_pipe(near, far));
        scope_.spawn(forward_pipe(far, near));
      }
    } catch (const Error& error) {
      if (error.code() != Errc::session_lost) throw;
    }
  }
  std::shared_ptr<SocketPipe> open_pipe(const VmId& vm, std::uint8_t purpose) const {
    return std::make_shared<SocketPipe>(client_.open({"pipe", vm.text, std::to_string(purpose)}), purpose);
  }

  Client client_;
  platform::Scope scope_;
};

}  // namespace

std::unique_ptr<migration::Hypervisor> connect_remote_port(platform::Platform& platform, const std::string& socket) {
  return std::make_unique<RemotePort>(platform, socket);
}

}  // namespace dwcp::contract
