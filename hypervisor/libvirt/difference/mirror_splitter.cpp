#include "hypervisor/libvirt/difference/mirror_splitter.hpp"

#include <utility>

#include "hypervisor/libvirt/difference/frames.hpp"
#include "hypervisor/libvirt/relay/nbd_protocol.hpp"

namespace dwcp::libvirt::difference {

bool MirrorSplitter::note_write(std::uint64_t begin, std::uint64_t end) {
  constexpr std::size_t ranges_max = 16384;
  if (end <= begin) return false;
  if (writes_ == Writes::all) return true;
  auto range = written_.upper_bound(begin);
  if (range != written_.begin() && std::prev(range)->second >= begin) {
    --range;
    if (range->second >= end) return false;
    begin = range->first;
  }
  for (; range != written_.end() && range->first <= end; range = written_.erase(range))
    end = std::max(end, range->second);
  written_.emplace(begin, end);
  if (written_.size() > ranges_max) written_.erase(written_.begin());
  return true;
}

void MirrorSplitter::take_payload(Slice bytes, std::vector<StreamPiece>& pieces) {
  while (!bytes.empty()) {
    const auto size = std::min<std::uint64_t>(partial_.size() + left_, piece_max);
    Slice part = bytes.sub(0, std::min(size - partial_.size(), bytes.size()));
    bytes.remove_prefix(part.size());
    left_ -= part.size();
    if (part.size() < size) {
      partial_.reserve(size);
      partial_.insert(partial_.end(), part.bytes().begin(), part.bytes().end());
      if (partial_.size() < size) return;
      part = Slice::adopt(std::exchange(partial_, {}));
    }
    pieces.push_back({std::move(part), std::exchange(offset_, offset_ + size)});
  }
}

std::vector<StreamPiece> MirrorSplitter::split(Slice bytes) {
  if (!rest_.empty()) {
    rest_.insert(rest_.end(), bytes.bytes().begin(), bytes.bytes().end());
    bytes = Slice::adopt(std::exchange(rest_, {}));
  }
  std::vector<StreamPiece> pieces;
  std::size_t done = 0, at = 0;
  const auto cut_until = [&](std::size_t end) {
    while (done < end) {
      const std::size_t size = std::min(end - done, piece_max);
      pieces.push_back({bytes.sub(done, size)});
      done += size;
    }
  };
  for (;;) {
    if (const auto payload = std::min<std::uint64_t>(left_, bytes.size() - at); payload > 0) {
      cut_until(at);
      take_payload(bytes.sub(at, payload), pieces);
      done = at + payload;
    }
    const auto header = requests_.next_request(bytes.bytes(), at);
    if (!header) break;
    const nbd::Request request(bytes.bytes().subspan(*header));
    if (request.type != nbd::write || !note_write(request.from, request.from + request.length)) continue;
    offset_ = request.from;
    left_ = request.length;
  }
  cut_until(at);
  bytes.remove_prefix(at);
  rest_.assign(bytes.bytes().begin(), bytes.bytes().end());
  return pieces;
}

}  // namespace dwcp::libvirt::difference
