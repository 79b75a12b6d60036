#include "engine/cache/partition.hpp"

namespace dwcp::cache {

Task<Found> Partition::find(Query query) {
  wanted_ += Bytes(query.nonzero().count() * block_size);
  Found result = co_await store_->find(domain_, std::move(query));
  hits_ += Bytes(result.reply.found.count() * block_size);
  co_return result;
}

Task<void> Partition::add(Slice blocks) {
  if (blocks.empty()) co_return;
  [[maybe_unused]] const Result<Bytes> logged_by_store = co_await store_->add(domain_, std::move(blocks));
}

void Partition::report(const VmId& vm) const {
  if (wanted_ == Bytes(0)) return;
  platform_.record("cache.used",
                   {{"vm", vm.text}, {"domain", domain_}, {"hit_bytes", hits_}, {"miss_bytes", wanted_ - hits_}});
}

}  // namespace dwcp::cache
