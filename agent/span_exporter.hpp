// Sends spans to a collector in the background. Nothing waits for the collector: a full queue drops its oldest spans.
#pragma once

#include <deque>
#include <memory>

#include "agent/config.hpp"
#include "agent/system.hpp"
#include "engine/api/span.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::agent {

struct Collector;

// The detail of an error starts with the key below `tracing`, such as "endpoint: ...".
Result<std::shared_ptr<Collector>> make_collector(const TracingSection& wanted, const System& system);

class SpanExporter {
 public:
  static constexpr std::size_t queue_max = 4096, batch_max = 64;

  SpanExporter(platform::Platform& platform, std::shared_ptr<Collector> collector);

  void add(api::Span span);
  // Runs until it is cancelled.
  Task<void> run();
  // Returns when run() has sent everything, or after `limit`.
  Task<void> flush(Duration limit);

 private:
  Task<void> deliver(std::vector<api::Span> batch);

  platform::Platform& platform_;
  std::shared_ptr<Collector> collector_;
  platform::Event changed_;
  std::deque<api::Span> queue_;
  bool idle_ = true;
  std::uint64_t dropped_ = 0;
};

}  // namespace dwcp::agent
