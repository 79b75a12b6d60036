#include "engine/migration/destination/lookup_server.hpp"

#include "engine/migration/wire/stream_chunks.hpp"

namespace dwcp::migration {

Task<void> LookupServer::open(platform::Platform& platform, std::shared_ptr<lookup::Disks> disks, VmId vm,
                              const std::string& uuid) {
  responder_ = std::make_shared<lookup::Responder>(platform, std::move(disks), std::move(vm), uuid);
  return lookup::Responder::run(responder_);
}

void LookupServer::take(const amst::Delivery& query) {
  session_->release(query.sequence);
  if (responder_) responder_->take(query.payload.bytes());
}

Task<void> LookupServer::run(Apply apply) {
  const amst::ChunkOptions options{.channel = lookup_channel, .priority = amst::Priority::requested};
  for (;;) {
    lookup::Resolution next = co_await responder_->next();
    const auto resolution = std::make_shared<const lookup::Resolution>(std::move(next));
    if (!resolution->pages.empty()) co_await apply(resolution);
    std::vector<Slice> payload(1, Slice::adopt(lookup::encode(resolution->answer)));
    co_await session_->send(options, std::move(payload));
  }
}

void LookupServer::stop() {
  if (responder_) responder_->stop();
}

}  // namespace dwcp::migration
