// A task's failure as a value, for callers that must clean up or retry.
#pragma once

#include <boost/asio/error.hpp>
#include "engine/base/error.hpp"
#include "engine/platform/task.hpp"

namespace dwcp::replication {

// The code is empty on success. Cancellation is still thrown.
inline Task<Failure> attempt(Task<void> task) {
  try {
    co_await std::move(task);
  } catch (const Error& error) {
    co_return Failure(error.code(), error.detail());
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    co_return Failure(error.code(), error.what());
  }
  co_return Failure();
}

}  // namespace dwcp::replication
