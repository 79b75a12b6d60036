#include "engine/cache/service.hpp"

namespace dwcp::cache {

std::shared_ptr<Partition> Caching::cache_for(const NodeId& sender) const {
  return service_ ? service_->partition(sender) : nullptr;
}

Service::Service(platform::Platform& platform, Caching& host, Bytes capacity, DomainOf domain_of)
    : platform_(platform),
      host_(host),
      domain_of_(std::move(domain_of)),
      store_(capacity > Bytes(0) ? std::make_shared<Store>(platform, host.cache_storage(), capacity) : nullptr),
      changed_(platform, platform.control()) {}

std::shared_ptr<Partition> Service::partition(const NodeId& sender) const {
  return store_ ? std::make_shared<Partition>(platform_, store_, domain_of_(sender)) : nullptr;
}

Task<void> Service::run() {
  co_await store_->load();
  for (;;) {
    while (!scan_ || !warming_) co_await changed_.wait();
    Warming& job = *warming_;
    try {
      co_await read_image(job);
    } catch (const Error& error) {
      job.error = error.detail();
    }
    job.running = false;
    platform_.record("cache.warmed", {{"image", job.image}, {"added_bytes", job.added}, {"error", job.error}});
    changed_.notify_all();
  }
}

Task<void> Service::read_image(Warming& job) {
  const std::shared_ptr<ImageScan> scan = std::exchange(scan_, nullptr);
  const Bytes capacity = usage().capacity;
  while (job.read < job.size && job.error.empty()) {
    const Slice blocks = co_await scan->next();
    const Result<Bytes> added = co_await store_->add(job.domain, blocks);
    job.added += added.value();
    job.read = scan->position();
    // From here on the image would only evict itself.
    if (job.added.value > capacity.value / segment_size * segment_blocks * block_size)
      throw Error(Errc::out_of_budget, "its data does not fit into " + to_string(capacity) + "; raise cache.size");
  }
}

Task<void> Service::warm(std::string image, NodeId sender) {
  if (!store_)
    throw Error(ErrorKind::not_enabled,
                "the content cache is off; set 'cache: {size: 10GiB}' in the host's configuration");
  std::shared_ptr<ImageScan> scan = co_await host_.scan_image(image);
  if (warming_ && warming_->running)
    throw Error(Errc::already_exists, "the cache is being warmed with '" + warming_->image + "'; retry afterwards");
  const auto id = static_cast<std::uint32_t>(random_word(platform_));  // exact in every JSON parser
  warming_ = Warming{id, std::move(image), domain_of_(sender), scan->size()};
  scan_ = std::move(scan);
  changed_.notify_all();
}

Task<void> Service::clear(std::optional<std::string> domain) {
  if (store_) co_await store_->load();
  if (domain && !usage().domains.contains(*domain))
    throw Error(Errc::not_found, "the cache has no trust domain '" + *domain + "'; 'dwcp cache status' lists them");
  while (warming_ && warming_->running && (!domain || warming_->domain == *domain)) {
    warming_->error = "the cache was cleared";
    co_await changed_.wait();
  }
  const auto store = store_ ? store_ : std::make_shared<Store>(platform_, host_.cache_storage(), Bytes(0));
  co_await store->clear(std::move(domain));
}

}  // namespace dwcp::cache
