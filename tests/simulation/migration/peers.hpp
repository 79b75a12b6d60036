// An agent, and a peer that says what a test wants it to.
#pragma once

#include <gtest/gtest.h>

#include "engine/migration/agent.hpp"
#include "engine/migration/wire/messages.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"
#include "engine/qemu_stream/reader.hpp"
#include "hypervisor/model/host.hpp"
#include "sim/world.hpp"

namespace dwcp::migration::test {

using namespace std::chrono_literals;
using platform::Platform;

constexpr std::uint16_t port = 4700;
const VmId vm("guest");
const MoveOptions plain;  // named: g++ 12 destroys an aggregate twice that is made within a co_await expression

// What a hypervisor takes for its work, and what it leaves out.
struct Manners {
  Duration finding{0};               // a guest, or that there is none
  Duration making_room{0};           // before a guest may come in
  Duration resuming{0}, resumed{0};  // before the guest runs, and until that is told
  // A guest on its way out is paused, and that it has stopped is not told; or it is told, and not when.
  enum class Stop { told, not_told, without_time } stop = Stop::told;
  bool carries = true;
  bool begins_blank = false;  // the memory of a guest on its way in
  Duration started{0};        // until it is told that a guest is on its way out
};

class OutgoingWithManners final : public OutgoingGuest {
 public:
  OutgoingWithManners(std::unique_ptr<OutgoingGuest> guest, Manners::Stop stop)
      : guest_(std::move(guest)), stop_(stop) {}
  Task<std::size_t> read_some(MutableByteSpan into) override { return guest_->read_some(into); }
  OutgoingStatus status() const override {
    OutgoingStatus status = guest_->status();
    if (stop_ == Manners::Stop::not_told) status.guest_stopped = false;
    if (stop_ != Manners::Stop::told) status.stopped_at = TimePoint{};
    return status;
  }
  Task<void> allow_switchover(Bytes limit) override { return guest_->allow_switchover(limit); }
  Task<void> throttle(unsigned percent) override { return guest_->throttle(percent); }
  Task<void> switch_to_post_copy() override { return guest_->switch_to_post_copy(); }
  Task<void> emptied() override { return guest_->emptied(); }

 private:
  std::unique_ptr<OutgoingGuest> guest_;
  Manners::Stop stop_;
};

// Counts the pages of zeros that are written to it.
class IncomingWithManners final : public IncomingGuest, qemu_stream::Visitor {
 public:
  IncomingWithManners(std::unique_ptr<IncomingGuest> guest, bool begins_blank, unsigned& zeros)
      : guest_(std::move(guest)), begins_blank_(begins_blank), zeros_(zeros) {}
  Task<void> write(ByteSpan stream) override {
    EXPECT_TRUE(reader_.feed(stream));
    return guest_->write(stream);
  }
  Task<void> finish() override { return guest_->finish(); }
  std::string agreed() const override { return guest_->agreed(); }
  bool begins_blank(const std::string&) const override { return begins_blank_; }

 private:
  void on_opaque(qemu_stream::Part, ByteSpan) override {}
  void on_ram_layout(const qemu_stream::RamLayout&) override {}
  void on_page(qemu_stream::BlockIndex, PageIndex, qemu_stream::PageSpan) override {}
  void on_zero_page(qemu_stream::BlockIndex, PageIndex) override { ++zeros_; }
  void on_section_end() override {}
  void on_ram_end() override {}
  void on_unreadable(std::string_view) override {}

  std::unique_ptr<IncomingGuest> guest_;
  qemu_stream::Reader reader_{*this};
  const bool begins_blank_;
  unsigned& zeros_;
};

// A modelled host that takes its time to discard a guest.
class Host final : public Hypervisor {
 public:
  Host(std::unique_ptr<Hypervisor> host, Platform& platform, const Manners& manners, unsigned& zeros)
      : host_(std::move(host)), platform_(platform), manners_(manners), zeros_(zeros) {}

