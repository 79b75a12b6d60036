// The interface to an object store. Writes are atomic, and reads and listings are strongly consistent.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/units.hpp"
#include "engine/platform/task.hpp"

namespace dwcp::archive {

// A failure that may pass, such as throttling or a lost connection. The request may have taken effect.
class Unavailable : public Error {
 public:
  explicit Unavailable(const std::string& reason, Duration wait = Duration(0))
      : Error(Errc::unreachable, reason), retry_after(wait) {}
  Duration retry_after;
};

struct ByteRange {
  std::uint64_t offset = 0, length = 0;  // a length of 0: the whole object
};

struct KeyPage {
  std::vector<std::string> keys;  // ascending across pages
  std::string next;               // the token of the next page; empty after the last
};

enum class PutMode : std::uint8_t { overwrite, create };

// Each call is one request. Calls overlap, and throw Unavailable, Error(refused) if access is denied, or another Error.
class Store {
 public:
  virtual ~Store() = default;
  // Returns false if the mode is `create` and the object exists.
  virtual Task<bool> put(std::string key, Slice data, PutMode mode) = 0;
  // Returns none if there is no such object, and fewer bytes if it ends early.
  virtual Task<std::optional<Slice>> get(std::string key, ByteRange range) = 0;
  virtual Task<KeyPage> list(std::string prefix, std::string token) = 0;
  // Like list(), but the keys below one directory of `prefix` may be replaced by one entry, "PREFIXDIRECTORY/".
  virtual Task<KeyPage> list_level(std::string prefix, std::string token) {
    return list(std::move(prefix), std::move(token));
  }
  // A missing object is no error.
  virtual Task<void> remove(std::string key) = 0;
};

}  // namespace dwcp::archive
