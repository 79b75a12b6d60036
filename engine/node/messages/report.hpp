// A migration's progress and its report, in the API and in the control protocol.
#pragma once

#include "engine/node/messages/common.hpp"

namespace dwcp::fields {

void describe(Table& field, hde::ClassTotals& totals);

}  // namespace dwcp::fields

namespace dwcp::node::messages {

struct StagingStatus {
  migration::StagingState state = migration::StagingState::deferred;
  std::optional<Duration> switchover_in = {}, expires_in = {};
  std::string warning = {};
  void describe(fields::Table& field);
};

struct Progress {
  migration::Phase phase = migration::Phase::starting;
  unsigned round = 0;
  Bytes bytes_sent{0}, bytes_remaining{0}, bytes_wire{0}, disk_bytes_total{0}, disk_bytes_copied{0};
  BitRate goodput{0}, dirty_rate{0};
  Duration downtime_predicted{0};
  std::optional<Duration> eta = {};
  unsigned throttle_percent = 0;
  Duration silent_for{0};
  std::string note = {};
  std::optional<StagingStatus> staging = {};
  void describe(fields::Table& field);
};

struct StagingTotals {
  Duration first_pass{0};
  Bytes bytes_wire{0};
  Duration switchover{0};
  void describe(fields::Table& field);
};

struct InitialForecast {
  pba::MigrationForecast::Ends ends = pba::MigrationForecast::Ends::perhaps;
  Duration after{0};
  pba::Range<Duration> total_time = {}, downtime = {};
  pba::Range<Bytes> bytes_wire = {};
  void describe(fields::Table& field);
};

struct ReportForecast {
  Duration downtime{0}, downtime_max{0};
  std::optional<InitialForecast> before = {};
  void describe(fields::Table& field);
};

struct PageClasses {
  hde::ClassTotals overhead = {};
  hde::ClassStats pages = {};
  void describe(fields::Table& field);
};

struct Report {
  std::string vm = {}, from = {}, to = {}, outcome = {}, reason = {};
  Duration total_time{0}, downtime{0};
  std::string movement = {};
  unsigned rounds = 0, throttle_percent = 0;
  bool forced_stop = false;
  unsigned switchovers_abandoned = 0;
  bool direct = false;
  std::string direct_obstacle = {}, security = {}, path = {};
  Bytes bytes_memory{0}, bytes_guest{0}, bytes_wire{0}, bytes_resent{0};
  BitRate goodput{0};
  Bytes bytes_acknowledged{0}, disk_bytes{0};
  BitRate dirty_rate{0}, bandwidth_max{0};
  ReportForecast forecast = {};
  PageClasses classes = {};
  std::optional<StagingTotals> staging = {};
  std::string downtime_note = {};
  std::vector<std::string> warnings = {};
  void describe(fields::Table& field);
};

Progress progress_of(const migration::Progress& progress);
// Nothing if too little was known.
std::optional<InitialForecast> initial_forecast_of(const Job& job);
// `host` is this host's name.
Report report_of(const Job& job, const std::string& host);

}  // namespace dwcp::node::messages
