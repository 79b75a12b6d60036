// Two processes with a line between them. A test calls into them from outside, and lets virtual time pass in between.
#pragma once

#include <gmock/gmock.h>

#include "engine/amst/session.hpp"
#include "sim/world.hpp"

namespace dwcp {

inline void PrintTo(Bytes size, std::ostream* out) { *out << size.value << " bytes"; }
inline void PrintTo(BitRate rate, std::ostream* out) { *out << rate.value << " bit/s"; }

}  // namespace dwcp

namespace dwcp::migration::flow_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr BitRate Mbit(std::uint64_t n) { return BitRate(n * 1'000'000); }
inline double in_ms(Duration time) { return to_seconds(time) * 1e3; }
template <class Tag>
double number(Quantity<Tag> quantity) {
  return static_cast<double>(quantity.value);
}
template <class T>
auto Between(T least, T most) {
  return testing::AllOf(testing::Ge(least), testing::Le(most));
}

// A megabyte a second, and a round trip of 20 ms.
inline const sim::WireOptions slow_line{.rate = Mbit(8), .delay = 10ms};
inline const sim::WireOptions quick_line{.rate = Mbit(1000), .delay = 1ms};

// What has become of a task.
struct Job {
  bool over = false;
  std::string error;
};

template <class T, class Into>
Task<void> store(Task<T> task, Into& into) {
  into = co_await std::move(task);
}

class Ends {
 public:
  enum Side { a, b };
  // A line whose queue is left open has one of 40 ms.
  explicit Ends(sim::WireOptions wire, unsigned cores = 2);

  platform::Platform& at(Side side) { return programs_[side]->process(); }
  std::vector<platform::Endpoint> address_of_b() const;
  std::shared_ptr<const Job> start(Side side, Task<void> task);
  // Until it has ended; its error.
  std::string run(Side side, Task<void> task);
  void pass(Duration time) { world.run_until(world.now() + time); }
  bool until(const std::function<bool()>& goal, Duration limit = 10s);
  // Gives both sides their session.
  void connect(const amst::SessionConfig& config = {});
  void send(amst::Channel channel, Slice payload);

  // The records of a name, each as "key=value key=value".
  std::vector<std::string> said(std::string_view name) const;
  const platform::Record& last(std::string_view name) const;
  std::uint64_t last(std::string_view name, std::string_view key) const;

  std::vector<platform::Record> records;
  sim::World world{{.fidelity = sim::Fidelity::flow}};
  sim::Link* link = nullptr;
  std::optional<amst::Acceptor> acceptor;
  std::shared_ptr<amst::Session> sessions[2];

 private:
  sim::Program* programs_[2] = {};
};

}  // namespace dwcp::migration::flow_test
