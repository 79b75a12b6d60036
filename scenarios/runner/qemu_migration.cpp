#include "scenarios/runner/qemu_migration.hpp"

#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "engine/hde/codec.hpp"
#include "engine/migration/page_sample.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/filler.hpp"
#include "engine/platform/scope.hpp"
#include "hypervisor/model/extent_scanner.hpp"

namespace dwcp::scenarios {
namespace {

constexpr Bytes multifd_packet = KiB(512), page_header{8};
constexpr Duration bandwidth_period = std::chrono::milliseconds(100);
// libvirt's connection, its feature checks and Prepare; then the TLS handshake of QEMU's channels.
constexpr unsigned libvirt_round_trips = 10, handshake_round_trips = 2;
// QEMU itself never gives up.
constexpr Duration qemu_patience_min = std::chrono::seconds(30);
constexpr int qemu_patience_passes = 5;

// Filler never reaches the reader, so each byte that does is a request, and follows all filler before it.
Task<void> answer_requests(platform::Stream stream) {
  std::array<std::byte, 1> request{};
  try {
    for (;;) {
      co_await asio::async_read(stream, asio::buffer(request), asio::use_awaitable);
      co_await asio::async_write(stream, asio::buffer(request), asio::use_awaitable);
    }
  } catch (const boost::system::system_error&) {
    co_return;  // the migration has ended
  }
}

class QemuMigration {
 public:
  QemuMigration(platform::Platform& platform, QemuOrder order, reports::MigrationResult& result)
      : platform_(platform), order_(std::move(order)), result_(result), guest_(order_.guest, order_.seed) {}

  Task<void> run() {
    const TimePoint began = platform_.now();
    guest_.run(TimePoint());
    platform::Stream libvirt = co_await connect();
    co_await round_trips(libvirt, libvirt_round_trips);
    co_await platform::sleep_for(platform_, order_.setup);
    if (order_.disks > Bytes(0)) co_await mirror_disks();
    copy_began_ = period_began_ = platform_.now();
    period_wire_ = result_.bytes_wire;
    guest_.sync(copy_began_);
    guest_.track();
    extents_.emplace(guest_, copy_began_);
    result_.rounds = 1;
    std::function<Task<void>(platform::Scope&)> channels = [this](platform::Scope& scope) -> Task<void> {
      for (unsigned i = 0; i < order_.method.channels; ++i) scope.spawn(send_pages(i == 0));
      co_return;
    };
    co_await platform::in_scope(platform_, std::move(channels));
    if (!gave_up_) {
      co_await platform::sleep_for(platform_, order_.load);
      result_.downtime = platform_.now() - *stopped_;  // Finish travels as long as the last answer did
      co_await round_trips(libvirt, 1);
    }
    result_.outcome = gave_up_ ? "rolled_back" : "completed";
    result_.total_time = platform_.now() - began;
  }

 private:
  Task<platform::Stream> connect() {
    const platform::StreamOptions options;
    co_return co_await platform_.connect(order_.destination, options, platform_.control());
  }

  static Task<void> round_trips(platform::Stream& stream, unsigned count) {
    std::array<std::byte, 1> request{};
    for (unsigned i = 0; i < count; ++i) {
      co_await asio::async_write(stream, asio::buffer(request), asio::use_awaitable);
      co_await asio::async_read(stream, asio::buffer(request), asio::use_awaitable);
    }
  }

  Task<void> send(platform::Stream& stream, Bytes size) {
    while (size > Bytes(0)) {
      const Slice piece = platform::filler(std::min(size, platform::filler_max));
      co_await asio::async_write(stream, asio::buffer(piece.bytes().data(), piece.size()), asio::use_awaitable);
      size -= Bytes(piece.size());
      result_.bytes_wire += Bytes(piece.size());
    }
  }

