#include "agent/credentials/certificate_manager.hpp"

#include <algorithm>

#include "agent/credentials/ca_rotation.hpp"
#include "agent/native/written_files.hpp"
#include "engine/api/messages/security.hpp"
#include "engine/edge/network.hpp"
#include "engine/edge/uplink.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::agent {
namespace {

using Stage = CaRotation::Stage;

constexpr Duration check_interval = std::chrono::seconds(5);
constexpr double renewal_share = 1.0 / 3, expiry_warning_share = 0.2;  // of the lifetime, left

}  // namespace

CertificateManager::CertificateManager(node::Node& node, api::Server& api, const Settings& settings, System& system)
    : node_(node),
      api_(api),
      system_(system),
      store_(*settings.node.agent.credentials),
      files_(*settings.credential_files),
      renews_(settings.renew_certificate),
      ca_(settings, system) {}

void CertificateManager::reload() { renew(node_.platform(), files_, store_, *seen_, system_); }

void CertificateManager::start(platform::Scope& scope) {
  scope.spawn(watch_credentials(node_.platform(), files_, node_.config().agent.credentials, system_, seen_));
  if (renews_) scope.spawn(keep_current());
}

Task<void> CertificateManager::keep_current() {
  platform::Platform& platform = node_.platform();
  for (auto checked = store_.current();;) {
    co_await platform::sleep_for(platform, check_interval);
    if (std::exchange(checked, store_.current()) != store_.current()) {
      error_.clear();
      next_attempt_ = {};
    }
    try {
      co_await renew_if_due();
      co_await follow_rotation();
    } catch (const Error& error) {
      error_ = error.detail();
      platform.record("security.not_renewed", {{"reason", error_}});
    }
  }
}

// `init` and `join` up to cc020838 issued certificates without a role and addresses; these are replaced early.
Task<void> CertificateManager::renew_if_due() {
  constexpr int attempts = 20;  // in the remaining time, at least
  platform::Platform& platform = node_.platform();
  const auto current = store_.current();
  const bool is_due = current->lifetime_left(platform.wall_time()) < renewal_share;
  const bool lacks_role = security::role_of(*current) == security::Role::unsaid && node_.has_registry();
  if (platform.now() < next_attempt_ || (!is_due && !lacks_role)) co_return;
  const Duration left = current->valid_until() - platform.wall_time();
  next_attempt_ =
      platform.now() + std::min({left / attempts, platform.now().time_since_epoch(), Duration(std::chrono::hours(1))});
  co_await renew_from(read(files_.authorities));
}

std::vector<std::string> CertificateManager::wanted_addresses() const {
  std::vector<std::string> addresses = security::describe(read(files_.certificate)).value().addresses;
  for (const platform::Endpoint& at : node_.config().agent.listen)
    if (const std::string text = at.address.to_string();
        !at.address.is_unspecified() && !text.contains('%') && !std::ranges::contains(addresses, text))
      addresses.push_back(text);
  return addresses;
}

Task<void> CertificateManager::renew_at_core(std::string issuers) {
  edge::Uplink& uplink = *edge::uplink_of(node_.platform());
  const std::vector<std::string> hosts = uplink.site().core_hosts(false);
  for (const std::string& host : hosts) {
    std::string certificate;
    try {
      certificate = co_await uplink.renew_at(host);
    } catch (const Error&) {
      continue;  // most hosts have no CA key
    }
    if (security::is_issued_by(certificate, issuers)) co_return install(files_.certificate, certificate);
  }
  throw Error(Errc::unreachable, "no reachable core host has the key of the CA");
}

Task<void> CertificateManager::renew_from(std::string issuers) {
  if (edge::uplink_of(node_.platform()) != nullptr) co_return co_await renew_at_core(std::move(issuers));
  const node::ClusterStatePtr cluster = co_await api_.cluster().whole();
  const auto is_alive = [](const node::ClusterHost& host) { return host.presence == node::Presence::alive; };
  const auto current = store_.current();
  const std::string old = read(files_.certificate);
  // Agents of 2d530bf reject roles. They have no API, so they never appear alive.
  const bool with_role =
      security::role_of(*current) == security::Role::host || std::ranges::all_of(*cluster->hosts, is_alive);
  const bool is_due = current->lifetime_left(system_.wall_time()) < renewal_share;
  const bool keeps_ca = security::is_issued_by(old, issuers);
  if (!is_due && !with_role && keeps_ca) co_return;
  const auto request = api::v1::renew_certificate().with({wanted_addresses(), with_role});
  for (const node::ClusterHost& host : *cluster->hosts) {
    std::string certificate;
    try {
      if (host.name == api_.cluster().name()) {
        certificate = reissue(old, with_role ? security::Role::host : security::Role::unsaid, wanted_addresses());
      } else if (is_alive(host) && !node::is_edge(host)) {
        const std::string response = co_await api_.ask_peer(host.name, request.method, request.target, request.body);
        certificate = fields::decode_response<api::v1::Renewal>(response).certificate;
      }
    } catch (const Error&) {
      continue;  // most hosts have no CA key
    }
    if (!security::is_issued_by(certificate, issuers)) continue;
    if (is_due && keeps_ca && security::describe(certificate).value().valid_until <= current->valid_until())
      throw Error(ErrorKind::precondition, "the CA expires too soon; replace it with 'dwcp pki rotate'");
    co_return install(files_.certificate, certificate);
  }
  throw Error(Errc::unreachable, "no reachable host has the key of the CA");
}

