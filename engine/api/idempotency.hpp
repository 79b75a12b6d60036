// Responses to requests with an Idempotency-Key header (docs/api.md#retry-a-request).
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>

#include "engine/api/message.hpp"
#include "engine/base/units.hpp"

namespace dwcp::api {

// Between agents: "ID.DIGEST" of the client's request, which forwarding may rewrite.
constexpr std::string_view forwarded_key_header = "Dwcp-Request";

class IdempotencyTable {
 public:
  // Beyond any of these limits the oldest responses are dropped.
  static constexpr std::size_t responses_max = 4096;
  static constexpr Bytes size_max = MiB(32);
  static constexpr Duration lifetime = std::chrono::hours(24);

  struct Entry {
    std::string digest;                     // of method, target and body
    std::optional<Response> response = {};  // none: in progress
  };

  std::optional<Entry> find(const std::string& id, TimePoint now);
  // Precondition: `id` is unknown. Follow it with either complete() or abandon().
  void begin(const std::string& id, std::string digest) { entries_[id] = {std::move(digest)}; }
  void complete(const std::string& id, Response response, TimePoint now);
  void abandon(const std::string& id) { entries_.erase(id); }

 private:
  void evict(TimePoint now);

  std::map<std::string, Entry> entries_;
  std::deque<std::pair<TimePoint, std::string>> completed_;  // oldest first
  std::size_t size_ = 0;
};

}  // namespace dwcp::api
