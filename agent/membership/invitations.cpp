#include "agent/membership/invitations.hpp"

#include <algorithm>
#include <sstream>

namespace dwcp::agent {
namespace {

namespace fs = std::filesystem;

// What a stranger sends becomes the name of a file.
bool is_id(std::string_view text) {
  return text.size() == 16 &&
         std::ranges::all_of(text, [](char c) { return (c >= 'a' && c <= 'z') || (c >= '2' && c <= '7'); });
}

struct Written {
  std::int64_t until = 0;  // in seconds since 1970
  std::string token;
};

std::optional<Written> read(const System& system, const fs::path& file) {
  Written written;
  const auto text = system.read(file);
  std::istringstream in(text ? *text : "");
  if (!(in >> written.until >> written.token)) return std::nullopt;
  return written;
}

}  // namespace

security::Invitation Invitations::add(security::WallTime now) const {
  system_->make_private_directory(folder_);
  std::size_t open = 0;
  for (const fs::path& file : system_->list(folder_)) {
    const auto written = read(*system_, file);
    if (written && written->until > now.time_since_epoch().count())
      ++open;
    else
      system_->remove(file);
  }
  if (open >= open_max)
    throw Error(Errc::out_of_budget,
                std::to_string(open) +
                    " invitations are open, which is the maximum; each expires after an hour, or when its file in " +
                    folder_.string() + " is removed");
  const security::Invitation made = security::make_invitation(system_->entropy());
  const auto until = (now + valid_for).time_since_epoch().count();
  system_->write(folder_ / made.id, std::to_string(until) + " " + security::to_token(made) + "\n", true);
  return made;
}

std::optional<security::InvitedSecret> Invitations::find(std::string_view id, security::WallTime now) const {
  if (!is_id(id)) return std::nullopt;
  const auto written = read(*system_, folder_ / id);
  if (!written || written->until <= now.time_since_epoch().count()) return std::nullopt;
  const auto invitation = security::parse_token(written->token);
  return invitation ? std::optional(invitation->secret) : std::nullopt;
}

bool Invitations::use_up(std::string_view id) const { return is_id(id) && system_->remove(folder_ / id); }

}  // namespace dwcp::agent
