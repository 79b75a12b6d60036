// Why a server rejected a request, and what the operator can do about it. Pure.
#pragma once

#include "agent/buckets/dialect.hpp"

namespace dwcp::agent::buckets {

enum class Cause : std::uint8_t {
  transient,    // throttling, a server's or gateway's fault, an upload damaged in transit
  expired,      // a session token or SAS token
  redirected,   // for now
  full,         // a quota, or the server's disks
  immutable,    // a retention period or legal hold protects the object
  archived,     // the object is in a tier that must be restored before it is read
  clock,        // the request's date is too far from the server's
  credentials,  // unknown key, or wrong signature
  denied,       // valid credentials, as far as the server tells
  unsupported,
  wrong_region,
  path_style,  // the server takes only virtual-host URLs
  no_bucket,
  unknown
};

struct Rejection {
  Cause cause = Cause::unknown;
  std::string text;  // the server's status and words, and the advice
  Duration retry_after{0};

  bool may_pass() const { return cause == Cause::transient || cause == Cause::expired || cause == Cause::redirected; }
  // Throws archive::Unavailable if it may pass. Otherwise the Error is storage_full (full), already_exists (immutable),
  // storage_failed (archived), refused (clock, credentials, denied) or bad_configuration.
  [[noreturn]] void raise() const;
};

Rejection explain(const archive::BucketUrl& url, const Operation& operation, const HttpResponse& response);

}  // namespace dwcp::agent::buckets
