#include "engine/api/audit_chain.hpp"

#include "engine/api/json_text.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::api {
namespace {

constexpr std::string_view digest_key = ",\"digest\":\"";
constexpr std::size_t tail_size = digest_key.size() + 64 + 2;  // "}

// A line without its digest; empty: it has none.
std::string_view said_in(std::string_view line) {
  if (line.size() <= tail_size || !line.ends_with("\"}")) return {};
  const std::string_view tail = line.substr(line.size() - tail_size);
  return tail.starts_with(digest_key) ? line.substr(0, line.size() - tail_size) : std::string_view();
}

std::string_view digest_in(std::string_view line) { return line.substr(line.size() - 66, 64); }

std::string digest_of(std::string_view before, std::string_view said) {
  return security::sha256(std::string(before) + "\n" + std::string(said));
}

}  // namespace

AuditChain::AuditChain(std::string_view last_line) {
  if (said_in(last_line).empty()) return;
  const Json json = Json::parse(last_line, nullptr, false);
  if (!json.is_object() || !json.contains("entry") || !json["entry"].is_number_unsigned()) return;
  number_ = json["entry"];
  digest_ = digest_in(last_line);
}

std::string AuditChain::add(const AuditEntry& entry) {
  std::string line = to_text({{"entry", ++number_},
                              {"time", entry.time},
                              {"who", entry.who},
                              {"role", entry.role},
                              {"from", entry.from},
                              {"what", entry.what},
                              {"about", entry.about},
                              {"status", entry.status}});
  line.pop_back();
  digest_ = digest_of(digest_, line);
  return line + std::string(digest_key) + digest_ + "\"}\n";
}

AuditVerdict verify_audit(const std::vector<std::pair<std::string, std::string>>& files) {
  AuditVerdict verdict;
  std::string before;  // digest
  for (const auto& [name, content] : files) {
    std::size_t number = 0;
    for (std::size_t at = 0; at < content.size();) {
      const std::size_t end = content.find('\n', at);
      if (end == std::string::npos) break;  // it is being written
      const std::string_view line = std::string_view(content).substr(at, end - at);
      const std::string place = name + ":" + std::to_string(++number) + ": ";
      const std::string_view said = said_in(line);
      const Json json = said.empty() ? Json() : Json::parse(line, nullptr, false);
      if (!json.is_object() || !json.contains("entry") || !json["entry"].is_number_unsigned()) {
        verdict.wrong = place + "not a valid entry";
        return verdict;
      }
      const std::uint64_t entry = json["entry"];
      // Older files are deleted in time: the first entry that is there stands for those before it.
      const bool is_first = verdict.entries == 0;
      if (!is_first && entry != verdict.last + 1)
        verdict.wrong = place + "entry " + std::to_string(entry) + " follows entry " + std::to_string(verdict.last);
      else if ((!is_first || entry == 1) && digest_of(before, said) != digest_in(line))
        verdict.wrong = place + "entry " + std::to_string(entry) + ", or the one before it, was modified";
      if (!verdict.wrong.empty()) return verdict;
      if (is_first) {
        verdict.first = entry;
        verdict.begins = json.value("time", std::string());
      }
      ++verdict.entries;
      verdict.last = entry;
      verdict.ends = json.value("time", std::string());
      before = digest_in(line);
      at = end + 1;
    }
  }
  return verdict;
}

}  // namespace dwcp::api
