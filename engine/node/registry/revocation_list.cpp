#include "engine/node/registry/revocation_list.hpp"

#include <charconv>

#include "engine/node/registry/registry.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/state_file.hpp"

namespace dwcp::node {
namespace {

constexpr const char* revoked_file = "revoked";
constexpr std::uint8_t revoked_version = 1;
constexpr std::string_view serial_prefix = "revoked/serial/", name_prefix = "revoked/name/";

std::map<std::string, std::string> as_settings(const security::Revocations& revocations) {
  std::map<std::string, std::string> settings;
  for (const std::string& serial : revocations.serials) settings[std::string(serial_prefix) + serial] = "1";
  for (const auto& [name, until] : revocations.names)
    settings[std::string(name_prefix) + name] = std::to_string(until.time_since_epoch().count());
  return settings;
}

void add_setting(security::Revocations& revocations, std::string_view key, std::string_view value) {
  if (key.starts_with(serial_prefix)) revocations.serials.emplace(key.substr(serial_prefix.size()));
  if (!key.starts_with(name_prefix)) return;
  std::int64_t seconds = 0;
  std::from_chars(value.data(), value.data() + value.size(), seconds);
  revocations.names[std::string(key.substr(name_prefix.size()))] = platform::WallTime(std::chrono::seconds(seconds));
}

}  // namespace

Task<void> RevocationList::load() {
  try {
    const auto bytes = co_await platform::read_state_file(platform_.storage(), revoked_file, revoked_version);
    if (!bytes) co_return;
    for (FieldReader reader(*bytes); reader.ok() && !reader.at_end();) {
      const std::string_view key = reader.get_text();
      add_setting(stored_, key, reader.get_text());
    }
    store_.revoke(stored_);
  } catch (const Error& error) {
    platform_.record("security.revocations_not_loaded", {{"reason", error.detail()}});
  }
}

security::Revocations RevocationList::in_registry() const {
  security::Revocations found;
  for (const std::string& key : registry_.known().settings_from("revoked/"))
    add_setting(found, key, registry_.text(key));
  return found;
}

Task<void> RevocationList::publish(security::Revocations wanted) {
  wanted.merge(in_registry());
  const auto settings = as_settings(wanted);
  for (const auto& [key, value] : settings)
    if (registry_.text(key) != value) co_await registry_.put(key, value);
}

// Among several trust domains any host could write the settings, so only the stored list applies there.
Task<void> RevocationList::run() {
  while (!registry_.is_byzantine()) {
    co_await platform::sleep_for(platform_, std::chrono::seconds(1));
    store_.revoke(in_registry());
    const security::Revocations now = all();
    try {
      if (now != stored_) {
        FieldWriter writer;
        for (const auto& [key, value] : as_settings(now)) writer.put_text(key).put_text(value);
        co_await platform::write_state_file(platform_.storage(), revoked_file, revoked_version, writer.take());
        stored_ = now;
        platform_.record("security.revoked", {{"entries", now.size()}});
      }
      if (now != in_registry() && registry_.arbiter().can_decide()) co_await publish(now);
    } catch (const Error& error) {
      platform_.record("security.revocations_not_stored", {{"reason", error.detail()}});
    }
  }
}

Task<void> RevocationList::revoke(security::Revocations more) {
  if (registry_.is_byzantine())
    throw Error(ErrorKind::not_supported,
                "no single trust domain may revoke certificates; replace the CA on all hosts instead");
  if (const security::CertificateId own = store_.current()->id(); more.covers(own))
    throw Error(Errc::bad_value, "this would revoke the certificate of '" + own.name + "' itself; ask another host");
  more.merge(all());
  if (more.size() > entries_max)
    throw Error(Errc::out_of_budget, "the list is limited to " + std::to_string(entries_max) +
                                         " revocations; 'dwcp pki rotate' invalidates certificates without it");
  co_await publish(more);
  store_.revoke(more);
}

}  // namespace dwcp::node
