// What migrations ask of a cluster that decides, put to its registry.
#pragma once

#include <functional>
#include <memory>

#include "engine/acp/core/decisions.hpp"
#include "engine/migration/arbiter.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::node {

class RegistryArbiter final : public migration::Arbiter {
 public:
  using CanDecide = std::function<bool(const std::string& guest)>;
  using IsMember = std::function<bool(const NodeId& host)>;
  // `can_decide`: whether a majority is there, as far as is known. `about`: likewise, where it depends on the guest.
  RegistryArbiter(platform::Platform& platform, std::shared_ptr<acp::Decisions> decisions, NodeId self,
                  std::function<bool()> can_decide, CanDecide about = {}, IsMember member = {});

  Task<Epoch> highest(std::string guest) override;
  Task<void> intend(migration::Move move) override;
  Task<migration::Verdict> settle(migration::Move move, bool source, migration::Verdict wanted) override;
  Task<std::optional<migration::Verdict>> settled(migration::Move move, bool source) override;
  Task<void> take_back(migration::Move move) override;
  Task<void> forget(migration::Move move) override;
  Task<void> claim(migration::Move move) override;
  bool is_dead(const NodeId& host) const override;
  bool can_decide() const override { return can_decide_(); }
  bool can_decide_about(const std::string& guest) const override { return about_ ? about_(guest) : can_decide_(); }
  bool is_member(const NodeId& host) const override { return member_ && member_(host); }

  // Decides one order of this host's. Throws Error with what a refusal means.
  Task<acp::Answer> order(acp::Order order);

 private:
  const std::shared_ptr<acp::Decisions> decisions_;
  acp::Caller caller_;
  const std::function<bool()> can_decide_;
  const CanDecide about_;
  const IsMember member_;
};

}  // namespace dwcp::node
