#include "tests/simulation/migration/flow/moves.hpp"

namespace dwcp::migration::flow_test {

// The engine owns this, and the test the guest.
class PuppetHost::Going final : public OutgoingGuest {
 public:
  explicit Going(std::shared_ptr<Leaving> guest) : guest_(std::move(guest)) {}
  Task<std::size_t> read_some(MutableByteSpan into) override { return guest_->read_some(into); }
  OutgoingStatus status() const override { return guest_->status(); }
  Task<void> allow_switchover(Bytes limit) override { return guest_->allow_switchover(limit); }
  Task<void> throttle(unsigned percent) override { return guest_->throttle(percent); }
  Task<void> switch_to_post_copy() override { return guest_->switch_to_post_copy(); }
  Task<void> emptied() override { return guest_->emptied(); }
  Task<void> throw_if_failed() override { return guest_->throw_if_failed(); }

 private:
  std::shared_ptr<Leaving> guest_;
};

class PuppetHost::Coming final : public IncomingGuest {
 public:
  Coming(PuppetHost& host, VmId name) : host_(host), name_(std::move(name)) {}
  Task<void> write(ByteSpan) override { co_return; }
  bool is_starting() const override { return host_.is_starting; }
  Task<void> finish() override {
    while (!host_.complete_) co_await host_.loaded_.wait();
    host_.states[name_] = GuestState::paused;
  }

 private:
  PuppetHost& host_;
  VmId name_;
};

Task<std::vector<VmId>> PuppetHost::list() { co_return std::vector<VmId>(); }

Task<GuestInfo> PuppetHost::find(VmId name) { co_return GuestInfo{states[name], memory, 1}; }

Task<GuestOffer> PuppetHost::describe(VmId name, MoveOptions options) {
  GuestOffer offer{{states[name] = GuestState::running, memory, 1}, std::move(options), "", encoding_obstacle};
  co_return offer;
}

Task<std::unique_ptr<OutgoingGuest>> PuppetHost::start_outgoing(VmId, MoveOptions options, Pipes& pipes) {
  const auto guest = std::make_shared<Leaving>(ends_.at(side_));
  guest->is = at_first;
  guest->is.compresses = can_compress && options.compress;
  out.push_back({guest, options.movement, &pipes, options.compress, options.throttle_max});
  co_return std::make_unique<Going>(guest);
}

Task<void> PuppetHost::drain_all(Pipes& pipes) {
  for (;;) {
    const auto pipe = co_await pipes.accept();
    ends_.start(side_, drain(pipe));
  }
}

Task<std::unique_ptr<IncomingGuest>> PuppetHost::start_incoming(VmId name, GuestOffer, Pipes& pipes) {
  ends_.start(side_, drain_all(pipes));
  co_return std::make_unique<Coming>(*this, name);
}

Task<void> PuppetHost::resume(VmId name) {
  states[name] = GuestState::running;
  co_return;
}

Task<void> PuppetHost::discard(VmId name) {
  states.erase(name);
  co_return;
}

void PuppetHost::load() {
  complete_ = true;
  loaded_.notify_all();
}

Moves::Moves(const sim::WireOptions& wire, AgentConfig config, unsigned streams, unsigned cores) : Ends(wire, cores) {
  config.node = NodeId("a");
  config.session.streams = std::min(config.session.streams, streams);
  config.encoding.delta_cache = config.encoding.match_window = MiB(1);
  source = std::make_shared<Agent::State>(at(a), from, config);
  source->on_progress = [this](const Progress& progress) { told.push_back(progress); };
  config.node = node_b;
  config.listen = address_of_b();
  start(b, destination.emplace(at(b), to, config).run());
  EXPECT_EQ(run(a, store(Ledger::open(at(a)), source->ledger)), "");
  EXPECT_TRUE(until([&] { return destination->ready(); }));
}

void Moves::ask() { start(a, store(move_out(source, request), report)); }

Leaving& Moves::begin() {
  const std::size_t before = from.out.size();
  ask();
  if (!until([&] { return from.out.size() > before; }))
    throw Error(Errc::internal, "it does not begin: " + report.value_or(Report{}).reason);
  pass(1ms);
  return guest();
}

void Moves::pours(Bytes size, PipeTraits traits, Fill fill) {
  start(a, pour(from.out.back().pipes->open(traits), size, fill));
}

void Moves::know_path(BitRate rate, Duration rtt, bool at_least) {
  source->paths.add(node_b, source->paths.new_source(),
                    {.time = world.now(), .rtt = rtt, .rate = rate, .limited = at_least, .decides = true});
  pass(1s);  // whoever measured it has left the path
}

void Moves::stop_guest() {
  guest().is.guest_stopped = true;
  guest().is.stopped_at = world.now();
  from.states[vm] = GuestState::paused;
}

const Report& Moves::end(Duration limit) {
  EXPECT_TRUE(until([&] { return report.has_value(); }, limit));
  return report.value();
}

const Report& Moves::call_off() {
  EXPECT_TRUE(source->outgoing.at(vm)());
  return end();
}

std::vector<std::string> Moves::notes() const {
  std::vector<std::string> all = said("migration.policy");
  for (std::string& note : all) note = note.substr(std::string_view("vm=guest reason=").size());
  return all;
}

}  // namespace dwcp::migration::flow_test
