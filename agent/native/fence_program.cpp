#include "agent/native/fence_program.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <chrono>
#include <cstring>

#include "agent/credentials/credential_files.hpp"
#include "agent/native/program.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::agent {
namespace {

constexpr std::size_t input_max = 32 * 1024;  // a pipe holds it, whether the program reads or not
constexpr std::size_t password_max = 1024;

using Parameters = std::map<std::string, config::AnyValue>;

std::string objection_to(const std::string& place, const Parameters& parameters) {
  for (const auto& [key, value] : parameters) {
    if (key.empty() || key.find_first_of(" \t\r\n=#") != std::string::npos)
      return place + ": '" + printable(key) + "' is not a valid parameter name; expected no spaces and no '='";
    if (value.text.find_first_of("\r\n") != std::string::npos || value.text == "null")
      return place + "." + key + ": expected a single-line value";
  }
  return {};
}

// Read at each use, so that a secret store can rotate it.
Result<std::string> fence_password(const FenceSection& wanted, const std::string& host) {
  std::string path = wanted.password_file;
  if (host.find('/') != std::string::npos || host == "..")
    return Failure(Errc::bad_value, "the host name '" + printable(host) + "' cannot be part of a path");
  boost::algorithm::replace_all(path, "{host}", host);
  auto text = read_text(path);
  if (!text) return text;
  if (const auto status = native_system().status(path); status && status->world_accessible)
    return Failure(Errc::bad_value, "other users have access to " + path + "; run chmod o= on it");
  if (text->starts_with("\xEF\xBB\xBF")) text->erase(0, 3);
  while (text->ends_with('\n') || text->ends_with('\r')) text->pop_back();
  if (text->empty() || text->size() > password_max ||
      text->find_first_of(std::string_view("\r\n\0", 3)) != std::string::npos)
    return Failure(Errc::bad_value, path + " is not a password; expected one line of UTF-8, of 1 to 1024 bytes");
  return text;
}

std::string password_objection(const FenceSection& wanted) {
  if (wanted.password_file.empty()) return {};
  auto hosts = wanted.hosts;
  if (wanted.password_file.find("{host}") == std::string::npos) hosts.try_emplace("");
  for (const auto& [host, parameters] : hosts) {
    if (parameters.contains("password") || wanted.parameters.contains("password"))
      return "the parameter 'password' is set too; remove one of them";
    if (const auto password = fence_password(wanted, host); !password) return password.error().detail;
  }
  return {};
}

Task<void> run_action(FenceSection wanted, std::string host, std::string action) {
  constexpr int host_is_off = 2;
  Program program{.path = wanted.program,
                  .arguments = wanted.arguments,
                  .timeout = wanted.timeout,
                  .also_succeeds_with = action == "status" ? host_is_off : 0};
  program.input = [wanted, host, action] {
    std::string lines = fence_input(wanted, host, action);
    if (!wanted.password_file.empty()) lines += "password=" + fence_password(wanted, host).value() + "\n";
    return lines;
  };
  co_await run_program(std::move(program));
}

}  // namespace

std::string fence_objection(const FenceSection& wanted) {
  if (wanted.program.empty()) return {};
  if (!wanted.program.starts_with('/'))
    return ".program: '" + wanted.program + "' is not an absolute path; expected one such as '/usr/sbin/fence_ipmilan'";
  if (::access(wanted.program.c_str(), X_OK) != 0)
    return ".program: '" + wanted.program + "' cannot be run here: " + std::strerror(errno) +
           "; Debian's package fence-agents has such programs";
  if (const std::string why = objection_to(".parameters", wanted.parameters); !why.empty()) return why;
  for (const auto& [host, parameters] : wanted.hosts) {
    if (const std::string why = objection_to(".hosts." + host, parameters); !why.empty()) return why;
    if (fence_input(wanted, host).size() > input_max)
      return ".hosts." + host + ": more than " + to_string(Bytes(input_max)) + " of parameters";
  }
  if (fence_input(wanted, "").size() > input_max)
    return ".parameters: more than " + to_string(Bytes(input_max)) + " of parameters";
  if (const std::string why = password_objection(wanted); !why.empty()) return ".password_file: " + why;
  if (wanted.timeout < std::chrono::seconds(1)) return ".timeout: expected at least 1s";
  return {};
}

std::string fence_input(const FenceSection& wanted, const std::string& host, const std::string& action) {
  Parameters all{{"action", {"off"}}, {"nodename", {host}}, {"plug", {host}}};
  const auto add = [&all](const Parameters& more) {
    for (const auto& [key, value] : more) all[key] = value;
  };
  add(wanted.parameters);
  if (const auto own = wanted.hosts.find(host); own != wanted.hosts.end()) add(own->second);
  all["action"] = {action};  // whatever else is wanted: a host that starts again is not off
  std::string lines;
  for (const auto& [key, value] : all) lines += key + "=" + value.text + "\n";
  return lines;
}

bool is_standard_fence_agent(const FenceSection& wanted) {
  const auto text = read_text(wanted.program);
  return wanted.arguments.empty() && text && text->find("from fencing import") != std::string::npos;
}

node::FenceConfig fence_by(const FenceSection& wanted) {
  if (wanted.program.empty()) return {.program = "their own watchdogs", .after = wanted.after};
  node::FenceConfig config{wanted.program, wanted.after, wanted.timeout};
  config.switch_off = [wanted](std::string host) { return run_action(wanted, std::move(host), "off"); };
  if (wanted.test.value_or(false))
    config.test = [wanted](std::string host) { return run_action(wanted, std::move(host), "status"); };
  return config;
}

}  // namespace dwcp::agent
