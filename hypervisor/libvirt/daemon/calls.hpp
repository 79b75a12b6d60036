// Blocking libvirt calls off the control executor, with their results and errors as the engine has them.
#pragma once

#include <libvirt/libvirt.h>

#include <boost/asio/strand.hpp>
#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "engine/platform/crossing.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/platform.hpp"
#include "hypervisor/libvirt/daemon/capabilities.hpp"

namespace dwcp::libvirt {

using Connection = std::shared_ptr<virConnect>;
struct FreeDomain {
  void operator()(virDomainPtr domain) const { virDomainFree(domain); }
};
using Domain = std::unique_ptr<virDomain, FreeDomain>;

// What libvirt gives as a reason under this number (VIR_ERR_...), and what helps where that does not tell.
std::string with_remedy(int code, std::string reason);
// What libvirt said last on this thread, as an error that begins with `what`.
[[noreturn]] void throw_last(ErrorCode code, const std::string& what);
[[noreturn]] inline void throw_last(Errc code, const std::string& what) { throw_last(make_error_code(code), what); }
[[noreturn]] inline void throw_last(ErrorKind kind, const std::string& what) { throw_last(code_of(kind), what); }
// What libvirt allocated, and gives away; empty when it gave nothing.
std::string text_of(char* given);
// Whether libvirt's last error on this thread says that there is no such domain.
bool last_is_no_domain();

// Throws Error(unreachable).
Connection open_connection(const std::string& uri);
// Null when there is none.
Domain look_up(virConnectPtr connection, const VmId& vm);
// Throws Error(not_found).
Domain must_find(virConnectPtr connection, const VmId& vm);
std::string uuid_of(virDomainPtr domain);

// The host's daemon. Each call that is under way has a thread and a connection to itself: a guest whose QEMU does not
// answer holds up nobody else's calls, and a daemon serves few calls of one client at once.
class Calls {
 public:
  static constexpr std::size_t threads = 16;  // the most calls at once, by default
  static constexpr Duration away_max = std::chrono::minutes(1);

  explicit Calls(std::string uri);
  Calls(std::string uri, std::size_t thread_count);
  // The constructors above connect, and so block. This one leaves that to the first call.
  struct Lazy {};
  Calls(std::string uri, std::size_t thread_count, Lazy lazy);
  ~Calls();

  // Runs call(connection) and returns what it returned, or rethrows. When the daemon turns out to have gone since the
  // last call, as when it was restarted, the call runs once more on a new connection: it must bear that. A cancelled
  // caller waits for its end.
  template <class Call>
  Task<std::invoke_result_t<Call, virConnectPtr>> run(Call call) {
    const Executor there = asio::make_strand(pool_.get_executor());
    co_return co_await platform::on(there, body(std::move(call)));
  }

  // For what must be done: waits for a daemon that is being restarted, away_max at the most, and asks again.
  template <class Call>
  Task<std::invoke_result_t<Call, virConnectPtr>> insist(platform::Platform& platform, Call call) {
    for (const TimePoint deadline = platform.now() + away_max;;) {
      try {
        co_return co_await run(call);
      } catch (const Error& error) {
        if (error.code() != Errc::unreachable || platform.now() > deadline) throw;
      }
      co_await platform::sleep_for(platform, ask_again);
    }
  }
  const std::string& uri() const { return uri_; }
  // On any thread. Throws Error(hypervisor_failed).
  Capabilities capabilities(virConnectPtr connection);

 private:
  static constexpr Duration ask_again = std::chrono::milliseconds(200);

  // A connection for the time of one call.
  class Loan {
   public:
    Loan(Calls& calls, Connection connection) : calls_(calls), connection_(std::move(connection)) {}
    ~Loan() { calls_.give_back(std::move(connection_)); }
    Loan(const Loan&) = delete;
    Loan& operator=(const Loan&) = delete;
    virConnectPtr get() const { return connection_.get(); }

   private:
    Calls& calls_;
    Connection connection_;
  };

  template <class Call>
  Task<std::invoke_result_t<Call, virConnectPtr>> body(Call call) {
    std::exception_ptr failure;
    {
      const Loan loan(*this, take());
      try {
        co_return call(loan.get());
      } catch (const Error&) {
        failure = std::current_exception();
      }
      if (virConnectIsAlive(loan.get()) == 1) std::rethrow_exception(failure);
    }
    const Loan loan(*this, open_connection(uri_));
    co_return call(loan.get());
  }
  Connection take();
  void give_back(Connection connection);

  std::string uri_;
  std::mutex changing_;
  std::vector<Connection> idle_;
  std::optional<Capabilities> capabilities_;
  asio::thread_pool pool_;
};

}  // namespace dwcp::libvirt
