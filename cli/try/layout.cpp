#include "cli/try/layout.hpp"

#include <boost/asio/ip/udp.hpp>
#include <fstream>
#include <nlohmann/json.hpp>

#include "engine/node/assembly/registry.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "engine/security/authority.hpp"
#include "engine/security/role.hpp"

namespace dwcp::cli {
namespace {

namespace fs = std::filesystem;

constexpr auto certificates_last = std::chrono::days(365);
constexpr std::ptrdiff_t hosts_each_rack = 2;

// Nobody else may look into the folder that they are in, but an agent takes no key that everybody may read.
void write_private(const fs::path& file, const std::string& text) {
  std::ofstream out(file, std::ios::binary);
  std::error_code error;
  fs::permissions(file, fs::perms::owner_read | fs::perms::owner_write, error);
  out << text;
  out.close();
  if (!out || error) throw Error(Errc::storage_failed, file.string() + " cannot be written");
}

class Issuer {
 public:
  Issuer() : own_(security::Authority::create(TryLayout::cluster, validity_, entropy)) {}

  CredentialFiles issue(const std::string& name, security::Role role, const fs::path& into) const {
    // For curl and other clients of the API, which ask for the address that they were given.
    std::vector<std::string> addresses;
    if (role == security::Role::host) addresses = {"127.0.0.1", "localhost"};
    const auto issued =
        authority_.issue(security::PeerName(TryLayout::cluster, NodeId(name)), validity_, entropy, role, addresses);
    fs::create_directories(into);
    CredentialFiles files = files_in(into);
    write_private(files.certificate, issued.certificate);
    write_private(files.key, issued.key);
    write_private(files.authorities, own_.certificate);
    return files;
  }

 private:
  static void entropy(MutableByteSpan into) { platform::native::fill_with_entropy(into); }

  const security::Validity validity_{today() - std::chrono::hours(1), today() + certificates_last};
  const security::Issued own_;
  const security::Authority authority_ = security::Authority::load(own_).value();
};

// JSON's strings are YAML's.
std::string quoted(const std::string& text) { return nlohmann::json(text).dump(); }

std::string configuration(const TryHostLayout& host, const std::vector<TryHostLayout>& all,
                          const CredentialFiles& files) {
  std::string text =
      "# " + host.name + " of a cluster that 'dwcp try' made; docs/reference/agent.md tells of each key\n";
  text += "node: " + host.name + "\ncluster: " + TryLayout::cluster + "\n";
  text += "listen: [" + quoted(to_string(host.endpoint)) + "]\npeers:\n";
  for (const TryHostLayout& peer : all)
    if (peer.name != host.name) text += "  " + peer.name + ": [" + quoted(to_string(peer.endpoint)) + "]\n";
  text += "security:\n  certificate: " + quoted(files.certificate) + "\n  key: " + quoted(files.key) +
          "\n  authorities: " + quoted(files.authorities) + "\n";
  text +=
      "encoding: {memory: 64MiB, delta_cache: 128MiB, match_window: 32MiB, kept_windows: 32MiB}  # all hosts share "
      "one\n";
  text += "registry:\n  kind: hosts\n";
  const auto number = &host - all.data();
  text += "place: {rack: r" + std::to_string(number / hosts_each_rack + 1) + "}\n";
  text += "control:\n  socket: " + quoted(host.folder / "control.sock") + "\n";
  return text + "state: " + quoted(host.folder / "state") + "\n";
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
  for (unsigned i = 0; i < hosts; ++i) names.push_back(std::string("host-") + static_cast<char>('a' + i));
  return names;
}

TryLayout lay_out(const fs::path& folder, const std::vector<HeldPort>& ports) {
  TryLayout made;
  const Issuer issuer;
  made.admin = issuer.issue("admin", security::Role::admin, folder / "admin");
  for (const std::string& name : try_host_names(static_cast<unsigned>(ports.size())))
    made.hosts.push_back(
        {.name = name, .folder = folder / name, .endpoint = ports[made.hosts.size()].endpoint(), .settings = {}});
  for (TryHostLayout& host : made.hosts) {
    const CredentialFiles files = issuer.issue(host.name, security::Role::host, host.folder / "pki");
    const fs::path file = host.folder / "agent.yaml";
    write_private(file, configuration(host, made.hosts, files));
    host.settings = load_settings(file, {}).value();
    fs::create_directories(host.settings.state);
  }
  write_private(made.hosts.front().settings.state / node::Registry::begin_mark, "");
  return made;
}

}  // namespace dwcp::cli