  // --copy-storage-all: uncompressed, over one connection, until the mirror has caught up.
  Task<void> mirror_disks() {
    platform::Stream stream = co_await connect();
    co_await round_trips(stream, handshake_round_trips);
    for (Bytes left = order_.disks; left > Bytes(0) && !gave_up_;) {
      const TimePoint began = platform_.now();
      co_await send(stream, left);
      const Bytes written = std::min(order_.disks, bytes_in(platform_.now() - began, order_.disk_writes));
      left = written < multifd_packet ? Bytes(0) : written;
      gave_up_ = result_.bytes_wire > order_.disks * (1 + qemu_patience_passes) && left > Bytes(0);
    }
    co_await round_trips(stream, 1);
  }

  // QEMU compares the uncompressed size of the dirty pages with what the wire carried in its last period.
  void decide() {
    const TimePoint now = platform_.now();
    if (now - period_began_ >= bandwidth_period) {
      threshold_ = bytes_in(result_.downtime_wanted, rate_of(result_.bytes_wire - period_wire_, now - period_began_));
      period_began_ = now;
      period_wire_ = result_.bytes_wire;
    }
    const auto fits = [this] { return page_size * guest_.dirty_frames() <= threshold_; };
    if (first_pass_ && now - copy_began_ > std::max(qemu_patience_min, *first_pass_ * (1 + qemu_patience_passes)))
      gave_up_ = true;
    if (!fits()) return;
    if (!first_pass_) first_pass_ = now - copy_began_;
    guest_.sync(now);
    ++result_.rounds;
    if (!fits()) return;
    guest_.pause(now);
    stopped_ = now;
  }

  Task<void> send_pages(bool with_devices) {
    platform::Stream stream = co_await connect();
    co_await round_trips(stream, handshake_round_trips);
    for (;;) {
      if (!stopped_) decide();
      if (gave_up_) co_return;
      if (guest_.dirty_frames() == 0) break;
      const Bytes size = co_await pack(extents_->take(multifd_packet));
      co_await send(stream, size);
    }
    if (with_devices) co_await send(stream, order_.guest->config().device_state);
    co_await round_trips(stream, 1);
  }

  // Returns the size on the wire.
  Task<Bytes> pack(migration::MemoryExtent extent) {
    Bytes content{0}, wire = page_header * extent.pages();
    const auto add = [&](migration::PageSample& sample, std::uint64_t pages) {
      content += sample.content_of(pages);
      wire += order_.method.zstd ? sample.compressed_size(hde::Codec::zstd1, sample.content_of(pages))
                                 : sample.content_of(pages);
    };
    std::uint64_t writes = 0;
    for (const auto& page : extent.rewritten) writes += page.writes;
    add(extents_->sample(static_cast<unsigned>(writes / std::max<std::uint64_t>(extent.pages(), 1))),
        extent.pages() - extent.cached_pages);
    if (extent.cached_pages > 0) add(extents_->cached_sample(), extent.cached_pages);
    result_.bytes_guest += page_size * extent.pages();
    WorkList work{{platform::WorkKind::zero_check, 0, page_size * extent.pages() - content}};
    if (order_.method.zstd) work.push_back(hde::compress_work(hde::Codec::zstd1, content.value));
    std::function<WorkList()> job = [work] { return work; };
    co_await platform_.compute().run("qemu", std::move(job));
    co_return wire;
  }

  platform::Platform& platform_;
  const QemuOrder order_;
  reports::MigrationResult& result_;
  model::Guest guest_;
  std::optional<model::ExtentScanner> extents_;
  TimePoint copy_began_{}, period_began_{};
  Bytes period_wire_{0}, threshold_{0};
  std::optional<Duration> first_pass_;
  std::optional<TimePoint> stopped_;
  bool gave_up_ = false;
};

}  // namespace

Task<void> serve_qemu(platform::Platform& platform, std::uint16_t port) {
  const platform::Endpoint any{asio::ip::address_v4::any(), port};
  const platform::StreamOptions options;
  const auto listener = platform.listen(any, options);
  platform::Scope connections(platform, platform.control());
  for (;;) {
    platform::Stream stream = co_await listener->accept(platform.control());
    connections.spawn(answer_requests(std::move(stream)));
  }
}

Task<void> migrate_with_qemu(platform::Platform& platform, QemuOrder order, reports::MigrationResult& result) {
  QemuMigration migration(platform, std::move(order), result);
  co_await migration.run();
}

}  // namespace dwcp::scenarios