  Task<std::vector<VmId>> list() override { return host_->list(); }
  Task<GuestInfo> find(VmId guest) override {
    if (manners_.finding > Duration(0)) co_await platform::sleep_for(platform_, manners_.finding);
    co_return co_await host_->find(std::move(guest));
  }
  Task<GuestOffer> describe(VmId guest, MoveOptions options) override {
    return host_->describe(std::move(guest), std::move(options));
  }
  Task<std::unique_ptr<OutgoingGuest>> start_outgoing(VmId guest, MoveOptions options, Pipes& pipes) override {
    auto outgoing = co_await host_->start_outgoing(std::move(guest), std::move(options), pipes);
    if (manners_.started > Duration(0)) co_await platform::sleep_for(platform_, manners_.started);
    co_return std::make_unique<OutgoingWithManners>(std::move(outgoing), manners_.stop);
  }
  Task<std::unique_ptr<IncomingGuest>> start_incoming(VmId guest, GuestOffer offer, Pipes& pipes) override {
    if (manners_.making_room > Duration(0)) co_await platform::sleep_for(platform_, manners_.making_room);
    auto incoming = co_await host_->start_incoming(std::move(guest), std::move(offer), pipes);
    co_return std::make_unique<IncomingWithManners>(std::move(incoming), manners_.begins_blank, zeros_);
  }
  Task<void> resume(VmId guest) override {
    if (manners_.resuming > Duration(0)) co_await platform::sleep_for(platform_, manners_.resuming);
    co_await host_->resume(std::move(guest));
    if (manners_.resumed > Duration(0)) co_await platform::sleep_for(platform_, manners_.resumed);
  }
  Task<void> discard(VmId guest) override {
    co_await platform::sleep_for(platform_, 3s);
    co_await host_->discard(std::move(guest));
  }
  Duration switchover_typical() const override { return host_->switchover_typical(); }
  bool carries() const override { return manners_.carries && host_->carries(); }

 private:
  std::unique_ptr<Hypervisor> host_;
  Platform& platform_;
  const Manners manners_;
  unsigned& zeros_;
};

inline Task<void> say(amst::Session& session, Message message) { return session.send_message(encode(message)); }

// Takes all data that comes, until it is cancelled.
inline Task<void> take_all(std::shared_ptr<amst::Session> session) {
  for (;;) {
    const amst::Delivery delivery = co_await session->receive();
    session->release(delivery.sequence);
  }
}

inline Task<Message> hear(amst::Session& session) {
  const ByteVector bytes = co_await session.receive_message();
  co_return decode(bytes).value();
}

// The guest begins at host-a. One side is an agent, the other a script.
class Peers : public ::testing::Test {
 protected:
  using Script = std::function<Task<void>(Platform&)>;

