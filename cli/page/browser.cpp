#include <unistd.h>

#include <cstdlib>

#include "cli/page/server.hpp"

#include "engine/platform/native/child_process.hpp"

namespace dwcp::cli {

bool open_in_browser(const std::string& address) {
  if (!std::getenv("DISPLAY") && !std::getenv("WAYLAND_DISPLAY")) return false;
  // Where no desktop takes it over, xdg-open is there for as long as the browser: it is left to itself.
  const std::string script = "command -v xdg-open >/dev/null && { xdg-open \"$0\" >/dev/null 2>&1 & }";
  return platform::native::run_program({{"/bin/sh", "-c", script, address}}, STDOUT_FILENO).status == 0;
}

}  // namespace dwcp::cli
