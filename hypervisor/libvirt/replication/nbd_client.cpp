#include "hypervisor/libvirt/replication/nbd_client.hpp"

#include <libnbd.h>

#include <algorithm>
#include <cerrno>

#include "engine/base/error.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr std::size_t requests_max = 16;  // as many as QEMU serves at once
constexpr std::uint64_t payload_max = MiB(4).value, range_max = GiB(1).value, page_range = GiB(64).value;
constexpr std::size_t page_extents = 4096;
constexpr std::uint32_t dirty_flag = 1;

struct BlockStatus {
  std::uint64_t limit;
  ExtentPage page;
};

int collect_status(void* data, const char* context, std::uint64_t /*offset*/, std::uint32_t* entries, std::size_t count,
                   int* /*error*/) {
  auto& [limit, page] = *static_cast<BlockStatus*>(data);
  const bool allocation = std::string_view(context) == LIBNBD_CONTEXT_BASE_ALLOCATION;
  for (std::size_t i = 0; i + 1 < count && page.end < limit; i += 2) {
    const Extent extent{page.end, std::min<std::uint64_t>(entries[i], limit - page.end)};
    if (allocation ? (entries[i + 1] & LIBNBD_STATE_ZERO) == 0 : (entries[i + 1] & dirty_flag) != 0)
      page.extents.push_back(extent);
    page.end = extent.end();
  }
  return 0;
}

}  // namespace

NbdClient::NbdClient(const Export& from)
    : subject_(from.subject), silence_max_(from.silence_max), handle_(nbd_create(), nbd_close) {
  const std::string context = from.bitmap.empty() ? LIBNBD_CONTEXT_BASE_ALLOCATION : "qemu:dirty-bitmap:" + from.bitmap;
  // QEMU serves unaligned requests, whatever block size it advertises.
  if (nbd_set_strict_mode(handle(), nbd_get_strict_mode(handle()) & ~std::uint32_t{LIBNBD_STRICT_ALIGN}) < 0 ||
      nbd_set_export_name(handle(), from.name.c_str()) < 0 || nbd_add_meta_context(handle(), context.c_str()) < 0 ||
      nbd_aio_connect_unix(handle(), from.socket.c_str()) < 0)
    fail();
  while (nbd_aio_is_connecting(handle()) != 0) poll();
  const std::int64_t size = nbd_get_size(handle());
  if (size < 0) fail();
  size_ = Bytes(static_cast<std::uint64_t>(size));
}

nbd_handle* NbdClient::handle() {
  if (!handle_) throw_io_error(subject_, ENOTCONN);
  return handle_.get();
}

void NbdClient::fail(int error) {
  if (error == 0) error = nbd_get_errno();
  handle_.reset();  // its requests refer to the caller's buffers
  throw_io_error(subject_, error == 0 ? EIO : error);
}

void NbdClient::poll() {
  const int events = nbd_poll(handle(), static_cast<int>(silence_max_.count()));
  if (events == 0) fail(ETIMEDOUT);
  if (events < 0 && nbd_get_errno() != EINTR) fail();
}

void NbdClient::submit(std::int64_t cookie) {
  if (cookie < 0) fail();
  in_flight_.push_back(static_cast<std::uint64_t>(cookie));
  await(requests_max);
}

void NbdClient::await(std::size_t remaining) {
  while (in_flight_.size() > remaining) {
    const int completed = nbd_aio_command_completed(handle(), in_flight_.front());
    if (completed < 0) fail();
    if (completed == 0)
      poll();
    else
      in_flight_.pop_front();
  }
}

void NbdClient::read(const std::vector<Extent>& extents, ByteVector& into) {
  std::size_t total = 0;
  for (const Extent& extent : extents) total += extent.length;
  into.resize(total);
  std::byte* next = into.data();
  for (const Extent& extent : extents) {
    if (extent.length > 0) submit(nbd_aio_pread(handle(), next, extent.length, extent.offset, {}, 0));
    next += extent.length;
  }
  await();
}

void NbdClient::read(const std::vector<Read>& reads) {
  for (const auto& [offset, into] : reads)
    if (!into.empty()) submit(nbd_aio_pread(handle(), into.data(), into.size(), offset, {}, 0));
  await();
}

void NbdClient::write(const std::vector<DiskWrite>& writes) {
  for (const auto& [extent, data] : writes) {
    if (!data.empty() && data.size() != extent.length) fail(EINVAL);
    const std::uint64_t step = data.empty() ? range_max : payload_max;
    for (std::uint64_t done = 0; done < extent.length; done += step) {
      const std::uint64_t length = std::min(step, extent.length - done), offset = extent.offset + done;
      submit(data.empty() ? nbd_aio_zero(handle(), length, offset, {}, 0)
                          : nbd_aio_pwrite(handle(), data.bytes().data() + done, length, offset, {}, 0));
    }
  }
  await();
}

void NbdClient::flush() {
  submit(nbd_aio_flush(handle(), {}, 0));
  await();
}

ExtentPage NbdClient::extents(std::uint64_t offset, std::uint64_t end) {
  BlockStatus status{std::min({size_.value, end, offset + page_range}), {{}, offset}};
  for (; offset < status.limit && status.page.extents.size() < page_extents; offset = status.page.end) {
    const nbd_extent_callback collect{collect_status, &status, nullptr};
    submit(nbd_aio_block_status(handle(), std::min(range_max, status.limit - offset), offset, collect, {}, 0));
    await();
    if (status.page.end == offset) fail(EPROTO);
  }
  return std::move(status.page);
}

void NbdClient::disconnect() {
  if (handle_) nbd_aio_disconnect(handle_.get(), 0);
  handle_.reset();
}

}  // namespace dwcp::libvirt::replicas
