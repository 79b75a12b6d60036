// Invitations as files of the agent's state folder, one each: whoever may write there may let hosts in, also while no
// agent runs. Each works once, and for an hour.
#pragma once

#include <chrono>
#include <filesystem>

#include "agent/system.hpp"
#include "engine/security/invitation.hpp"

namespace dwcp::agent {

class Invitations {
 public:
  static constexpr std::chrono::minutes valid_for{60};
  static constexpr std::size_t open_max = 100;

  explicit Invitations(const std::filesystem::path& state, System& system = native_system())
      : folder_(state / "invitations"), system_(&system) {}

  // Throws Error: storage_failed, out_of_budget.
  security::Invitation add(security::WallTime now) const;
  // None: it never was, is used up, or too old.
  std::optional<security::InvitedSecret> find(std::string_view id, security::WallTime now) const;
  // False: somebody was sooner.
  bool use_up(std::string_view id) const;

 private:
  std::filesystem::path folder_;
  System* system_;
};

}  // namespace dwcp::agent
