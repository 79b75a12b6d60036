// What is asked of etcd, and what it says: the JSON of its gateway (etcd 3.4, "gRPC gateway"), whose bytes are base64
// and whose long numbers are texts.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/error.hpp"

namespace dwcp::acp::etcd {

using StoreRevision = std::int64_t;  // as etcd counts; 0: of a key that is not there

struct Entry {
  std::string key;
  std::optional<ByteVector> value;  // none: it is not there
  StoreRevision written = 0;        // or removed; of a basis 0: it is not there
};

// At most some 6 MB of JSON, well below the client's limit for a response.
inline constexpr std::size_t page_entries_max = 1000;
struct PageStart {
  std::string after_key = {};  // empty: the first page
  StoreRevision revision = 0;  // of the first page, so that all pages show one state
};
// One page of all below `prefix` that was written after `seen`.
std::string range_request(std::string_view prefix, StoreRevision seen, const PageStart& start = {});
// From that revision on.
std::string watch_request(std::string_view prefix, StoreRevision from);
// If `basis` is as it was written then, `changes` are made; else all of it is read.
std::string transaction_request(const std::vector<Entry>& basis, const std::vector<Entry>& changes);
std::string user_request(std::string_view name, std::string_view password);

struct Entries {
  StoreRevision revision = 0;  // of the store
  std::vector<Entry> entries;
  bool more = false;  // another page follows
};
struct Transaction {
  StoreRevision revision = 0;
  bool succeeded = false;
  std::vector<Entry> read;  // the basis, as it is
};
struct News {
  StoreRevision revision = 0;
  std::vector<Entry> entries;
  bool compacted = false;  // what was asked for is not kept any more
  std::string refused;     // why nothing more comes
};
struct Refusal {
  int code = 0;  // gRPC's
  std::string message;
};

// Errors: protocol_error: no etcd says so.
Result<Entries> parse_entries(std::string_view text);
Result<Transaction> parse_transaction(std::string_view text, const std::vector<Entry>& basis);
Result<News> parse_news(std::string_view line);
Result<std::string> parse_token(std::string_view text);
Result<std::set<std::string>> parse_alarms(std::string_view text);
Refusal parse_refusal(std::string_view text);  // of whatever it is

}  // namespace dwcp::acp::etcd
