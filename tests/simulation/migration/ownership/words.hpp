// The text of scripts: commands as they are read, and what happens as it is written down.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/migration/agent.hpp"
#include "engine/migration/handover/ledger.hpp"
#include "engine/migration/wire/messages.hpp"

namespace dwcp::migration::test {

// "say Commit epoch=2 cluster": words, and settings. Its functions throw Error(bad_value) for what makes no sense.
class Command {
 public:
  explicit Command(const std::string& line);
  // Empty beyond the last.
  std::string word(std::size_t index) const { return index < words_.size() ? words_[index] : ""; }
  bool has(const std::string& flag) const;
  std::string text(const std::string& key, const std::string& otherwise) const;
  unsigned number(const std::string& key, unsigned otherwise) const;
  Duration time(const std::string& key, Duration otherwise) const;
  Bytes size(const std::string& key, Bytes otherwise) const;

  VmId vm() const { return VmId(text("vm", "web")); }
  Epoch epoch() const { return Epoch(std::stoull(text("epoch", "1"))); }
  Movement movement() const;
  GuestInfo guest() const;
  Entry entry() const;
  ByteVector message() const;

 private:
  std::vector<std::string> words_;
  std::map<std::string, std::string> settings_;
};

Errc error_named(const std::string& name);

// Times are cut to tenths of a second, which neither the path nor the journal's disk shows in.
std::string tenths(Duration time);
std::string words_of(GuestState state);
std::string words_of(Verdict verdict);
std::string words_of(const Entry& entry);
std::string words_of(const Move& move);
std::string words_of(const MoveOptions& options);
std::string words_of(const Message& message);
std::string words_of(const Report& report);
std::string words_of(const HandOver& hand_over);
std::string words_of(const platform::Record& record);
// Of the exception that is being handled.
std::string words_of_failure();

}  // namespace dwcp::migration::test
