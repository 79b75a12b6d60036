// SLOs, evidence, and the history behind them.
#pragma once

#include "engine/api/messages/operation.hpp"
#include "engine/evidence/messages.hpp"
#include "engine/history/slo_report.hpp"

namespace dwcp::fields {

void describe(Table& field, history::SegmentInfo& segment);

}  // namespace dwcp::fields

namespace dwcp::api::v1 {

struct PeriodQuery {
  std::optional<Timestamp> from = {}, to = {};
  void describe(fields::Table& field);
};

struct SloQuery {
  std::optional<Timestamp> from = {}, to = {};
  std::string guest = {};
  std::optional<double> objective = {};
  bool timeline = false;
  void describe(fields::Table& field);
};

struct HistoryIndex {
  Timestamp time = {};
  std::vector<history::SegmentInfo> segments = {};
  void describe(fields::Table& field);
};

struct HistoryTextQuery {
  std::optional<std::uint64_t> offset = {};
  void describe(fields::Table& field);
};

struct HistoryText {
  history::SegmentInfo segment = {};
  std::string text = {};
  void describe(fields::Table& field);
};

inline constexpr Operation<history::Slo, None, SloQuery> get_slo("getSlo", "GET /v1/slo", Role::viewer, 200,
                                                                 "Availability, error budgets and incidents");
inline constexpr Operation<evidence::Evidence, None, PeriodQuery> get_evidence("getEvidence", "GET /v1/evidence",
                                                                               Role::admin, 200,
                                                                               "A signed bundle of audit evidence");
inline constexpr Operation<evidence::HostEvidence, None, PeriodQuery> get_host_evidence(
    "getHostEvidence", "GET /v1/evidence/host", Role::admin, 200, "This host's audit log and software");
inline constexpr Operation<HistoryIndex, None, PeriodQuery> get_history("getHistory", "GET /v1/history", Role::admin,
                                                                        200,
                                                                        "The history segments that this host stores");
inline constexpr Operation<HistoryText, None, HistoryTextQuery> get_history_segment("getHistorySegment",
                                                                                    "GET /v1/history/{id}", Role::admin,
                                                                                    200,
                                                                                    "The lines of a history segment");

}  // namespace dwcp::api::v1
