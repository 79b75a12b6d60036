// This host with a clock that stands still: the test moves it, and whoever sleeps is at the end of its sleep at once.
#pragma once

#include <functional>
#include <memory>

#include "engine/platform/native/native_platform.hpp"

namespace dwcp::cli {

class SteppedPlatform final : public platform::native::NativePlatform {
 public:
  explicit SteppedPlatform(platform::RecordSink on_record = {})
      : NativePlatform({.lanes = 1, .compute_threads = 1, .file_threads = 1, .on_record = std::move(on_record)}) {}

  TimePoint now() const override { return TimePoint(passed); }
  platform::WallTime wall_time() const override { return began + std::chrono::floor<std::chrono::seconds>(passed); }
  platform::Timer timer(Executor on) override { return platform::Timer(std::make_unique<Step>(*this, std::move(on))); }

  static constexpr platform::WallTime began{std::chrono::seconds(1'800'000'000)};
  Duration passed{0};
  // Asked at the end of each sleep; false cancels the sleeper.
  std::function<bool()> goes_on = [] { return true; };

 private:
  struct Step final : platform::TimerBackend {
    Step(SteppedPlatform& of, Executor where) : host(of), on(std::move(where)) {}
    Executor executor() const override { return on; }
    void expires_at(TimePoint end) override { host.passed = end.time_since_epoch(); }
    void wait(platform::Handler handler) override {
      handler.complete(host.goes_on() ? ErrorCode() : ErrorCode(asio::error::operation_aborted));
    }
    void cancel() override {}

    SteppedPlatform& host;
    Executor on;
  };
};

}  // namespace dwcp::cli