// Never replaces working files by ones that the agent could not start with.
void CertificateManager::install(const std::filesystem::path& file, const std::string& text) {
  security::Pem pem{read(files_.certificate), read(files_.key), read(files_.authorities)};
  (file == files_.certificate ? pem.certificate : pem.authorities) = text;
  if (files_.certificate == files_.key || files_.certificate == files_.authorities)
    throw Error(Errc::bad_configuration,
                files_.certificate.string() + " holds more than the certificate; use separate files");
  if (security::Credentials::load(pem, system_.wall_time()).value()->name() != store_.current()->name())
    throw Error(Errc::untrusted, "the renewed certificate has another name");
  system_.write(file, text, false);
  *seen_ = {};
  reload();
}

Task<void> CertificateManager::follow_rotation() {
  CaRotation rotation(node_);
  const std::string ca = rotation.ca();
  if (ca.empty()) co_return;
  const Stage reported = rotation.stage_of(api_.cluster().name());
  if (reported == Stage::retired) co_return;  // the files are the operator's again
  const auto is_reissued = [&] { return security::is_issued_by(read(files_.certificate), ca); };
  if (rotation.is_retiring()) {
    if (is_reissued() && read(files_.authorities) != ca) install(files_.authorities, ca);
    co_return co_await rotation.report(Stage::retired);
  }
  // An outdated announcement must not bring a retired CA back.
  if (node_.has_registry()) co_await node_.registry().refresh();
  if (CaRotation(node_).ca() != ca) co_return;
  if (!security::is_issued_by(ca, read(files_.authorities)))
    install(files_.authorities, read(files_.authorities) + "\n" + ca);
  if (rotation.hosts_before(Stage::trusted).empty() && !is_reissued()) {
    ca_.promote(ca);
    co_await renew_from(ca);
  }
  const Stage stage = is_reissued() ? Stage::reissued : Stage::trusted;
  if (stage != reported) co_await rotation.report(stage);
}

std::string CertificateManager::reissue(const std::string& certificate, security::Role role,
                                        const std::vector<std::string>& addresses) {
  const CaRotation rotation(node_);
  if (!rotation.ca().empty() && rotation.hosts_before(Stage::trusted).empty()) ca_.promote(rotation.ca());
  const security::Issued ca = ca_.load().value();
  const bool is_rotating = rotation.ca() == ca.certificate && !rotation.is_retiring();
  if (!is_rotating && !security::is_issued_by(certificate, ca.certificate))
    throw Error(ErrorKind::not_permitted, "another CA has issued this certificate; renew it there");
  const security::CertificateFacts facts = security::describe(certificate).value();
  if (facts.valid_until < system_.wall_time() && facts.serial != store_.current()->id().serial)
    throw Error(ErrorKind::precondition, "the certificate has expired; 'dwcp pki issue' makes a new one");
  return security::Authority::load(ca)
      .value()
      .renew(certificate, system_.certificate_validity(host_days), system_.entropy(), role, addresses)
      .value();
}

api::Admit CertificateManager::guard(api::Admit admit) {
  return [this, admit = std::move(admit)](const api::Newcomer& newcomer) {
    ca_.load().value();
    return api::Admitted{admit(newcomer).certificate, read(files_.authorities)};
  };
}

Task<void> CertificateManager::start_rotation() {
  if (node_.registry().is_byzantine() || !renews_)
    throw Error(
        ErrorKind::not_supported,
        "with registry.domains or 'security.renew: false', replace the certificate files on each host yourself");
  co_await node_.registry().refresh();
  CaRotation rotation(node_);
  co_await rotation.announce(ca_.create_next(), false);
}

Task<void> CertificateManager::finish_rotation() {
  co_await node_.registry().refresh();
  CaRotation rotation(node_);
  if (rotation.ca().empty())
    throw Error(ErrorKind::precondition, "no rotation has begun; 'dwcp pki rotate' begins one");
  if (const std::vector<std::string> late = rotation.hosts_before(Stage::reissued); !late.empty())
    throw Error(ErrorKind::precondition,
                "host '" + late.front() +
                    "' has no certificate of the new CA yet; 'dwcp doctor' shows what the rotation waits for");
  co_await rotation.announce(rotation.ca(), true);
}

api::RotationStatus CertificateManager::rotation() { return CaRotation(node_).status(); }

node::Findings CertificateManager::findings() {
  node::Findings found;
  const auto warn = [&](std::string message, std::string remedy) {
    found.push_back({node::Finding::Check::certificate, node::Finding::Severity::warning, std::move(message),
                     std::move(remedy), api_.cluster().name()});
  };
  if (!error_.empty())
    warn("the certificate was not renewed: " + error_,
         "remove the cause, or set 'security.renew: false' and renew it yourself");
  const auto ca = ca_.load();
  if (!ca) return found;
  const security::CertificateFacts facts = security::describe(ca->certificate).value();
  if (facts.valid_until - system_.wall_time() < (facts.valid_until - facts.valid_from) * expiry_warning_share)
    warn("the CA expires in " + to_string(Duration(facts.valid_until - system_.wall_time())), "run 'dwcp pki rotate'");
  const api::RotationStatus status = rotation();
  if (status.phase == "reissued")
    warn("the previous CA is still trusted", "reissue the users' certificates, then run 'dwcp pki rotate --finish'");
  else if (!status.waiting_for.empty())
    warn("the CA rotation waits for " + status.waiting_for.front(), "start or upgrade its agent, or remove the host");
  return found;
}

}  // namespace dwcp::agent
