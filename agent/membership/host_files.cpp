#include "agent/membership/host_files.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <array>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "engine/base/printable.hpp"
#include "engine/platform/endpoint.hpp"

namespace dwcp::agent {
namespace {

constexpr std::uint16_t usual_port = 4700;

// YAML takes JSON's strings as they are, whatever is in them.
std::string quoted(const std::string& text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// Agents are started anywhere.
std::string place(const std::filesystem::path& path) { return quoted(std::filesystem::absolute(path).string()); }

// By which this host reaches the world (proc(5), "net/route"); empty: none.
std::string interface_of_default_route() {
  std::ifstream routes("/proc/net/route");
  std::string line, interface, destination;
  while (std::getline(routes, line))
    if (std::istringstream words(line); words >> interface >> destination && destination == "00000000")
      return interface;
  return {};
}

// Of the interface that most hosts have only one of; the others are bridges of guests, and networks of storage.
struct OwnEndpoints {
  std::vector<platform::Endpoint> usual, all;
};
OwnEndpoints own_endpoints() {
  OwnEndpoints own;
  const std::string usual = interface_of_default_route();
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return own;
  for (const ifaddrs* one = all; one; one = one->ifa_next) {
    if (!one->ifa_addr || !(one->ifa_flags & IFF_UP) || (one->ifa_flags & IFF_LOOPBACK)) continue;
    std::array<char, INET6_ADDRSTRLEN> text{};
    const void* at = nullptr;
    if (one->ifa_addr->sa_family == AF_INET) at = &reinterpret_cast<const sockaddr_in*>(one->ifa_addr)->sin_addr;
    if (one->ifa_addr->sa_family == AF_INET6) at = &reinterpret_cast<const sockaddr_in6*>(one->ifa_addr)->sin6_addr;
    if (!at || !::inet_ntop(one->ifa_addr->sa_family, at, text.data(), text.size())) continue;
    const auto address = boost::asio::ip::make_address(text.data());
    if (address.is_v6() && address.to_v6().is_link_local()) continue;
    own.all.push_back({address, usual_port});
    if (address.is_v4() && one->ifa_name == usual) own.usual.push_back(own.all.back());
  }
  ::freeifaddrs(all);
  return own;
}

}  // namespace

void check_new(const HostFolder& folder, const System& system) {
  const CredentialFiles files = folder.credentials();
  for (const auto& file : {folder.configuration(), files.certificate, files.key})
    if (system.status(file))
      throw Error(
          Errc::already_exists,
          file.string() + "; this host has been set up already; move the file away to start again, or use --folder");
}

void check_host_name(const std::string& name) {
  if (printable(name) != name)
    throw Error(Errc::bad_value,
                "the host name '" + printable(name) + "' has control characters; choose another --node");
}

void write_membership(const HostFolder& folder, const Membership& m, System& system) {
  const CredentialFiles files = folder.credentials();
  system.write(files.key, m.key, true);
  system.write(files.certificate, m.certificate, false);
  system.write(files.authorities, m.authorities, false);
  std::string text = "# Every key: dwcp schema --agent --markdown\nlisten: [" + quoted(m.listen) + "]\n";
  if (!m.peers.empty()) text += "peers:\n";
  for (const auto& [name, addresses] : m.peers) {
    text += "  " + quoted(name) + ": [";
    for (const std::string& address : addresses) text += (&address == &addresses.front() ? "" : ", ") + quoted(address);
    text += "]\n";
  }
  text += "state: " + place(m.state) + (m.edge ? "" : "\nregistry:\n  kind: hosts") +
          "\nsecurity:\n  certificate: " + place(files.certificate) + "\n  key: " + place(files.key) +
          "\n  authorities: " + place(files.authorities) + "\n  authority: " + place(folder.authority()) + "\n";
  system.write(folder.configuration(), text, false);
}

std::string usual_listen_address() {
  const auto [usual, own] = own_endpoints();
  if (usual.size() == 1) return to_string(usual.front());
  if (own.size() == 1) return to_string(own.front());
  std::string names;
  for (const platform::Endpoint& at : own) names += (names.empty() ? "" : ", ") + to_string(at);
  throw Error(Errc::bad_value, "cannot choose a listen address: " +
                                   (own.empty() ? "this host has only loopback addresses; pass --listen ADDRESS:PORT"
                                                : "pass --listen with one of " + names));
}

}  // namespace dwcp::agent
