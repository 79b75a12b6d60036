// Who wanted what, from where, and what came of it: kept in the state folder, bounded, and hard to change unseen
// (audit_chain.hpp).
#pragma once

#include <deque>

#include "engine/api/audit_chain.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::api {

class AuditLog {
 public:
  static constexpr Bytes file_max = MiB(4);         // then another begins
  static constexpr std::size_t files_max = 8;       // the oldest goes
  static constexpr std::size_t waiting_max = 1024;  // entries; more are counted, and that is an entry
  static constexpr const char* folder = "audit";

  explicit AuditLog(platform::Platform& platform) : platform_(platform), changed_(platform, platform.control()) {}

  void note(AuditEntry entry);
  // Called with the newest line after each durable write.
  void on_written(std::function<void(std::string_view)> callback) { on_written_ = std::move(callback); }
  // Writes what is noted, until cancelled. A storage that fails is told of as the record "audit.not_written".
  Task<void> run();

 private:
  Task<void> go_on();
  Task<void> begin_file();
  Task<void> write_waiting();

  platform::Platform& platform_;
  platform::Event changed_;
  std::deque<AuditEntry> waiting_;
  std::size_t left_out_ = 0;
  AuditChain chain_;
  std::string name_;  // of the file
  std::shared_ptr<platform::File> file_;
  Bytes size_{0};
  std::function<void(std::string_view)> on_written_;
};

}  // namespace dwcp::api
