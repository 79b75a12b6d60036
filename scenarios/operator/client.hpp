// The operator's API client: waits until an agent is ready, and retries failures that may pass.
#pragma once

#include <list>

#include "scenarios/operator/stage.hpp"

namespace dwcp::scenarios {

class Client {
 public:
  static constexpr Duration retry_interval = std::chrono::milliseconds(500), retry_timeout = std::chrono::minutes(2);
  // Returns the host to ask now, or an empty string to wait.
  using Target = std::function<std::string()>;
  enum class Retry { never, transient, any };

  explicit Client(const Stage& stage) : stage_(stage) {}

  static Target host(std::string name) {
    return [name = std::move(name)] { return name; };
  }
  // `via` if it is not empty. Otherwise the ready hosts other than `except`, a different one for each retry.
  Target any_host(const std::string& via = {}, std::string except = {}) const;
  // `via` if it is not empty. Otherwise the host that runs the VM.
  Target host_of(const std::string& via, std::string vm) const;

  void send(Target target, Call call, Retry retry, OnReply then);
  // As send(). A failure counts as a refused request, and `on_success` is not called then.
  void require(Target target, Call call, Retry retry, Done done, OnReply on_success = {});
  // As send() and require(), for callbacks that read the operation's reply. After a failure, ask() passes an empty one.
  template <class Invocation, class Then>
  void ask(Target target, const Invocation& call, Retry retry, Then then) {
    send(std::move(target), call, retry,
         [then](const Reply& reply) { then(reply, reply.message<typename Invocation::Reply>()); });
  }
  template <class Invocation, class Then>
  void fetch(Target target, const Invocation& call, Retry retry, Done done, Then on_success) {
    require(std::move(target), call, retry, std::move(done),
            [on_success](const Reply& reply) { on_success(reply.message<typename Invocation::Reply>()); });
  }
  // Calls `then` as soon as `condition` holds.
  void when(std::function<bool()> condition, Done then);
  // Call this periodically, and when an agent becomes ready.
  void poll();
  bool is_waiting() const { return !waiting_.empty(); }

 private:
  struct Request;
  void attempt(const std::shared_ptr<Request>& request);

  Stage stage_;
  std::list<std::pair<std::function<bool()>, Done>> waiting_;
};

// Returns a function that calls `done` at its `count`th call. With a count of 0, `done` is called at once.
Done after_all(std::size_t count, Done done);

}  // namespace dwcp::scenarios
