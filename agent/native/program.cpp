#include "agent/native/program.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <boost/asio/steady_timer.hpp>
#include <csignal>
#include <cstring>
#include <future>
#include <thread>

#include "agent/native/descriptor.hpp"
#include "engine/base/printable.hpp"
#include "engine/platform/native/child_process.hpp"

namespace dwcp::agent {
namespace {

constexpr std::size_t words_kept = 512;  // bytes of output
constexpr int look_every_ms = 100;

struct Pipe {
  static std::array<int, 2> make() {
    std::array<int, 2> ends{-1, -1};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0)
      throw Error(Errc::out_of_budget, std::string("cannot create a pipe: ") + std::strerror(errno));
    return ends;
  }
  explicit Pipe(std::array<int, 2> ends = make()) : out(ends[0]), in(ends[1]) {}
  Descriptor out, in;
};

pid_t start(const Program& run, Pipe& input, Pipe& output) {
  std::vector<std::string> command{run.path};
  command.insert(command.end(), run.arguments.begin(), run.arguments.end());
  return platform::native::start_program({.command = std::move(command),
                                          .descriptors = {{STDIN_FILENO, input.out.get()},
                                                          {STDOUT_FILENO, output.in.get()},
                                                          {STDERR_FILENO, output.in.get()}},
                                          .variables = run.variables,
                                          .own_group = true});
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

// Destruction kills the process group, unless the process has ended.
class ChildProcess {
 public:
  explicit ChildProcess(pid_t pid) : pid_(pid) {}
  ~ChildProcess() {
    if (ended_) return;
    ::kill(-pid_, SIGKILL);
    while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
    }
  }
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  bool has_ended(int& status) {
    const pid_t found = ::waitpid(pid_, &status, WNOHANG);
    ended_ = found != 0;
    if (found < 0) throw Error(Errc::internal, std::string("cannot wait for a program: ") + std::strerror(errno));
    return ended_;
  }

 private:
  pid_t pid_;
  bool ended_ = false;
};

// Blocks until the program ends or the caller is gone.
void supervise(const Program& run, const std::weak_ptr<void>& caller) {
  const std::string lines = run.input ? run.input() : "";
  Pipe input, output;
  ChildProcess child(start(run, input, output));
  // The read end is still open here, so a program that exits at once causes no SIGPIPE.
  [[maybe_unused]] const auto written = ::write(input.in.get(), lines.data(), lines.size());
  input.in.close();
  input.out.close();
  output.in.close();
  const auto until = std::chrono::steady_clock::now() + run.timeout;
  const std::string program = "'" + run.path + "' ";
  std::string words;
  int status = 0;
  while (!child.has_ended(status)) {
    if (std::chrono::steady_clock::now() >= until)
      throw Error(Errc::timed_out, program + "did not finish within " + to_string(run.timeout));
    listen_to(output.out, words);
    if (caller.expired()) return;
  }
  if (output.out.get() >= 0) listen_to(output.out, words);
  if (WIFEXITED(status) && (WEXITSTATUS(status) == 0 || WEXITSTATUS(status) == run.also_succeeds_with)) return;
  while (!words.empty() && std::isspace(static_cast<unsigned char>(words.back()))) words.pop_back();
  const std::string end = WIFEXITED(status) ? "exited with status " + std::to_string(WEXITSTATUS(status))
                                            : "was killed by signal " + std::to_string(WTERMSIG(status));
  throw Error(ErrorKind::program_failed, program + end + (words.empty() ? "" : ": " + printable(words)));
}

}  // namespace

// The thread refers to nothing of the agent's, which may end first.
Task<void> run_program(Program program) {
  const auto caller = std::make_shared<bool>();
  std::packaged_task<void(Program, std::weak_ptr<void>)> job(supervise);
  std::future<void> result = job.get_future();
  std::thread(std::move(job), std::move(program), std::weak_ptr<void>(caller)).detach();
  const auto executor = co_await asio::this_coro::executor;
  for (asio::steady_timer timer(executor); result.wait_for(Duration(0)) != std::future_status::ready;) {
    timer.expires_after(std::chrono::milliseconds(20));
    co_await timer.async_wait(asio::use_awaitable);
  }
  result.get();
}

}  // namespace dwcp::agent
