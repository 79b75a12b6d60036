// dwcp page: the cluster in the browser.
#include <unistd.h>

#include <cstdlib>
#include <iostream>
#include <memory>

#include "agent/credentials/credential_loader.hpp"
#include "agent/native/addresses.hpp"
#include "cli/agent/control_client.hpp"
#include "cli/agent_names.hpp"
#include "cli/command.hpp"
#include "cli/page/server.hpp"
#include "cli/transfer/host.hpp"

namespace dwcp::cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* agents_port = "4700";

struct PageCommand {
  std::string host, socket = default_control_socket;
  fs::path certificate, key, authorities;
  std::uint16_t port = 0;
  bool no_open = false;
};

// A person's own certificate, else this host's.
fs::path usual_folder() {
  if (const char* given = std::getenv("DWCP_PKI"); given && *given) return given;
  if (const char* home = std::getenv("HOME"); home && *home) {
    const fs::path own = fs::path(home) / ".config/dwcp/pki";
    if (::access(files_in(own).key.c_str(), R_OK) == 0) return own;
  }
  return default_pki;
}

CredentialFiles files_of(const PageCommand& o) {
  std::error_code error;
  const bool is_folder = o.certificate.empty() || fs::is_directory(o.certificate, error);
  CredentialFiles files = files_in(o.certificate.empty() ? usual_folder()
                                   : is_folder           ? o.certificate
                                                         : o.certificate.parent_path());
  if (!is_folder) files.certificate = o.certificate;
  if (!o.key.empty()) files.key = o.key;
  if (!o.authorities.empty()) files.authorities = o.authorities;
  if (!fs::exists(files.certificate, error))
    throw Error(Errc::not_found, "certificate " + files.certificate.string() +
                                     ", which a remote agent requires; create one with dwcp pki issue --role operator "
                                     "NAME, and pass its directory with --certificate");
  return files;
}

AgentWay way_to(const PageCommand& o) {
  if (o.host.empty()) return way_by_socket(o.socket);
  const bool has_port = o.host.find(':') != std::string::npos && !o.host.ends_with(']');
  return way_to_cluster({.name = o.host,
                         .endpoints = resolve(has_port ? o.host : o.host + ":" + agents_port).value(),
                         .credentials = load(files_of(o), today(), security::Credentials::load).value()});
}

ExitCode serve_page(const PageCommand& o) {
  platform::native::NativePlatform platform({.process = "page", .root = "/"});
  PageServer server(platform.control(), way_to(o), o.port);
  const std::string address = server.address();
  std::cout << address << std::endl;
  const bool opened = !o.no_open && open_in_browser(address);
  std::cerr << "dwcp: " << (opened ? "opened the web UI in the browser" : "open this address in a browser")
            << "; the address works once, for one browser. Ctrl-C stops only the web UI." << std::endl;
  try {
    run_on(platform, server.serve());
  } catch (const Error& error) {
    if (error.code() != make_error_code(Errc::cancelled)) throw;
  }
  return ExitCode::passed;
}

}  // namespace

Run setup_page(CLI::App& app) {
  auto options = std::make_shared<PageCommand>();
  app.add_option("HOST", options->host, "agent to connect to, HOST or HOST:PORT; default: this host's");
  app.add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  app.add_option("--port", options->port, "port of the web UI on 127.0.0.1; default: any free port");
  app.add_flag("--no-open", options->no_open, "print the address without opening a browser");
  app.add_option("--certificate", options->certificate,
                 "your client certificate for HOST: a file, or a directory with node.pem, node.key and ca.pem; "
                 "default: DWCP_PKI, ~/.config/dwcp/pki or /etc/dwcp/pki");
  app.add_option("--key", options->key, "private key; default: node.key next to the certificate");
  app.add_option("--ca,--authorities", options->authorities,
                 "trusted CA certificates; default: ca.pem next to the certificate");
  return [options] { return serve_page(*options); };
}

}  // namespace dwcp::cli
