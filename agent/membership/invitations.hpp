// Invitations as files of the agent's state folder, one each: whoever may write there may let hosts in, also while no
// agent runs. By default each works once, and for an hour.
//
//   version 1  UNTIL TOKEN                  one core host
//   version 2  2 UNTIL TOKEN COUNT ROLE [SITE]   older agents read the 2 as a time, so they admit nobody with it
#pragma once

#include <chrono>
#include <filesystem>

#include "agent/system.hpp"
#include "engine/security/invitation.hpp"

namespace dwcp::agent {

struct InvitationTerms {
  static constexpr unsigned count_max = 4096;
  static constexpr std::chrono::days lifetime_max{90};

  unsigned count = 1;
  Duration lifetime = std::chrono::hours(1);
  bool edge = false;
  std::string site = {};  // of edge hosts; empty: each is its own site
};

class Invitations {
 public:
  static constexpr std::chrono::minutes valid_for{60};
  static constexpr std::size_t open_max = 100;

  explicit Invitations(const std::filesystem::path& state, System& system = native_system())
      : folder_(state / "invitations"), system_(&system) {}

  // Throws Error: storage_failed, out_of_budget.
  security::Invitation add(security::WallTime now) const;
  // Also throws Error(bad_value).
  security::Invitation add(security::WallTime now, const InvitationTerms& terms) const;
  // With the remaining count and lifetime; empty as for find().
  std::optional<InvitationTerms> terms_of(std::string_view id, security::WallTime now) const;
  // None: it never was, is used up, or too old.
  std::optional<security::InvitedSecret> find(std::string_view id, security::WallTime now) const;
  // False: somebody was sooner.
  bool use_up(std::string_view id) const;

 private:
  std::filesystem::path folder_;
  System* system_;
};

}  // namespace dwcp::agent
