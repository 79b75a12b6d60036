// Configurations that cannot work: each is refused by the name of its field, and its neighbour within the bounds is
// not.
#include <gtest/gtest.h>

#include <functional>

#include "engine/amst/options.hpp"

namespace dwcp::amst {
namespace {

using std::chrono::hours;
using std::chrono::seconds;

TEST(Options, WhatCannotWorkIsNamed) {
  const struct {
    const char* field;
    std::function<void(SessionConfig&)> good, bad;
  } cases[] = {
      {"streams", [](auto& c) { c.streams = 1; }, [](auto& c) { c.streams = 0; }},
      {"streams", [](auto& c) { c.streams = 64; }, [](auto& c) { c.streams = 65; }},
      {"streams_min", [](auto& c) { c.streams_min = c.streams; }, [](auto& c) { c.streams_min = c.streams + 1; }},
      {"chunk_max", [](auto& c) { c.chunk_max = Bytes(1); }, [](auto& c) { c.chunk_max = Bytes(0); }},
      {"chunk_max", [](auto& c) { c.chunk_max = MiB(32); }, [](auto& c) { c.chunk_max = MiB(64) + Bytes(1); }},
      {"send_window", [](auto& c) { c.send_window = c.chunk_max * 2; },
       [](auto& c) { c.send_window = c.chunk_max * 2 - Bytes(2); }},
      {"receive_window", [](auto& c) { c.receive_window = c.chunk_max * 2; },
       [](auto& c) { c.receive_window = c.chunk_max * 2 - Bytes(2); }},
      {"silence_limit", [](auto& c) { c.silence_limit = 2 * c.heartbeat; },
       [](auto& c) { c.silence_limit = 2 * c.heartbeat - Duration(1); }},
      {"redial_max", [](auto& c) { c.redial_max = c.redial_min; },
       [](auto& c) { c.redial_max = c.redial_min - Duration(1); }},
  };
  for (const auto& c : cases) {
    SessionConfig config;
    c.good(config);
    EXPECT_FALSE(check(config).code) << c.field << ": " << check(config).detail;
    c.bad(config);
    EXPECT_EQ(check(config).code, Errc::bad_configuration) << c.field;
    EXPECT_EQ(check(config).detail.find("amst." + std::string(c.field) + " is "), 0u) << check(config).detail;
  }
}

TEST(Options, WhoeverControlsCongestionIsNamed) {
  Stats stats;
  stats.streams.resize(2);
  stats.streams[0].carrier = Carrier::rdma;
  stats.streams[0].path.congestion = stats.streams[1].path.congestion = CongestionControl::bbr;
  EXPECT_EQ(congestion_of(stats), "bbr, by the adapter");
  stats.streams.pop_back();
  EXPECT_EQ(congestion_of(stats), "by the adapter");
}

TEST(Options, TimesAreMoreThanNothingAndAtMostADay) {
  const std::pair<const char*, Duration SessionConfig::*> times[] = {
      {"heartbeat", &SessionConfig::heartbeat},
      {"silence_limit", &SessionConfig::silence_limit},
      {"stream_timeout", &SessionConfig::stream_timeout},
      {"recovery_grace", &SessionConfig::recovery_grace},
      {"resume_timeout", &SessionConfig::resume_timeout},
      {"connect_timeout", &SessionConfig::connect_timeout},
      {"handshake_timeout", &SessionConfig::handshake_timeout},
      {"close_timeout", &SessionConfig::close_timeout},
      {"redial_min", &SessionConfig::redial_min},
      {"redial_max", &SessionConfig::redial_max},
      {"rdma_retry", &SessionConfig::rdma_retry},
  };
  for (const auto& [name, time] : times)
    for (const Duration wrong : {Duration(0), Duration(seconds(-1)), Duration(hours(24)) + Duration(1)}) {
      SessionConfig config;
      config.*time = wrong;
      EXPECT_EQ(check(config).code, Errc::bad_configuration) << name;
      EXPECT_EQ(check(config).detail.find("amst." + std::string(name) + " is "), 0u) << check(config).detail;
    }
}

TEST(Options, TheLargestValuesWork) {
  SessionConfig config;
  config.chunk_max = MiB(64);
  config.send_window = config.receive_window = MiB(128);
  config.resume_timeout = hours(24);
  config.close_timeout = Duration(1);
  EXPECT_EQ(check(config).detail, "");
}

TEST(Options, ARefusalSaysTheValueAndWhatWouldBeRight) {
  EXPECT_EQ(check(SessionConfig{.streams_min = 9}).detail, "amst.streams_min is 9; expected 0 to streams (8)");
  EXPECT_EQ(check(SessionConfig{.chunk_max = MiB(65)}).detail, "amst.chunk_max is 65 MiB; expected 1 B to 64 MiB");
  EXPECT_EQ(check(SessionConfig{.receive_window = MiB(7)}).detail,
            "amst.receive_window is 7 MiB; expected at least twice chunk_max (4 MiB)");
  EXPECT_EQ(check(SessionConfig{.heartbeat = seconds(3)}).detail,
            "amst.silence_limit is 2 s; expected at least two heartbeats (3 s)");
  EXPECT_EQ(check(SessionConfig{.close_timeout = hours(25)}).detail,
            "amst.close_timeout is 25 h; expected more than 0 and at most 24 h");
}

TEST(Options, StatesHaveTheirNames) {
  EXPECT_EQ(name_of(State::connected), "connected");
  EXPECT_EQ(name_of(State::suspended), "suspended");
  EXPECT_EQ(name_of(State::closed), "closed");
}

}  // namespace
}  // namespace dwcp::amst
