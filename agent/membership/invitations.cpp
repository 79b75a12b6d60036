#include "agent/membership/invitations.hpp"

#include <algorithm>
#include <sstream>

#include "engine/base/percent.hpp"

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
  InvitationTerms terms;
};

constexpr std::string_view with_terms = "2 ";

std::optional<Written> read(const System& system, const fs::path& file) {
  Written written;
  const auto text = system.read(file);
  std::istringstream in(text ? *text : "");
  const bool has_terms = text && text->starts_with(with_terms);
  if (has_terms) in.ignore(with_terms.size());
  std::string role, site;
  if (!(in >> written.until >> written.token) || (has_terms && !(in >> written.terms.count >> role)))
    return std::nullopt;
  in >> site;
  written.terms.edge = has_terms && role != "host";
  written.terms.site = percent_decoded(site).value_or("");
  return written;
}

void write_invitation(System& system, const fs::path& file, const Written& written) {
  const InvitationTerms& terms = written.terms;
  std::string text = std::to_string(written.until) + " " + written.token;
  if (terms.edge || terms.count > 1)
    text = std::string(with_terms) + text + " " + std::to_string(terms.count) + (terms.edge ? " edge " : " host ") +
           percent_encoded(terms.site);
  system.write(file, text + "\n", true);
}

void check_terms(const InvitationTerms& terms) {
  if (terms.count == 0 || terms.count > InvitationTerms::count_max)
    throw Error(Errc::bad_value, "an invitation for " + std::to_string(terms.count) + " hosts; expected 1 to " +
                                     std::to_string(InvitationTerms::count_max));
  if (terms.lifetime < std::chrono::seconds(1) || terms.lifetime > InvitationTerms::lifetime_max)
    throw Error(Errc::bad_value, "an invitation that is valid for " + to_string(terms.lifetime) + "; expected 1 s to " +
                                     std::to_string(InvitationTerms::lifetime_max.count()) + " days");
}

}  // namespace

security::Invitation Invitations::add(security::WallTime now) const { return add(now, {.lifetime = valid_for}); }

security::Invitation Invitations::add(security::WallTime now, const InvitationTerms& terms) const {
  check_terms(terms);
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
                    " invitations are open, which is the maximum; each ends when it expires, or when its file in " +
                    folder_.string() + " is removed");
  const security::Invitation made = security::make_invitation(system_->entropy());
  const auto until = std::chrono::ceil<std::chrono::seconds>(now + terms.lifetime).time_since_epoch().count();
  write_invitation(*system_, folder_ / made.id, {until, security::to_token(made), terms});
  return made;
}

std::optional<security::InvitedSecret> Invitations::find(std::string_view id, security::WallTime now) const {
  if (!is_id(id)) return std::nullopt;
  const auto written = read(*system_, folder_ / id);
  if (!written || written->until <= now.time_since_epoch().count()) return std::nullopt;
  const auto invitation = security::parse_token(written->token);
  return invitation ? std::optional(invitation->secret) : std::nullopt;
}

std::optional<InvitationTerms> Invitations::terms_of(std::string_view id, security::WallTime now) const {
  auto written = find(id, now) ? read(*system_, folder_ / id) : std::nullopt;
  if (!written) return std::nullopt;
  written->terms.lifetime = std::chrono::seconds(written->until) - now.time_since_epoch();
  return written->terms;
}

bool Invitations::use_up(std::string_view id) const {
  auto written = is_id(id) ? read(*system_, folder_ / id) : std::nullopt;
  if (!written) return false;
  if (written->terms.count <= 1) return system_->remove(folder_ / id);
  --written->terms.count;
  write_invitation(*system_, folder_ / id, *written);
  return true;
}

}  // namespace dwcp::agent
