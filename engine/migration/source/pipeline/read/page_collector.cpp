#include "engine/migration/source/pipeline/read/page_collector.hpp"
#include "engine/migration/page_sample.hpp"

#include <algorithm>

namespace dwcp::migration {

Bytes Batch::memory() const {
  Bytes all = page_size * (pages.size() + extents_on_disk);
  for (const ExtentPart& part : extents) all += page_size * part.pages;
  return all;
}

Bytes Batch::content() const {
  Bytes all{0};
  for (const ExtentPart& part : extents) all += part.sample->content_of(part.pages);
  for (const hde::PageIn& page : pages) all += Bytes(page.content.size());
  return all;
}

ByteSpan StreamBuffer::take_unfed() {
  const ByteSpan unfed = buffer_.bytes().subspan(fed_, filled_ - fed_);
  fed_ = filled_;
  return unfed;
}

MutableByteSpan StreamBuffer::reserve_page() {
  return buffer_.bytes().subspan(page_size.value * reserved_used_++, page_size.value);
}

bool StreamBuffer::contains(ByteSpan bytes) const {
  const MutableByteSpan all = buffer_.bytes();
  return std::less_equal<>()(static_cast<const std::byte*>(all.data()), bytes.data()) &&
         std::less_equal<>()(bytes.data() + bytes.size(), static_cast<const std::byte*>(all.data() + all.size()));
}

std::vector<Batch> PageCollector::take_batches() {
  close_batch();
  std::vector<Batch> batches;
  for (auto& pages : closed_) batches.push_back({buffer_->view(), std::move(pages)});
  closed_.clear();
  // They are newer than what is in those of the same pages.
  for (HotPages::Pages leaving = hot_.take_leaving(); !leaving.empty();) batches.push_back(batch_of(leaving));
  return batches;
}

// Takes the first of them.
Batch PageCollector::batch_of(HotPages::Pages& pages) {
  const std::size_t most = std::clamp<std::size_t>(content_limit_.value / page_size.value, 1, hde::max_batch_pages);
  const std::size_t size = std::min(pages.size(), most) * page_size.value;
  const auto memory = std::make_shared_for_overwrite<std::byte[]>(size);
  Batch batch{Slice(memory, ByteSpan(memory.get(), size)), {}};
  for (std::byte* place = memory.get(); place < memory.get() + size; place += page_size.value) {
    const auto page = pages.extract(pages.begin());
    std::ranges::copy(*page.mapped(), place);
    batch.pages.push_back({page.key(), next_version_, ByteSpan(place, page_size.value)});
  }
  ++next_version_;
  return batch;
}

void PageCollector::on_ram_layout(const qemu_stream::RamLayout& layout) {
  Bytes main_least{0};
  for (const qemu_stream::RamBlock& block : layout.blocks) main_least = std::clamp(block.length, main_least, MiB(128));
  for (const qemu_stream::RamBlock& block : layout.blocks) {
    is_main_.push_back(block.length >= main_least);
    if (is_main_.back()) main_unread_ += block.length;
  }
}

void PageCollector::on_ram_end() {
  ram_ended_ = true;
  hot_.set_room(Bytes(0));
}

void PageCollector::on_opaque(qemu_stream::Part part, ByteSpan bytes) {
  if (opaque_.empty() || opaque_.back().part != part) opaque_.push_back({part, {}});
  auto& collected = opaque_.back().bytes;
  collected.insert(collected.end(), bytes.begin(), bytes.end());
}

void PageCollector::on_page(qemu_stream::BlockIndex block, PageIndex page, qemu_stream::PageSpan bytes) {
  if (buffer_->contains(bytes)) return add(block, page, bytes);
  const MutableByteSpan place = buffer_->reserve_page();
  std::ranges::copy(bytes, place.begin());
  add(block, page, place);
}

void PageCollector::add(qemu_stream::BlockIndex block, PageIndex page, ByteSpan content) {
  const hde::PageKey key{static_cast<std::uint32_t>(block.value), page};
  section_has_pages_ = true;
  if (std::exchange(last_, key) >= key) ++turns_;
  if (key.block < is_main_.size() && is_main_[key.block]) main_unread_ -= std::min(main_unread_, page_size);
  if (turns_ > 0 && hot_.keeps(key, content)) return;
  if (!open_.empty() &&
      (key <= open_.back().key || open_.size() == hde::max_batch_pages || open_content_ >= content_limit_))
    close_batch();
  open_.push_back({key, next_version_, content});
  open_content_ += Bytes(content.size());
}

void PageCollector::close_batch() {
  if (open_.empty()) return;
  closed_.push_back(std::move(open_));
  open_ = {};
  open_content_ = Bytes(0);
  ++next_version_;
}

}  // namespace dwcp::migration
