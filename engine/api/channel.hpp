// What carries the bytes of one client, and who that is. Used on Platform::control().
#pragma once

#include <optional>
#include <string>

#include "engine/base/bytes.hpp"
#include "engine/platform/buffers.hpp"
#include "engine/platform/task.hpp"
#include "engine/security/role.hpp"

namespace dwcp::api {

class ByteChannel {
 public:
  virtual ~ByteChannel() = default;
  // At least one byte; 0: the client sends nothing more. Throws system_error.
  virtual Task<std::size_t> read_some(MutableByteSpan into) = 0;
  // All of it. Throws system_error.
  virtual Task<void> write(platform::WriteBuffers from) = 0;
  // Nothing more is written; the client may still be sending.
  virtual void end() = 0;
  virtual void close() = 0;
};

struct Caller {
  std::string name;  // as the way in proves it: a person's, or a host's
  std::string from;  // where that is, for the log
  // As the certificate says it; none: on this host, where who may open the socket may do everything.
  std::optional<security::Role> role = {};
  std::string invitation = {};   // a host's that has no certificate yet: it may join, and nothing else
  std::string certificate = {};  // PEM; empty on this host
};

}  // namespace dwcp::api
