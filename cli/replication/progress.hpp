// Shows a wait on standard error: one line that is redrawn on a terminal, and a line now and then elsewhere.
#pragma once

#include <unistd.h>

#include <iostream>

#include "cli/agent/api_client.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

class WaitDisplay {
 public:
  static constexpr Duration interval = std::chrono::milliseconds(300);

  explicit WaitDisplay(bool quiet) : quiet_(quiet) {}
  ~WaitDisplay() { clear(); }
  WaitDisplay(const WaitDisplay&) = delete;
  WaitDisplay& operator=(const WaitDisplay&) = delete;

  Duration elapsed() const { return std::chrono::steady_clock::now() - began_; }

  void show(const std::string& text) {
    if (!quiet_ && reports::is_terminal(STDERR_FILENO)) {
      clear();
      const std::string line = "  " + reports::wall_text(to_seconds(elapsed())) + "  " + text;
      std::cerr << reports::cut(line, reports::style_of(STDERR_FILENO).width - 1) << std::flush;
      drawn_ = true;
    } else if (!quiet_ && elapsed() >= next_line_) {
      std::cerr << text << '\n';
      next_line_ = elapsed() + std::chrono::seconds(10);
    }
  }

  void clear() {
    if (std::exchange(drawn_, false)) std::cerr << "\r\x1b[K" << std::flush;
  }

 private:
  const bool quiet_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  Duration next_line_{0};
  bool drawn_ = false;
};

class WaitProgress : public WaitDisplay {
 public:
  WaitProgress(ApiClient& client, bool quiet, std::string status_command = "dwcp replicate")
      : WaitDisplay(quiet), client_(client), status_command_(std::move(status_command)) {}

  // Shows `text` until the next poll is due. Throws Error(cancelled) on Ctrl-C.
  void pause(const std::string& text) {
    pause(text, "the agents continue; '" + status_command_ + "' shows their progress");
  }
  void pause(const std::string& text, const std::string& if_cancelled) {
    show(text);
    if (!client_.sleep(interval)) throw Error(Errc::cancelled, if_cancelled);
  }

 private:
  ApiClient& client_;
  const std::string status_command_;
};

}  // namespace dwcp::cli
