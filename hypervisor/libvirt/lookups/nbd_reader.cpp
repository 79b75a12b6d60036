#include "hypervisor/libvirt/lookups/nbd_reader.hpp"

#include "engine/platform/crossing.hpp"

namespace dwcp::libvirt {

Task<void> NbdReader::with_connection(const Call& call) {
  constexpr unsigned connections_max = 4;
  while (busy_ == connections_max) co_await freed_.wait();
  std::unique_ptr<replicas::OpenImage> kept;
  if (!idle_.empty()) {
    kept = std::move(idle_.back());
    idle_.pop_back();
  }
  const std::function<void()> job = [&] {
    auto server = kept ? std::move(kept) : std::make_unique<replicas::OpenImage>(context_, image_, mode_);
    call(server->client());
    kept = std::move(server);  // unless it has failed
  };
  ++busy_;
  const auto outcome = co_await platform::outcome_of(context_.with_disks(job));
  --busy_;
  freed_.notify_all();
  if (kept) idle_.push_back(std::move(kept));
  if (outcome.failure) std::rethrow_exception(outcome.failure);
}

Task<Bytes> NbdReader::size() {
  Bytes found{0};
  const Call call = [&](replicas::NbdClient& client) { found = client.size(); };
  co_await with_connection(call);
  co_return found;
}

Task<void> NbdReader::read(const std::vector<ImageChain::Unread>& parts) {
  const Call call = [&](replicas::NbdClient& client) {
    const std::uint64_t end = client.size().value;
    std::vector<replicas::NbdClient::Read> reads;
    for (const ImageChain::Unread& part : parts) {
      const std::size_t present = std::min(part.into.size(), end - std::min(end, part.offset));
      std::ranges::fill(part.into.subspan(present), std::byte{0});
      reads.push_back({part.offset, part.into.first(present)});
    }
    client.read(reads);
  };
  co_await with_connection(call);
}

Task<lookup::Allocation> NbdReader::allocated(std::uint64_t offset) {
  lookup::Allocation allocation;
  const Call call = [&](replicas::NbdClient& client) {
    constexpr std::uint64_t span = GiB(1).value;  // a scan asks again whenever it has read that much
    const replicas::ExtentPage page = client.extents(offset, offset + span);
    allocation.end = page.end < client.size().value ? page.end : std::max(image_size_max, offset + 1);
    for (const replicas::Extent& extent : page.extents) allocation.ranges.push_back({extent.offset, extent.length});
  };
  co_await with_connection(call);
  co_return allocation;
}

Task<void> NbdReader::close() {
  while (busy_ > 0) co_await freed_.wait();
  auto servers = std::exchange(idle_, {});
  const std::function<void()> job = [&] {
    for (const auto& server : servers) server->release();
  };
  if (!servers.empty()) co_await context_.with_disks(job);
}

}  // namespace dwcp::libvirt
