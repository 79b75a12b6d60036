// A platform that a test turns by hand: time passes when it says so, and control() and the one lane run when it lets
// them, so that it can choose what crosses what. It has no network and no disk.
#pragma once

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <list>
#include <stdexcept>

#include "engine/platform/platform.hpp"

namespace dwcp::amst::test {

class HandPlatform final : public platform::Platform {
 public:
  void run_control() { drain(control_); }
  void run_lane() { drain(lane_); }
  // Until nothing is left to do at this time.
  void run() {
    for (std::size_t done = 0, more = 1; more > 0; done += more) {
      if (done > handlers_max) throw std::runtime_error("control() and the lane keep each other busy");
      more = drain(control_) + drain(lane_);
    }
  }
  void pass(Duration time) {
    const TimePoint end = now_ + time;
    for (run();; run()) {
      const auto first = std::ranges::min_element(waits_, {}, &Wait::until);
      if (first == waits_.end() || first->until > end) break;
      now_ = std::max(now_, first->until);
      finish(first, {});
    }
    now_ = end;
  }

  std::vector<platform::Record> records;
  std::string rare_path;  // that is taken

  Executor control() override { return control_.get_executor(); }
  unsigned lanes() const override { return 1; }
  Executor lane(unsigned) override { return lane_.get_executor(); }
  TimePoint now() const override { return now_; }
  platform::Timer timer(Executor on) override { return platform::Timer(std::make_unique<Alarm>(*this, on)); }
  Random random(std::string_view) override { return Random(1); }
  bool maybe(std::string_view point) override { return point == rare_path; }
  void record(std::string_view name, platform::Fields fields) override {
    records.push_back({now_, "", name, std::move(fields)});
  }

  platform::WallTime wall_time() const override { absent(); }
  Task<platform::Stream> connect(platform::Endpoint, platform::StreamOptions, Executor) override { absent(); }
  std::unique_ptr<platform::Listener> listen(platform::Endpoint, platform::StreamOptions) override { absent(); }
  platform::Datagram datagram(platform::Endpoint) override { absent(); }
  platform::Storage& storage() override { absent(); }
  platform::Compute& compute() override { absent(); }
  Bytes memory_available() override { absent(); }
  void entropy(MutableByteSpan) override { absent(); }

 private:
  static constexpr std::size_t handlers_max = 100'000;  // at one time

  struct Wait {
    const platform::TimerBackend* on;
    TimePoint until;
    platform::Handler handler;
  };

  class Alarm final : public platform::TimerBackend {
   public:
    Alarm(HandPlatform& of, Executor on) : of_(of), on_(std::move(on)) {}
    ~Alarm() override { cancel(); }
    Executor executor() const override { return on_; }
    void expires_at(TimePoint time) override {
      cancel();
      until_ = time;
    }
    void wait(platform::Handler handler) override {
      auto slot = handler.get_cancellation_slot();
      const auto one = of_.waits_.insert(of_.waits_.end(), Wait{this, until_, std::move(handler)});
      if (slot.is_connected())
        slot.assign([of = &of_, one](asio::cancellation_type) { of->finish(one, asio::error::operation_aborted); });
    }
    void cancel() override {
      for (auto it = of_.waits_.begin(); it != of_.waits_.end();)
        if (const auto one = it++; one->on == this) of_.finish(one, asio::error::operation_aborted);
    }

   private:
    HandPlatform& of_;
    Executor on_;
    TimePoint until_{};
  };

  [[noreturn]] static void absent() { throw std::logic_error("a platform that is turned by hand has none"); }
  static std::size_t drain(asio::io_context& context) {
    context.restart();
    std::size_t done = 0;
    while (context.poll_one() > 0)
      if (++done > handlers_max) throw std::runtime_error("somebody never waits");
    return done;
  }
  void finish(std::list<Wait>::iterator wait, ErrorCode error) {
    platform::Handler handler = std::move(wait->handler);
    waits_.erase(wait);
    handler.complete(error);
  }

  TimePoint now_{std::chrono::hours(1)};
  std::list<Wait> waits_;  // before the contexts, whose handlers may own timers
  asio::io_context control_, lane_;
};

}  // namespace dwcp::amst::test
