// dwcp protect: a guest that starts elsewhere when its host is lost for good.
#include <iostream>
#include <memory>

#include "cli/actions.hpp"
#include "cli/agent/api_client.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

struct ProtectCommand {
  std::string vm, socket = default_control_socket;
  bool off = false, json = false;
};

ExitCode protect(const ProtectCommand& o) {
  const auto guest = ApiClient(o.socket).ask((o.off ? v1::unprotect_guest : v1::protect_guest)(o.vm));
  if (o.json)
    std::cout << guest.json << std::endl;
  else if (!o.off && guest.state == node::Running::off &&
           !guest.note.empty())  // its host is lost, or could not start it
    std::cout << printable(o.vm)
              << " is down; all hosts may now retry starting it. Previous status: " << printable(guest.note)
              << std::endl;
  else
    std::cout << printable(o.vm)
              << (o.off ? " is unprotected: it stays off if its host fails"
                        : " is protected: it restarts on another host if its host is confirmed dead")
              << std::endl;
  return ExitCode::passed;
}

}  // namespace

Run setup_protect(CLI::App& app) {
  auto options = std::make_shared<ProtectCommand>();
  app.add_option("VM", options->vm, "name or UUID of a running guest on any host")->required();
  add_action(app, "off", app.add_flag("--off", options->off, "disable failover for the guest"));
  app.add_flag("--json", options->json, "print the guest as JSON");
  app.add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  return [options] { return protect(*options); };
}

}  // namespace dwcp::cli
