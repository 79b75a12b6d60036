// Sessions in one process over the kernel's sockets.
#pragma once

#include <gtest/gtest.h>

#include "engine/amst/session.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::amst {

using platform::native::error_of;
using platform::native::NativePlatform;

inline const Identity client_identity{NodeId("left"), "test"};
inline const Identity server_identity{NodeId("right"), "test"};

struct Pair {
  std::shared_ptr<Session> client, server;
};

class Loopback : public ::testing::Test {
 protected:
  static constexpr Duration patience = std::chrono::seconds(60);

  void run(std::function<Task<void>()> body) {
    platform_.run(platform::with_deadline(platform_, patience, "test", body()));
  }
  Acceptor acceptor(SessionConfig config = {}) {
    return Acceptor(platform_, {{asio::ip::address_v4::loopback(), 0}}, server_identity, config);
  }
  Task<Pair> pair(Acceptor& acceptor, SessionConfig config = {}) {
    Pair p;
    p.client = co_await connect(platform_, acceptor.local(), client_identity, config);
    p.server = co_await acceptor.accept();
    co_return p;
  }

  unsigned accepts_failed_ = 0;
  const platform::RecordSink note_ = [this](const platform::Record& record) {
    if (record.name == "amst.accept_failed") ++accepts_failed_;
  };
  NativePlatform platform_{{.root = ".", .lanes = 2, .compute_threads = 1, .seed = 7, .on_record = note_}};
};

inline Task<ErrorCode> error_or(Task<ErrorCode> task) {
  try {
    co_return co_await std::move(task);
  } catch (const boost::system::system_error& error) {
    co_return error.code();
  }
}

inline Task<void> take_message(std::shared_ptr<Session> session) { co_await session->receive_message(); }

}  // namespace dwcp::amst
