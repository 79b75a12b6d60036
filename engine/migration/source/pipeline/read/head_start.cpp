#include "engine/migration/source/pipeline/read/head_start.hpp"

#include <algorithm>
#include <cstring>

#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Bytes head_start_step = KiB(512);
constexpr Bytes head_start_queue = KiB(256);  // libvirt's calls share the link
// What is read stays buffered until the stream has passed it.
constexpr std::uint64_t head_start_memory_share = 2, head_start_buffer_share = 3;

std::vector<hde::PageIn> pages_not_in(const lookup::BlockTable& table, ByteSpan ram, std::uint64_t offset,
                                      Version version) {
  std::vector<hde::PageIn> pages;
  for (std::size_t at = 0; at < ram.size(); at += page_size.value) {
    const ByteSpan content = ram.subspan(at, page_size.value);
    if (lookup::is_uniform(content)) continue;
    const lookup::Key key = lookup::key_of(hash128(content));
    if (table.find({&key, 1}).front() == lookup::nowhere)
      pages.push_back({{0, PageIndex((offset + at) / page_size.value)}, version, content});
  }
  return pages;
}

}  // namespace

Task<void> HeadStart::run(RamReader read, Bytes memory, Version version) {
  while (!is_stopped_ && !lookups_.table()) co_await context_.changed.wait();
  try {
    co_await send_misses(std::move(read), memory, version);
  } catch (const Error& error) {
    obstacle_ = error.detail();
    context_.platform.record("migration.head_start_skipped", {{"reason", error.detail()}});
  }
  if (sent_ > Bytes(0)) context_.platform.record("migration.head_start", {{"bytes", sent_}});
}

Bytes HeadStart::step() const {
  return page_size * (std::min(head_start_step, context_.batch_max()).value / page_size.value);
}

bool HeadStart::has_room() const { return next_.is_drained() && context_.session->stats().queued < head_start_queue; }

Task<void> HeadStart::send_misses(RamReader read, Bytes memory, Version version) {
  const Bytes end = std::min(memory / head_start_memory_share, context_.config.memory / head_start_buffer_share);
  for (Bytes offset{0}; !is_stopped_ && offset + step() <= end; offset += step()) {
    Batch batch = co_await read_misses(read, offset.value, version);
    if (batch.pages.empty()) continue;
    while (!is_stopped_ && !has_room())
      co_await context_.changed.wait_until(context_.platform.now() + look_at_line_every);
    if (is_stopped_) break;
    for (const hde::PageIn& page : batch.pages)
      unconfirmed_[page.key] = batch.input.sub(page.key.index.value * page_size.value - offset.value, page_size.value);
    sent_ += batch.content();
    next_.push(std::move(batch));
    context_.changed.notify_all();
  }
}

Task<Batch> HeadStart::read_misses(RamReader read, std::uint64_t offset, Version version) {
  const auto batch = std::make_shared<Batch>();
  std::function<WorkList()> work = [batch, read, offset, version, size = step(), table = lookups_.table()] {
    const auto memory = std::make_shared_for_overwrite<std::byte[]>(size.value);
    const MutableByteSpan ram(memory.get(), size.value);
    read(offset, ram);
    *batch = {Slice(memory, ram), pages_not_in(*table, ram, offset, version)};
    return WorkList{{WorkKind::copy, 0, size}, {WorkKind::hash, 0, size}};
  };
  co_await context_.platform.compute().run("lookup", std::move(work));
  co_return std::move(*batch);
}

void HeadStart::drop_sent_pages(Batch& batch) {
  has_seen_pages_ = true;
  if (unconfirmed_.empty()) return;
  std::erase_if(batch.pages, [this](const hde::PageIn& page) {
    const auto sent = unconfirmed_.extract(page.key);
    return !sent.empty() && !page.content.empty() &&
           std::memcmp(sent.mapped().bytes().data(), page.content.data(), page_size.value) == 0;
  });
}

}  // namespace dwcp::migration
