// What a person sees of migrations and of an agent's status.
#pragma once

#include <chrono>
#include <string>

#include "engine/node/messages/control.hpp"
#include "reports/result.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

using node::messages::ControlJob;

// A migration of the cluster in the form that the functions below take.
ControlJob job_of(const node::ClusterMigration& migration);

// One line, without a line break, that fits the terminal: a bar, phase, rounds, rate, time left, predicted downtime.
std::string progress_line(const ControlJob& job, const reports::Style& style);
// The same in words, for a log.
std::string progress_words(const ControlJob& job);
// The note and the warning of a staged migration.
std::vector<std::string> staging_remarks(const ControlJob& job);
// Share of the way, 0..1.
double share_done(const ControlJob& job);

// `report` is the JSON of a Report. An empty text gives an empty result.
reports::MigrationResult migration_result(std::string_view report);

// "maintenance", with its owners if the agent names them.
std::string maintenance_text(const node::HostFigures& figures);

// Of a guest: that it starts elsewhere when its host is lost, or why it could not; empty: it is not protected.
std::string protection(bool is_protected, const std::string& tie, const reports::Style& style);

std::string render_status(const node::messages::ControlStatus& status, const reports::Style& style);

// Shows the progress of one migration on standard error: a line that is drawn over itself on a terminal, now and then a
// line elsewhere.
class MigrationProgress {
 public:
  explicit MigrationProgress(bool quiet);
  ~MigrationProgress() { clear(); }
  MigrationProgress(const MigrationProgress&) = delete;
  MigrationProgress& operator=(const MigrationProgress&) = delete;
  void show(const ControlJob& job);
  // Takes the line away, so that something else can be printed.
  void clear();

 private:
  const bool quiet_, terminal_;
  const reports::Style style_;
  bool drawn_ = false;
  std::string phase_, note_;
  int tenth_ = -1;
  std::chrono::steady_clock::time_point last_line_{};
};

}  // namespace dwcp::cli
