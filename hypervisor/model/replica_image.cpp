#include "hypervisor/model/replica_image.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "hypervisor/model/content.hpp"

namespace dwcp::model {

ReplicaImage::ReplicaImage(const std::string& uuid, const DiskConfig& config, DiskImage blocks, Bytes size)
    : seed_(Random(0, uuid + config.name)()),
      initial_seed_(config.image.empty() ? seed_ : config.image_seed()),
      pages_per_block_(config.block().value / page_size.value),
      compressible_(config.is_cached),
      blocks_(std::move(blocks)),
      size_(size),
      nonzero_blocks_(blocks_.holds().size() - static_cast<std::size_t>(std::ranges::count(blocks_.holds(), 0U))) {}

void ReplicaImage::set_block(std::uint64_t block, std::uint32_t number) {
  if (blocks_.holds()[block] != 0) --nonzero_blocks_;
  if (number != 0) ++nonzero_blocks_;
  blocks_.write(block, number);
}

void ReplicaImage::resize(Bytes size) {
  const std::uint64_t end = size.value / block_size().value;
  for (std::uint64_t block = end; block < blocks_.holds().size(); ++block) set_block(block, 0);
  mixed_.erase(mixed_.lower_bound(end), mixed_.end());
  flushed_.erase(flushed_.lower_bound(end * pages_per_block_), flushed_.end());
  if (std::exchange(size_, size) != size) ++changes_;
}

void ReplicaImage::check_range(std::uint64_t offset, std::uint64_t length) const {
  if ((offset | length) % page_size.value != 0 || offset > size_.value || length > size_.value - offset)
    throw Error(Errc::bad_value, std::to_string(length) + " bytes at offset " + std::to_string(offset) +
                                     "; expected whole 4 KiB blocks within " + to_string(size_));
}

std::uint32_t ReplicaImage::number_at(std::uint64_t page) const {
  const auto mixed = mixed_.find(page / pages_per_block_);
  return mixed == mixed_.end() ? blocks_.holds()[page / pages_per_block_] : mixed->second[page % pages_per_block_];
}

void ReplicaImage::set_number(std::uint64_t page, std::uint32_t number) {
  const std::uint64_t block = page / pages_per_block_;
  Writes& pages = mixed_.try_emplace(block, pages_per_block_, blocks_.holds()[block]).first->second;
  pages[page % pages_per_block_] = number;
  const bool whole = std::ranges::all_of(pages, [number](std::uint32_t other) { return other == number; });
  set_block(block, whole ? number : DiskImage::torn);
  if (whole) mixed_.erase(block);
}

// The write number, followed by incompressible bytes.
void ReplicaImage::generate(std::uint64_t page, std::uint32_t number, MutableByteSpan into) const {
  if (number == 0) {
    std::memset(into.data(), 0, page_size.value);
    return;
  }
  if (compressible_)
    return fill_disk_page(number == 1 ? initial_seed_ : seed_, page, number, into.first<page_size.value>());
  Random random((number == 1 ? initial_seed_ : seed_) ^ (page << 32) ^ number);
  for (std::size_t at = 0; at < page_size.value; at += sizeof(std::uint64_t)) {
    const std::uint64_t word = random();
    std::memcpy(&into[at], &word, sizeof word);
  }
  std::memcpy(into.data(), &number, sizeof number);
}

std::uint32_t ReplicaImage::recognize(std::uint64_t page, ByteSpan bytes) const {
  std::uint32_t number = 0;
  std::memcpy(&number, bytes.data(), sizeof number);
  std::array<std::byte, page_size.value> expected{};
  generate(page, number, expected);
  return std::memcmp(bytes.data(), expected.data(), expected.size()) == 0 ? number : DiskImage::torn;
}

void ReplicaImage::read(std::uint64_t offset, MutableByteSpan into) const {
  check_range(offset, into.size());
  for (std::size_t at = 0; at < into.size(); at += page_size.value) {
    const std::uint64_t page = (offset + at) / page_size.value;
    generate(page, number_at(page), into.subspan(at));
  }
  if (!into.empty() && std::exchange(misread_, false)) into.back() ^= std::byte{1};
}

void ReplicaImage::write(std::uint64_t offset, std::uint64_t length, ByteSpan data) {
  check_range(offset, length);
  if (!data.empty() && data.size() != length)
    throw Error(Errc::bad_value, std::to_string(data.size()) + " bytes for an extent of " + std::to_string(length));
  ++changes_;
  for (std::size_t at = 0; at < length; at += page_size.value) {
    const std::uint64_t page = (offset + at) / page_size.value;
    const std::uint32_t before = number_at(page), after = data.empty() ? 0 : recognize(page, data.subspan(at));
    if (before == after) continue;
    flushed_.try_emplace(page, before);
    set_number(page, after);
  }
}

void ReplicaImage::lose_unflushed(Random& random) {
  for (const auto& [page, durable] : flushed_) {
    const std::array<std::uint32_t, 3> outcomes{number_at(page), durable, DiskImage::torn};
    set_number(page, outcomes.at(random.below(outcomes.size())));
  }
  flush();
}

void ReplicaImage::corrupt() { set_number(size_.value / page_size.value - 1, DiskImage::torn); }

std::uint64_t digest_of(const ReplicaImages& images) {
  std::uint64_t digest = 0;
  for (const auto& [name, image] : images) digest ^= digest_of(name, image.blocks().holds());
  return digest;
}

}  // namespace dwcp::model
