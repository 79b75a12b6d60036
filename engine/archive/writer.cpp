#include "engine/archive/writer.hpp"

#include "engine/archive/parallel.hpp"

namespace dwcp::archive {

void Writer::distrust_stored_data(const std::string& reason) {
  repository_.client.platform().record("replication.archive_damaged", {{"vm", source_.vm.text}, {"reason", reason}});
  distrusted_ = true;
  draft_.reset();
}

Task<bool> Writer::advance(Keep keep) {
  Failure failure;
  try {
    co_return co_await step(keep);
  } catch (const Error& error) {
    failure = {error.code(), error.detail()};
  }
  if (failure.code == Errc::checksum_mismatch) {
    distrust_stored_data(failure.detail);  // older points may be all that is intact, so none is pruned
  } else if (failure.code != Errc::ownership_conflict) {
    std::set<std::string> in_use;
    if (draft_)
      for (const auto& [id, pack] : draft_->packs) in_use.insert(name_of(id));
    co_await timeline_.make_room(keep(), std::move(in_use));
  }
  throw Error(failure);
}

Task<bool> Writer::step(Keep keep) {
  if (!draft_) round_began_ = repository_.client.platform().now();
  co_await timeline_.begin();
  if (std::exchange(drafted_at_, timeline_.generation()) != timeline_.generation()) draft_.reset();
  if (!draft_) {
    const Point empty{};
    Draft next(distrusted_ ? empty : newest(), timeline_.next_sequence());
    co_await plan_compaction(next);
    draft_ = std::move(next);
  }
  Pass pass(repository_, hypervisor_, index_, source_, *draft_);
  co_await pass.run(newest().mark);
  draft_ = pass.take_draft();
  if (backlog() > Bytes(0)) co_return false;
  co_await commit(keep());
  co_return true;
}

// Each round examines the next few segments. It reads their chunks in sparse packs from the guest again, because
// providers charge for downloads.
Task<void> Writer::plan_compaction(Draft& draft) {
  if (draft.sparse.empty()) co_return;
  std::vector<std::pair<DiskDraft*, std::size_t>> segments;
  for (DiskDraft& disk : draft.disks)
    for (std::size_t i = 0; i < disk.segments.size(); ++i)
      if (!disk.segments[i].is_hole()) segments.emplace_back(&disk, i);
  constexpr std::size_t segments_per_round = 16;
  const IndexedTask examine = [&](std::size_t i) -> Task<void> {
    const auto place = segments[(draft.entry.sequence * segments_per_round + i) % segments.size()];
    const BlobRef ref = place.first->segments[place.second];
    const Segment segment = co_await repository_.read_segment(ref);
    const std::uint64_t first = place.second * segment_chunks;
    if (draft.sparse.contains(ref.pack)) place.first->dirty.add(first, first + 1);  // rewrites the segment's index
    for (std::size_t chunk = 0; chunk < segment_chunks; ++chunk)
      if (draft.sparse.contains(segment[chunk].pack)) place.first->dirty.add(first + chunk, first + chunk + 1);
  };
  const std::size_t count = std::min(segments.size(), segments_per_round);
  co_await for_each_index(repository_.client.platform(), count, small_requests_at_once, examine);
}

Task<void> Writer::commit(Duration keep) {
  platform::Platform& platform = repository_.client.platform();
  const Bytes size = co_await timeline_.commit(draft_->to_point(newest()), keep);
  source_.status.sent += size;
  draft_.reset();
  distrusted_ = false;
  source_.point_added();
  platform.record("replication.archived",
                  {{"vm", source_.vm.text},
                   {"point", newest().sequence()},
                   {"bytes", source_.status.sent - std::exchange(reported_, source_.status.sent)},
                   {"took_ns", platform.now() - round_began_}});
  co_await timeline_.prune(keep);
}

}  // namespace dwcp::archive
