// The agent of node a among puppets: its hypervisor, its cluster and its peer do what commands say (README.md).
#pragma once

#include "engine/platform/scope.hpp"
#include "sim/world.hpp"
#include "tests/simulation/migration/ownership/puppets.hpp"
#include "tests/simulation/migration/ownership/words.hpp"

namespace dwcp::migration::test {

class Theatre {
 public:
  Theatre();
  ~Theatre();
  // What happens upon a command, a line each. Throws Error(bad_value) for one that is none.
  std::string play(const std::string& line);
  // The guest's state, and what is not settled.
  std::string summary();

 private:
  struct Life;
  struct Line {
    Duration after;
    std::string text;
  };
  using Platform = platform::Platform;

  bool pull_strings(const Command& command);
  bool act_at_agent(const Command& command);
  bool act_as_peer(const Command& command);
  void in_process(std::function<void()> action);
  void tell(const std::string& text);
  void read_journal();
  void tell_status();

  Task<void> live(Platform& platform);
  Task<void> write_journal(Platform& platform, Entry entry);
  void start(const Command& command);
  Task<void> run();
  Task<void> migrate(Command command);

  Task<void> accept(Platform& platform);
  Task<void> dial(Platform& platform, std::string node);
  void hear(std::shared_ptr<amst::Session> session, const std::string& node);
  Task<void> listen(std::shared_ptr<amst::Session> session, std::string name);
  Task<void> send_chunk(std::shared_ptr<amst::Session> session, amst::Channel channel);

  Strings strings_;
  std::vector<Line> lines_;  // of the present command
  TimePoint began_{};        // when it was given
  std::size_t journal_read_ = 0;
  bool mute_ = false;
  std::string closed_, progress_;  // why the host takes no guests; what was told last
  std::string peer_node_ = "b";
  Life* life_ = nullptr;
  std::vector<std::weak_ptr<amst::Session>> sessions_;  // of the peer, which has them while they last
  sim::World world_;
  sim::Machine &a_, &b_;
  sim::Link& link_;
  sim::Program &agent_, &peer_;
};

}  // namespace dwcp::migration::test
