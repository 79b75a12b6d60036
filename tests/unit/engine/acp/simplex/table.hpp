// Voters at one table: what one says, the others hear at once, and disks take no time. For tests that look at one of
// them closely.
#pragma once

#include <functional>
#include <memory>

#include "engine/acp/simplex/core.hpp"

namespace dwcp::acp::simplex::test {

class Table {
 public:
  using MakeKeys = std::function<std::unique_ptr<Keys>(Voter)>;

  using Differ = std::function<void(Config&)>;  // what is special about some of them

  Table(const Config& config, const MakeKeys& keys, Differ differ = {}) : config_(config), differ_(std::move(differ)) {
    for (Voter voter(1); voter.value <= config.voters; ++voter) {
      keys_.push_back(keys(voter));
      stored_.emplace_back();
      decided_.emplace_back();
      begin(voter, {});
    }
  }

  Core& operator[](std::uint64_t voter) { return *cores_[voter - 1]; }
  const Keys& keys(std::uint64_t voter) const { return *keys_[voter - 1]; }
  const std::vector<Decided>& decided(std::uint64_t voter) const { return decided_[voter - 1]; }
  const Stored& stored(std::uint64_t voter) const { return stored_[voter - 1]; }

  // It begins anew with what its disk has.
  void restart(std::uint64_t voter) {
    decided_[voter - 1].clear();
    begin(Voter(voter), stored_[voter - 1]);
  }

  // Until nobody has anything to say. Those that `away` names neither speak nor hear.
  void talk(std::uint64_t away = 0) {
    for (bool again = true; again;) {
      again = false;
      std::vector<Message> said;
      for (std::uint64_t voter = 1; voter <= cores_.size(); ++voter) {
        if (voter == away) continue;
        while ((*this)[voter].has_output()) {
          take(voter, said);
          again = true;
        }
      }
      for (Message& message : said)
        if (message.to != Voter(away)) (*this)[message.to.value].receive(std::move(message));
    }
  }
  // Returns what the voters have to send, for a test that delivers it.
  std::vector<Message> outgoing() {
    std::vector<Message> said;
    for (std::uint64_t voter = 1; voter <= cores_.size(); ++voter)
      while ((*this)[voter].has_output()) take(voter, said);
    return said;
  }
  void tick(std::uint64_t away = 0) {
    for (std::uint64_t voter = 1; voter <= cores_.size(); ++voter)
      if (voter != away) (*this)[voter].tick();
    talk(away);
  }

 private:
  void begin(Voter voter, const Stored& stored) {
    Config config = config_;
    config.self = voter;
    if (differ_) differ_(config);
    cores_.resize(std::max<std::size_t>(cores_.size(), voter.value));
    cores_[voter.value - 1] = std::make_unique<Core>(config, *keys_[voter.value - 1], stored);
  }

  void take(std::uint64_t voter, std::vector<Message>& said) {
    Output output = (*this)[voter].take();
    for (Message& message : output.messages) said.push_back(std::move(message));
    for (Decided& block : output.apply) {
      if (block.checkpoint) (*this)[voter].checkpoint(block.height, Slice::copy_of(as_bytes("state")));
      decided_[voter - 1].push_back(std::move(block));
    }
    if (!output.write) return;
    output.write->make(stored_[voter - 1]);
    (*this)[voter].written(output.write->id);
  }

  Config config_;
  Differ differ_;
  std::vector<std::unique_ptr<Keys>> keys_;
  std::vector<std::unique_ptr<Core>> cores_;
  std::vector<Stored> stored_;
  std::vector<std::vector<Decided>> decided_;
};

}  // namespace dwcp::acp::simplex::test