  Peers() : a_(world_.add_host("host-a")), b_(world_.add_host("host-b")) {
    link_ = &world_.add_link(a_, b_, sim::LinkOptions(sim::WireOptions{.delay = 10ms}));
    guests_a_.boot(vm);
  }
  std::vector<platform::Endpoint> listen_at(sim::Machine& machine) {
    return std::vector<platform::Endpoint>(1, world_.endpoint(machine, *link_, port));
  }
  static amst::Identity identity(const char* node) { return {NodeId(node), AgentConfig{}.cluster}; }
  Script agent(sim::Machine& machine, model::GuestHost& guests, const char* node) {
    return [this, &machine, &guests, node](Platform& p) -> Task<void> {
      Host host(guests.attach(p), p, manners_, zeros_);
      AgentConfig config;
      config.node = NodeId(node);
      config.listen = listen_at(machine);
      config.session = session_;
      config.incoming_max = incoming_max_;
      config.encoding = encoding_;
      Agent living(p, host, config);
      agent_ = &living;
      co_await living.run();
    };
  }
  Task<std::shared_ptr<amst::Session>> dial(Platform& p, const char* node = "host-a") {
    const amst::Identity self = identity(node);
    const std::vector<platform::Endpoint> there = listen_at(b_);
    const amst::SessionConfig config;
    co_return co_await amst::connect(p, there, self, config);
  }
  // Asks the agent of host-a, as soon as it is there.
  void migrate(sim::Program& source, Movement movement, std::optional<Report>& report) {
    source.spawn([this, movement, &report](Platform& p) -> Task<void> {
      co_await platform::sleep_for(p, 1s);
      Request request;
      request.vm = vm;
      request.destination = listen_at(b_);
      request.movement = movement;
      report = co_await agent_->migrate(std::move(request));
    });
  }
  // A session in which host-a has offered the guest, and was accepted.
  Task<std::shared_ptr<amst::Session>> offer_guest(Platform& p) {
    const auto host = guests_a_.attach(p);
    GuestOffer guest = co_await host->describe(vm, plain);
    auto session = co_await dial(p);
    Message offer = Offer{vm, Epoch(1), NodeId("host-a"), std::move(guest), MiB(1), MiB(1)};
    co_await say(*session, std::move(offer));
    const Message accept = co_await hear(*session);
    EXPECT_EQ(name_of(accept), "Accept");
    co_return session;
  }
  // Why host-b refuses the guest that host-a offers so, under epoch 1; empty: it does not.
  Task<std::string> objection_to(Platform& p, MoveOptions options) {
    const auto host = guests_a_.attach(p);
    GuestOffer guest = co_await host->describe(vm, plain);
    guest.options = std::move(options);
    const auto session = co_await dial(p);
    Message offer = Offer{vm, Epoch(1), NodeId("host-a"), std::move(guest), MiB(1), MiB(1)};
    co_await say(*session, std::move(offer));
    const Message answer = co_await hear(*session);
    const auto* refuse = std::get_if<Refuse>(&answer);
    co_return refuse ? refuse->reason : std::string();
  }
  // How host-b answers when host-a calls the guest off, in a session of its own.
  Task<std::string> call_off(Platform& p) {
    const auto session = co_await dial(p);
    Message abort = Abort{vm, Epoch(1)};
    co_await say(*session, std::move(abort));
    const Message word = co_await hear(*session);
    co_return std::string(name_of(word));
  }
  // As host-b: a session in which the guest was offered, and accepted.
  Task<std::shared_ptr<amst::Session>> accept_guest(amst::Acceptor& acceptor) {
    auto session = co_await acceptor.accept();
    const Message offer = co_await hear(*session);
    EXPECT_EQ(name_of(offer), "Offer");
    Message accept = Accept{};
    co_await say(*session, std::move(accept));
    co_return session;
  }
  // What becomes of a migration to host-b, which accepts the guest, says this, and is called off.
  Report answer_with(Movement movement, const std::vector<Message>& words) {
    sim::Program& source = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
    std::optional<Report> report;
    migrate(source, movement, report);
    play(b_, "b", [&](Platform& p) -> Task<void> {
      amst::Acceptor acceptor(p, listen_at(b_), identity("host-b"), {});
      const auto session = co_await accept_guest(acceptor);
      for (Message word : words) {
        co_await say(*session, std::move(word));
        co_await platform::sleep_for(p, 1s);
      }
      const Message abort = co_await hear(*session);
      EXPECT_EQ(name_of(abort), "Abort");
      Message aborted = Aborted{Epoch(1)};
      co_await say(*session, std::move(aborted));
      while (!report) co_await platform::sleep_for(p, 100ms);
    });
    EXPECT_EQ(guests_a_.state(vm), GuestState::running);
    return report.value_or(Report{});
  }
  // Until it has ended.
  void play(sim::Machine& machine, const char* name, Script script, Duration limit = 60s) {
    const sim::Program& program = world_.start(machine, name, std::move(script));
    world_.run_until([&] { return program.finished(); }, world_.now() + limit);
    EXPECT_TRUE(program.finished());
    program.rethrow_failure();
  }

  sim::World world_{sim::WorldOptions{}};
  sim::Machine &a_, &b_;
  sim::Link* link_ = nullptr;
  const model::Catalogue catalogue_{{vm, model::Blueprint::make({.memory = MiB(32)}).value()}};
  model::GuestHost guests_a_{catalogue_, {.seed = 1}, [this] { return world_.now(); }};
  model::GuestHost guests_b_{catalogue_, {.seed = 2}, [this] { return world_.now(); }};
  Agent* agent_ = nullptr;
  amst::SessionConfig session_;
  unsigned incoming_max_ = AgentConfig{}.incoming_max;
  EncodingConfig encoding_;
  Manners manners_;     // of both agents' hypervisors
  unsigned zeros_ = 0;  // pages of them that were written to guests on their way in
};

}  // namespace dwcp::migration::test
