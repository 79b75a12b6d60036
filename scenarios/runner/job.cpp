#include "scenarios/runner/job.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <fstream>
#include <iostream>
#include <sstream>

#include "scenarios/runner/result_folder.hpp"

namespace dwcp::scenarios {
namespace {

constexpr const char* partial_result_file = "result.part";

// What crosses the pipe: smaller than PIPE_BUF, so that each write is whole.
struct ProgressMessage {
  std::int64_t virtual_ns = 0;
  double wall_s = 0, events_per_second = 0, migrated = 0, eta_s = -1;
  char phase[96] = {};
};

void send_progress(int descriptor, const reports::RunProgress& p) {
  ProgressMessage message{p.virtual_time.count(), p.wall_s, p.events_per_second, p.migrated, p.eta_s.value_or(-1), {}};
  std::strncpy(message.phase, p.phase.c_str(), sizeof message.phase - 1);
  // A full pipe drops progress, never holds the run up.
  [[maybe_unused]] const auto written = write(descriptor, &message, sizeof message);
}

[[noreturn]] void run_in_child(const Job& job, const RunWorld& run, int descriptor) {
  int status = 0;
  try {
    reports::Result result = run(job, [&](const reports::RunProgress& p) { send_progress(descriptor, p); });
    describe_run(job, result);
    judge(job.scenario, result);
    if (job.partial)
      std::ofstream(job.folder / partial_result_file) << reports::to_json(result);
    else
      write_results(job.folder, result);
    if (job.report) write_run_report(job.folder);
  } catch (const Error& error) {
    std::ofstream(job.folder / "error.txt") << Failure(error.code(), error.detail()).message();
    status = 1;
  } catch (const std::bad_alloc&) {
    std::ofstream(job.folder / "error.txt")
        << "the run ran out of memory; raise the limit (ulimit -v), or lower --jobs";
    status = 1;
  } catch (const std::exception& error) {
    std::ofstream(job.folder / "error.txt") << error.what();
    status = 1;
  }
  std::cout.flush();
  _exit(status);  // without destructors of what belongs to the parent
}

std::optional<std::string> read_file(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  if (!in) return std::nullopt;
  std::ostringstream text;
  text << in.rdbuf();
  return text.str();
}

std::string signal_text(int signal, double cpu_s) {
  const std::string text = "the run was killed by signal " + std::to_string(signal) + " (" + strsignal(signal) + ")";
  // The hard limit sends SIGKILL. The kernel enforces it with a coarser clock than the one that it reports.
  rlimit cpu{RLIM_INFINITY, RLIM_INFINITY};
  getrlimit(RLIMIT_CPU, &cpu);
  if (signal == SIGXCPU || (signal == SIGKILL && cpu_s + 0.5 >= 0.9 * static_cast<double>(cpu.rlim_max)))
    return text + " at its CPU time limit; raise it (ulimit -t)";
  if (signal == SIGXFSZ) return text + "; raise the limit (ulimit -f)";
  if (signal == SIGKILL) return text + "; if memory ran out (see dmesg), lower --jobs";
  return text;
}

// Events are written in blocks, so a killed run usually leaves half a line.
void drop_partial_line(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary | std::ios::ate);
  if (!in) return;
  std::streamoff size = in.tellg();
  while (size > 0 && in.seekg(size - 1).get() != '\n') --size;
  std::filesystem::resize_file(file, static_cast<std::uintmax_t>(size));
}

}  // namespace

JobProcess::JobProcess(Job job, RunWorld run) : job_(std::move(job)) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
    throw Error(Errc::out_of_budget, "cannot create a pipe for a run's progress");
  std::cout.flush();
  const int parent = getpid();
  pid_ = fork();
  if (pid_ < 0) {
    close(ends[0]);
    close(ends[1]);
    throw Error(Errc::out_of_budget, "cannot start a process for a run");
  }
  if (pid_ == 0) {
    close(ends[0]);
    prctl(PR_SET_PDEATHSIG, SIGKILL);  // nobody would read the result
    if (getppid() != parent) _exit(1);
    run_in_child(job_, run, ends[1]);
  }
  close(ends[1]);
  descriptor_ = ends[0];
}

JobProcess::~JobProcess() {
  if (pid_ > 0) {
    kill(pid_, SIGKILL);
    waitpid(pid_, &status_, 0);
  }
  if (descriptor_ >= 0) close(descriptor_);
}

bool JobProcess::take_progress() {
  for (;;) {
    ProgressMessage message;
    const auto got = read(descriptor_, &message, sizeof message);
    if (got == static_cast<ssize_t>(sizeof message)) {
      progress_ = {Duration(message.virtual_ns),
                   message.wall_s,
                   message.events_per_second,
                   message.migrated,
                   message.eta_s >= 0 ? std::optional(message.eta_s) : std::nullopt,
                   std::string(message.phase)};
      continue;
    }
    if (got < 0) return true;  // nothing more for now
    rusage usage{};
    wait4(pid_, &status_, 0, &usage);
    cpu_s_ = static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
             1e-6 * static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
    pid_ = -1;
    return false;
  }
}

reports::Result JobProcess::result() const {
  const std::string how = read_file(job_.folder / "error.txt")
                              .value_or(WIFSIGNALED(status_) ? signal_text(WTERMSIG(status_), cpu_s_)
                                                             : "the run's process ended without a result");
  if (const auto text = read_file(job_.folder / (job_.partial ? partial_result_file : "result.json"))) {
    std::filesystem::remove(job_.folder / partial_result_file);
    auto parsed = reports::parse_result(*text);
    if (parsed && status_ != 0)
      std::cerr << "dwcp: '" << job_.folder.string() << "' has a result, but its reports are incomplete: " << how
                << '\n';
    if (parsed) return *parsed;
  }
  reports::Result result;
  describe_run(job_, result);
  result.verdict = reports::Verdict::failed;
  result.reason = how;
  result.virtual_time = progress_.virtual_time;
  result.wall_time_s = progress_.wall_s;
  result.violations.push_back({"process", result.virtual_time, how});
  drop_partial_line(job_.folder / "events.jsonl");
  std::filesystem::remove(job_.folder / "timeline.json");  // may be truncated
  if (!job_.partial) write_results(job_.folder, result);
  // The file size limit applies to this process too.
  if (job_.report && !(WIFSIGNALED(status_) && WTERMSIG(status_) == SIGXFSZ)) write_run_report(job_.folder);
  return result;
}

}  // namespace dwcp::scenarios
