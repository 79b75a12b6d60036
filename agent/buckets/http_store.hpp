// Stores over HTTP. Besides archive::Unavailable, they throw the errors of Rejection::raise().
#pragma once

#include "agent/buckets/requests.hpp"

namespace dwcp::agent::buckets {

std::shared_ptr<archive::Store> make_http_store(Requests requests);
// A versioned S3 bucket as it was at `time` by the server's clock. Writes are refused.
std::shared_ptr<archive::Store> make_past_store(Requests requests, std::chrono::sys_seconds time);

// What the result of a download means for Store::get().
std::optional<Slice> object_in(HttpResponse response, archive::ByteRange range);

}  // namespace dwcp::agent::buckets
