// Passes the source's lookups to a responder, and its pages and answers on.
#pragma once

#include "engine/amst/session.hpp"
#include "engine/lookup/responder.hpp"

namespace dwcp::migration {

class LookupServer {
 public:
  using Apply = std::function<Task<void>(std::shared_ptr<const lookup::Resolution>)>;

  explicit LookupServer(std::shared_ptr<amst::Session> session) : session_(std::move(session)) {}

  // Returns Responder::run().
  Task<void> open(platform::Platform& platform, std::shared_ptr<lookup::Disks> disks, VmId vm, const std::string& uuid);
  bool is_open() const { return responder_ != nullptr; }
  // Releases the chunk at once, so that the stream's tail never waits for a disk. Without disks there is no answer.
  void take(const amst::Delivery& query);
  // Until it is cancelled. Precondition: is_open().
  Task<void> run(Apply apply);
  void stop();
  std::string failure() const { return responder_ ? responder_->first_failure() : ""; }

 private:
  const std::shared_ptr<amst::Session> session_;
  std::shared_ptr<lookup::Responder> responder_;
};

}  // namespace dwcp::migration
