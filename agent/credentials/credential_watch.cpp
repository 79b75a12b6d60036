#include "agent/credentials/credential_watch.hpp"

#include "agent/credentials/credential_loader.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::agent {
namespace {

constexpr Duration watch_every = std::chrono::seconds(10);
constexpr Duration warn_every = std::chrono::hours(24);
constexpr double warning_share = 0.2;  // of the lifetime, left

FileTimes times_of(const CredentialFiles& files, const System& system) {
  FileTimes found;
  std::size_t i = 0;
  for (const auto* file : {&files.certificate, &files.key, &files.authorities}) {
    const auto status = system.status(*file);
    found.times[i++] = status ? status->modified : std::filesystem::file_time_type::min();
  }
  return found;
}

}  // namespace

bool renew(platform::Platform& platform, const CredentialFiles& files, security::CredentialStore& store,
           FileTimes& seen, const System& system) {
  const FileTimes now = times_of(files, system);
  if (now == std::exchange(seen, now)) return false;
  auto fresh = load(files, platform.wall_time(), system);
  Failure wrong = fresh ? Failure() : fresh.error();
  if (fresh && (*fresh)->name() != store.current()->name())
    wrong = Failure(Errc::bad_configuration, "the certificate belongs to " + security::to_uri((*fresh)->name()) +
                                                 ", but this node is " + security::to_uri(store.current()->name()));
  if (wrong.code) {
    platform.record("security.not_renewed", {{"reason", wrong.message()}});
    return false;
  }
  store.replace(std::move(*fresh));
  platform.record(
      "security.renewed",
      {{"days_left",
        std::chrono::floor<std::chrono::days>(store.current()->valid_until() - platform.wall_time()).count()}});
  return true;
}

Task<void> watch_credentials(platform::Platform& platform, CredentialFiles files,
                             std::shared_ptr<security::CredentialStore> store, const System& system,
                             std::shared_ptr<FileTimes> seen) {
  *seen = times_of(files, system);
  std::optional<TimePoint> warned;
  if (const auto now = store->current(); security::role_of(*now) == security::Role::unsaid)
    platform.record("security.no_role", {{"advice", words_without_role(now->name(), "host")}});
  for (;;) {
    const auto left = store->current()->valid_until() - platform.wall_time();
    if (store->current()->lifetime_left(platform.wall_time()) < warning_share &&
        (!warned || platform.now() - *warned > warn_every)) {
      warned = platform.now();
      platform.record("security.expires", {{"hours_left", std::chrono::floor<std::chrono::hours>(left).count()}});
    }
    co_await platform::sleep_for(platform, watch_every);
    renew(platform, files, *store, *seen, system);
  }
}

}  // namespace dwcp::agent
