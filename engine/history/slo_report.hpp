// The API's object `Slo`. Times are in seconds, because their sums over guests exceed the range of a Duration.
#pragma once

#include "engine/history/segment.hpp"
#include "engine/node/messages/common.hpp"

namespace dwcp::history {

struct BurnRate {
  Duration window{0};
  double rate = 0, threshold = 0;
  bool firing = false;
  void describe(fields::Table& field);
};

struct Availability {
  std::optional<double> availability = {}, availability_min = {};
  double up_s = 0, pause_s = 0, outage_s = 0, unknown_s = 0, stopped_s = 0, presumed_s = 0, budget_s = 0;
  std::optional<double> budget_left = {};
  std::string alert = {};
  std::vector<BurnRate> burn_rates = {};
  void describe(fields::Table& field);
};

struct ServicePeriod {
  Time from = {}, to = {};
  std::string state = {}, host = {}, cause = {};
  bool presumed = false;
  void describe(fields::Table& field);
};

struct GuestSlo {
  std::string guest = {}, uuid = {};
  Availability service = {};
  std::vector<ServicePeriod> periods = {};
  void describe(fields::Table& field);
};

struct IncidentStep {
  Time time = {};
  std::string text = {};
  void describe(fields::Table& field);
};

struct IncidentReport {
  std::string kind = {};
  std::vector<std::string> hosts = {}, guests = {};
  Time started_at = {};
  std::optional<Time> ended_at = {};
  double detect_s = 0;
  std::optional<double> recover_s = {};
  std::vector<IncidentStep> timeline = {};
  void describe(fields::Table& field);
};

struct Slo {
  Time from = {}, to = {};
  std::optional<Time> history_from = {};
  double objective = 0;
  Availability total = {};
  std::optional<double> mttd_s = {}, mttr_s = {};
  std::vector<GuestSlo> guests = {};
  std::vector<IncidentReport> incidents = {};
  std::vector<std::string> missing = {};
  void describe(fields::Table& field);
};

}  // namespace dwcp::history
