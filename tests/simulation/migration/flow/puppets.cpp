#include "tests/simulation/migration/flow/puppets.hpp"

#include "engine/qemu_stream/compose.hpp"

namespace dwcp::migration::flow_test {
namespace {

hde::PageKey key_of(qemu_stream::BlockIndex block, PageIndex page) {
  return {static_cast<std::uint32_t>(block.value), page};
}

}  // namespace

ByteVector filled(Fill fill, Bytes size, std::uint64_t seed) {
  ByteVector bytes(size.value + 8);
  Random random(seed);
  const std::uint64_t mask = fill == Fill::text ? 0x0f0f'0f0f'0f0f'0f0f : ~std::uint64_t{0};
  if (fill != Fill::zeros)
    for (std::size_t at = 0; at < size.value; at += 8) store_le(&bytes[at], random() & mask);
  bytes.resize(size.value);
  return bytes;
}

Composer::Composer() {
  const qemu_stream::StreamHead head{"pc", {}, {2, {{"pc.ram", MiB(256)}, {"vga.vram", MiB(1)}}}};
  writer_.write_opaque(qemu_stream::Part::prefix, qemu_stream::make_prefix(head), bytes).value();
}

void Composer::pages(std::uint64_t first, std::uint64_t count, Fill fill, std::uint64_t seed, std::uint32_t block) {
  const ByteVector contents = filled(fill, page_size * count, seed > 0 ? seed : ++seeds_);
  std::vector<qemu_stream::PageRecord> records;
  for (std::uint64_t i = 0; i < count; ++i) {
    const ByteSpan page = ByteSpan(contents).subspan(i * page_size.value, fill == Fill::zeros ? 0 : page_size.value);
    records.push_back({qemu_stream::BlockIndex(block), PageIndex(first + i), page});
    memory[{block, PageIndex(first + i)}] = as_text(page);
  }
  writer_.write_pages(records, bytes).value();
}

void Composer::command(ByteSpan data) {
  writer_.write_opaque(qemu_stream::Part::between, qemu_stream::make_command(2, data), bytes).value();
}

void Composer::end(ByteSpan devices) {
  const qemu_stream::DeviceState state[] = {{"devices", 0, 1, devices}};
  const ByteVector rest = qemu_stream::make_tail(state, 3, "");
  tail = as_text(rest);
  writer_.finish_ram({}, bytes).value();
  writer_.write_opaque(qemu_stream::Part::tail, rest, bytes).value();
}

Composer& Leaving::stream() {
  changed_.notify_all();
  return stream_;
}

void Leaving::ends() {
  ended_ = true;
  changed_.notify_all();
}

void Leaving::endless(std::vector<Fill> fills) {
  endless_ = std::move(fills);
  changed_.notify_all();
}

Task<std::size_t> Leaving::read_some(MutableByteSpan into) {
  while (at_ == stream_.bytes.size()) {
    if (ended_) co_return 0;
    stream_.bytes.clear();
    at_ = 0;
    if (endless_.empty())
      co_await changed_.wait();
    else
      stream_.memory.clear();
    for (const Fill fill : endless_) stream_.pages(std::exchange(next_page_, next_page_ + 8), 8, fill);
  }
  const std::size_t count = std::min(into.size(), stream_.bytes.size() - at_);
  std::memcpy(into.data(), &stream_.bytes[at_], count);
  at_ += count;
  read += Bytes(count);
  co_return count;
}

Task<void> Leaving::allow_switchover(Bytes limit) {
  allowed.push_back(limit);
  co_return;
}

Task<void> Leaving::throw_if_failed() {
  if (!start_failure.empty()) throw Error(Errc::hypervisor_failed, start_failure);
  co_return;
}

Task<void> Leaving::throttle(unsigned percent) {
  throttled.push_back(is.throttle_percent = percent);
  co_return;
}

Task<void> Leaving::switch_to_post_copy() {
  ++switched;
  co_return;
}

Task<void> Leaving::emptied() {
  while (!ended_) co_await changed_.wait();
}

Task<void> Arriving::write(ByteSpan stream) {
  EXPECT_FALSE(stream.empty());
  EXPECT_TRUE(reader_.feed(stream));
  co_return;
}

Task<void> Arriving::finish() { co_return; }

void Arriving::on_opaque(qemu_stream::Part part, ByteSpan bytes) {
  if (part != qemu_stream::Part::prefix) (part == qemu_stream::Part::tail ? tail : between) += as_text(bytes);
}

void Arriving::on_page(qemu_stream::BlockIndex block, PageIndex page, qemu_stream::PageSpan bytes) {
  memory[key_of(block, page)] = as_text(bytes);
  ++pages_written;
}

void Arriving::on_zero_page(qemu_stream::BlockIndex block, PageIndex page) { memory[key_of(block, page)].clear(); }

Task<void> pour(std::shared_ptr<Pipe> pipe, Bytes size, Fill fill) {
  const Slice piece = Slice::adopt(filled(fill, KiB(16)));
  for (Bytes poured{0}; poured < size; poured += KiB(16)) co_await pipe->give(piece);
}

Task<void> drain(std::shared_ptr<Pipe> pipe) {
  for (;;) {
    const Slice taken = co_await pipe->take();
    if (taken.empty()) co_return;
  }
}

}  // namespace dwcp::migration::flow_test
