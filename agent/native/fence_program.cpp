#include "agent/native/fence_program.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/algorithm/string/replace.hpp>
#include <boost/asio/thread_pool.hpp>
#include <chrono>
#include <csignal>
#include <cstring>

#include "agent/credentials/credential_files.hpp"
#include "agent/native/descriptor.hpp"
#include "engine/base/printable.hpp"
#include "engine/platform/crossing.hpp"

extern char** environ;

namespace dwcp::agent {
namespace {

constexpr std::size_t input_max = 32 * 1024;  // a pipe holds it, whether the program reads or not
constexpr std::size_t words_kept = 512;       // of what it says of a failure
constexpr std::size_t password_max = 1024;
constexpr int look_every_ms = 100;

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

struct Pipe {
  static std::array<int, 2> make() {
    std::array<int, 2> ends{-1, -1};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0)
      throw Error(Errc::out_of_budget,
                  std::string("cannot create a pipe for the fence program: ") + std::strerror(errno));
    return ends;
  }
  explicit Pipe(std::array<int, 2> ends = make()) : out(ends[0]), in(ends[1]) {}
  Descriptor out, in;
};

// In a process group of its own, so that what it starts can be ended with it; and with signals as programs expect them.
pid_t start(const std::string& program, const std::vector<std::string>& arguments, Pipe& input, Pipe& output) {
  std::vector<std::string> words{program};
  words.insert(words.end(), arguments.begin(), arguments.end());
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, input.out.get(), STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&actions, output.in.get(), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&actions, output.in.get(), STDERR_FILENO);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t all, none;
  sigfillset(&all);
  sigemptyset(&none);
  posix_spawnattr_setsigdefault(&attributes, &all);
  posix_spawnattr_setsigmask(&attributes, &none);
  posix_spawnattr_setpgroup(&attributes, 0);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);
  pid_t pid = -1;
  const int error = ::posix_spawn(&pid, program.c_str(), &actions, &attributes, argv.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  if (error != 0) throw Error(Errc::not_found, "'" + program + "' cannot be run: " + std::strerror(error));
  return pid;
}

// Takes what there is to read within a moment; the last of it is kept.
void listen_to(Descriptor& from, std::string& words) {
  pollfd wait{from.get(), POLLIN, 0};
  if (::poll(&wait, 1, look_every_ms) <= 0) return;
  std::array<char, 64 * 1024> buffer;  // all that a pipe holds: after the end it is read only once
  const ssize_t count = ::read(from.get(), buffer.data(), buffer.size());
  if (count <= 0) return from.close();  // nothing more comes, and poll() waits for the time alone
  words.append(buffer.data(), static_cast<std::size_t>(count));
  if (words.size() > words_kept) words.erase(0, words.size() - words_kept);
}

// Blocks. Throws Error unless the program succeeds.
void run_program(const FenceSection& wanted, const std::string& host, const std::string& action) {
  std::string lines = fence_input(wanted, host, action);
  if (!wanted.password_file.empty()) lines += "password=" + fence_password(wanted, host).value() + "\n";
  Pipe input, output;
  const pid_t pid = start(wanted.program, wanted.arguments, input, output);
  input.out.close();
  output.in.close();
  [[maybe_unused]] const auto written = ::write(input.in.get(), lines.data(), lines.size());  // it need not read them
  input.in.close();
  const auto until = std::chrono::steady_clock::now() + wanted.timeout;
  std::string words;
  int status = 0;
  bool late = false;
  for (pid_t ended = 0; ended != pid; ended = ::waitpid(pid, &status, late ? 0 : WNOHANG)) {
    if (ended < 0 && errno != EINTR)
      throw Error(Errc::internal, std::string("cannot wait for the fence program: ") + std::strerror(errno));
    if (late) continue;
    listen_to(output.out, words);
    late = std::chrono::steady_clock::now() >= until;
    if (late) ::kill(-pid, SIGKILL);
  }
  if (output.out.get() >= 0) listen_to(output.out, words);
  const std::string program = "'" + wanted.program + "' ";
  if (late) throw Error(Errc::timed_out, program + "did not finish within " + to_string(wanted.timeout));
  if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return;
  if (action == "status" && WIFEXITED(status) && WEXITSTATUS(status) == 2) return;  // the host is off
  while (!words.empty() && std::isspace(static_cast<unsigned char>(words.back()))) words.pop_back();
  const std::string end = WIFEXITED(status) ? "exited with status " + std::to_string(WEXITSTATUS(status))
                                            : "was killed by signal " + std::to_string(WTERMSIG(status));
  throw Error(Errc::refused, program + end + (words.empty() ? "" : ": " + printable(words)));
}

// A program that has ended before it was told anything is no reason to end.
Task<void> run_there(FenceSection wanted, std::string host, std::string action) {
  sigset_t pipe;
  sigemptyset(&pipe);
  sigaddset(&pipe, SIGPIPE);
  ::pthread_sigmask(SIG_BLOCK, &pipe, nullptr);
  run_program(wanted, host, action);
  co_return;
}

// A thread of its own for as long as it takes.
Task<void> run_action(FenceSection wanted, std::string host, std::string action) {
  asio::thread_pool one(1);
  const Executor there = one.get_executor();
  co_await platform::on(there, run_there(std::move(wanted), std::move(host), std::move(action)));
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
