#include "cli/try/layout.hpp"

#include <boost/asio/ip/udp.hpp>
#include <nlohmann/json.hpp>

#include "agent/membership/enrollment.hpp"
#include "agent/native/written_files.hpp"

namespace dwcp::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t hosts_each_rack = 2;

CredentialFiles issue_admin(const fs::path& ca_directory, const fs::path& into) {
  const security::Issued ca{read_text(ca_directory / "ca.pem").value(), read_text(ca_directory / "ca.key").value()};
  const auto issued =
      security::Authority::load(ca).value().issue(security::PeerName(TryLayout::cluster, NodeId("admin")),
                                                  validity_of(host_days), system_entropy(), security::Role::admin);
  make_folder(into);
  CredentialFiles files = files_in(into);
  write_file(files.certificate, issued.certificate, true);
  write_file(files.key, issued.key, true);
  write_file(files.authorities, ca.certificate, true);
  return files;
}

NewHost enrollment_of(const TryHostLayout& host) {
  return {host.name, to_string(host.endpoint), {host.folder}, host.folder / "state", {"localhost"}};
}

// Added to the configuration that init or join wrote.
std::string additional_keys(const TryHostLayout& host, std::size_t number) {
  return "node: " + host.name + "\ncluster: " + TryLayout::cluster +
         "\n# Small caches, because all hosts share one machine.\n"
         "encoding: {memory: 64MiB, delta_cache: 128MiB, match_window: 32MiB, kept_windows: 32MiB}\n"
         "place: {" +
         (host.site.empty() ? "rack: r" + std::to_string(number / hosts_each_rack + 1) : "site: " + host.site) +
         "}\ncontrol:\n  socket: " + nlohmann::json((host.folder / "control.sock").string()).dump() + "\n";
}

}  // namespace

HeldPort::HeldPort(asio::io_context& context) : holder_(context) {
  constexpr int attempts_max = 100;
  ErrorCode taken;
  for (int attempt = 0; attempt < attempts_max; ++attempt) {
    holder_ = asio::ip::tcp::acceptor(context, asio::ip::tcp::v4());
    holder_.set_option(asio::ip::tcp::acceptor::reuse_address(true));
    holder_.bind({asio::ip::address_v4::loopback(), 0});
    asio::ip::udp::socket datagrams(context, asio::ip::udp::v4());
    datagrams.bind({asio::ip::address_v4::loopback(), holder_.local_endpoint().port()}, taken);
    if (!taken) return;
  }
  throw Error(Errc::out_of_budget, "no port of 127.0.0.1 is free: " + taken.message());
}

platform::Endpoint HeldPort::endpoint() const {
  const auto at = holder_.local_endpoint();
  return {at.address(), at.port()};
}

std::vector<std::string> try_host_names(unsigned hosts) {
  std::vector<std::string> names;
  constexpr unsigned letters = 26;
  const auto letter = [](unsigned index) { return std::string(1, static_cast<char>('a' + index)); };
  for (unsigned i = 0; i < hosts; ++i)
    names.push_back("host-" + (i < letters ? "" : letter(i / letters - 1)) + letter(i % letters));
  return names;
}

TryLayout lay_out(const fs::path& folder, const std::vector<HeldPort>& ports, unsigned sites,
                  const std::vector<std::string>& hooks) {
  nlohmann::json programs;
  for (const std::string& hook : hooks) programs[hook] = "/bin/true";
  TryLayout made;
  for (const std::string& name : try_host_names(static_cast<unsigned>(ports.size())))
    made.hosts.push_back({.name = name,
                          .folder = folder / name,
                          .endpoint = ports[made.hosts.size()].endpoint(),
                          .settings = {},
                          .peers_awaited = ports.size() - 1});
  const NewHost first = enrollment_of(made.hosts.front());
  init_cluster(TryLayout::cluster, first);
  made.admin = issue_admin(first.folder.authority(), folder / "admin");
  for (std::size_t i = 0; i < made.hosts.size(); ++i) {
    TryHostLayout& host = made.hosts[i];
    if (sites > 0) host.site = "site-" + std::to_string(i * sites / made.hosts.size() + 1);
    if (i > 0) join_offline(TryLayout::cluster, enrollment_of(host), native_system(), first, native_system());
    const fs::path file = host.folder / "agent.yaml";
    write_file(
        file,
        read_text(file).value() + additional_keys(host, i) + (hooks.empty() ? "" : "hooks: " + programs.dump() + "\n"),
        true);
    host.settings = load_settings(file, {}).value();
    fs::create_directories(host.settings.state);
  }
  return made;
}

}  // namespace dwcp::cli
