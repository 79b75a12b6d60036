// Somebody's own model of paths, in another process (`dwcp run --forecaster`). It is asked whenever a migration is
// forecast, a line of JSON each way: docs/forecasts.md has them. Virtual time stands still meanwhile.
#pragma once

#include <deque>
#include <filesystem>
#include <map>

#include "engine/mode/paths.hpp"
#include "engine/pba/migration_forecast.hpp"
#include "scenarios/runner/line_channel.hpp"

namespace dwcp::scenarios {

class ForeignForecaster {
 public:
  static constexpr std::size_t seen_max = 600;  // of each path; the oldest are forgotten

  // Throws Error(unreachable) when nobody listens at that UNIX socket.
  explicit ForeignForecaster(const std::filesystem::path& socket);

  // What `host` sees of its paths; takes what is new.
  void look(const std::string& host, const mode::Paths& paths);
  // Gives `path` the rate that the model says. False: it leaves it as it is. Throws std::runtime_error when the model
  // is gone, or says what is no rate: that ends the run, and no migration only.
  bool revise(const std::string& host, const NodeId& peer, TimePoint now, pba::MovingPath& path);

 private:
  struct Seen {
    TimePoint time;
    BitRate rate{0};
    bool is_least = false;
    Duration rtt{0};
    double loss = 0;
  };
  LineChannel channel_;
  std::map<std::pair<std::string, NodeId>, std::deque<Seen>> seen_;
};

}  // namespace dwcp::scenarios
