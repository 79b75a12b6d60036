// Migrations of puppets from "a" to an agent "b". What the source knows of paths, lines and others is open to the test.
#pragma once

#include "engine/migration/agent_state.hpp"
#include "tests/simulation/migration/flow/puppets.hpp"

namespace dwcp::migration::flow_test {

class PuppetHost final : public Hypervisor {
 public:
  PuppetHost(Ends& ends, Ends::Side side) : ends_(ends), side_(side), loaded_(ends.at(side), ends.at(side).control()) {}

  Task<std::vector<VmId>> list() override;
  Task<GuestInfo> find(VmId vm) override;
  Task<GuestOffer> describe(VmId vm, MoveOptions options) override;
  Task<std::unique_ptr<OutgoingGuest>> start_outgoing(VmId vm, MoveOptions options, Pipes& pipes) override;
  Task<std::unique_ptr<IncomingGuest>> start_incoming(VmId vm, GuestOffer offer, Pipes& pipes) override;
  Task<void> resume(VmId vm) override;
  Task<void> discard(VmId vm) override;
  Duration switchover_typical() const override { return switchover; }
  bool carries() const override { return can_carry; }
  // Guests that come in are complete from now on.
  void load();

  struct Out {
    std::shared_ptr<Leaving> guest;
    Movement movement;
    Pipes* pipes;
    bool compress;
    unsigned throttle_max;
  };
  std::vector<Out> out;
  OutgoingStatus at_first{.rounds = 1, .remaining = MiB(1)};
  Bytes memory = MiB(32);
  Duration switchover = 20ms;
  std::string encoding_obstacle;
  bool can_carry = true, can_compress = false, is_starting = false;
  std::map<VmId, GuestState> states;

 private:
  class Going;
  class Coming;
  Task<void> drain_all(Pipes& pipes);
  Ends& ends_;
  Ends::Side side_;
  platform::Event loaded_;
  bool complete_ = false;
};

// A cluster that agrees to everything.
struct Agreeing final : Arbiter {
  Task<Epoch> highest(std::string) override { co_return Epoch(0); }
  Task<void> intend(Move) override { co_return; }
  Task<Verdict> settle(Move, bool, Verdict wanted) override { co_return wanted; }
  Task<void> take_back(Move move) override { return intend(std::move(move)); }
  Task<void> forget(Move move) override { return intend(std::move(move)); }
  Task<void> claim(Move move) override { return intend(std::move(move)); }
  bool is_dead(const NodeId& host) const override { return host == dead; }
  bool can_decide() const override { return majority; }
  NodeId dead;
  bool majority = true;
};

inline const VmId vm("guest");
inline const NodeId node_b("b");

class Moves : public Ends {
 public:
  // With few `streams` a slow line is full soon, and steadily.
  explicit Moves(const sim::WireOptions& wire = slow_line, AgentConfig config = {}, unsigned streams = 2,
                 unsigned cores = 2);

  void ask();
  // Asks, and waits until the guest is on its way.
  Leaving& begin();
  Leaving& guest() { return *from.out.back().guest; }
  amst::Session& session() { return *source->on_line.at(vm); }
  // Of the last migration's hypervisor, through a pipe of its own.
  void pours(Bytes size, PipeTraits traits = {}, Fill fill = Fill::zeros);
  // As if it had been measured.
  void know_path(BitRate rate, Duration rtt, bool at_least = false);
  void stop_guest();
  const Report& end(Duration limit = 10s);
  const Report& call_off();
  // The notes that were recorded.
  std::vector<std::string> notes() const;

  PuppetHost from{*this, a}, to{*this, b};
  std::shared_ptr<Agent::State> source;
  std::optional<Agent> destination;
  Request request{vm, address_of_b(), {}, Movement::carried};
  std::vector<Progress> told;
  std::optional<Report> report;
};

}  // namespace dwcp::migration::flow_test
