#include "engine/replication/replica_images.hpp"

#include <algorithm>

#include "engine/replication/attempt.hpp"

namespace dwcp::replication {
namespace {

const ImageStamp* find_stamp(const std::vector<ImageStamp>& stamps, const std::string& disk) {
  const auto found = std::ranges::find(stamps, disk, &ImageStamp::disk);
  return found == stamps.end() ? nullptr : &*found;
}

// A commit reaches the file before the replica's index, so the file may be one generation ahead.
bool belongs_to(const DigestIndex& digests, const ImageState& state) {
  return digests.generation() - state.generation <= 1 && digests.file_size() >= state.digests_size;
}

// Returns whether the index has changed. A retired image concerns only earlier points, so the replica is not suspect.
bool inspect_retired(ReplicaIndex& index, const std::vector<ImageStamp>& stamps) {
  bool has_changed = false;
  for (RetiredImage& image : index.retired) {
    const ImageStamp* stamp = find_stamp(stamps, image.name());
    const bool is_known =
        stamp ? stamp->file == image.state.file && stamp->contents == image.state.contents : image.suspect;
    if (is_known || !image.renamed) continue;
    if (stamp) std::tie(image.state.file, image.state.contents) = std::tie(stamp->file, stamp->contents);
    image.suspect = has_changed = true;
  }
  if (has_changed) index.scrub.restart();
  index.scrub.urgent = index.scrub.urgent || has_changed;
  return has_changed;
}

}  // namespace

ImageState ReplicaImages::new_state(const DiskLayout& disk, std::uint64_t indexed) {
  return {disk.name, disk.size, random_id(platform_), indexed};
}

Task<void> ReplicaImages::inspect() {
  co_await files_.resolve_failed_save();
  if (!index().current) missing_.clear();
  if (!index().current || index().rewind_to != 0) co_return;
  const std::vector<ImageStamp> stamps = co_await hypervisor_.stamp_replica(index().uuid);
  ReplicaIndex next = index();
  if (next.images.empty()) {
    const Manifest manifest = co_await files_.manifest(next.current->manifest_hash);
    for (const DiskLayout& disk : manifest.disks) next.images.push_back(new_state(disk, 0));
    next.scrub.restart();
  }
  bool must_save = inspect_retired(next, stamps) || next.images.size() != index().images.size();
  std::string missing;
  for (ImageState& image : next.images) {
    if (!std::ranges::contains(next.required, image.disk)) continue;
    const ImageStamp* stamp = find_stamp(stamps, image.disk);
    if (!stamp) missing = image.disk;
    if (!stamp || !((stamp->resized && !next.scrub.suspect) || (image.file != 0 && image.file != stamp->file) ||
                    (image.contents != 0 && image.contents != stamp->contents)))
      continue;
    platform_.record("replication.image_changed", {{"vm", next.vm.text}, {"disk", image.disk}});
    image.file = stamp->file;
    if (image.contents != 0) image.contents = stamp->contents;
    next.scrub.restart();
    next.scrub.suspect = must_save = true;
  }
  if (!missing.empty() && missing != missing_)
    platform_.record(
        "replication.damaged",
        {{"vm", next.vm.text}, {"disk", missing}, {"bytes", Bytes(0)}, {"reason", "the image is missing"}});
  missing_ = missing;
  if (must_save || !missing_.empty()) co_await attempt(close());  // the open file may no longer be the replica
  if (must_save) co_await files_.save(std::move(next));
}

Task<std::shared_ptr<Images>> ReplicaImages::open(Manifest manifest) {
  co_await rename_retired();
  if (images_ && layout_ == manifest.disks) co_return images_;
  co_await close();
  co_return co_await open_with(std::move(manifest), index().required);
}

Task<std::shared_ptr<Images>> ReplicaImages::reinstate(Manifest earlier) {
  co_await rename_retired();
  co_await close();
  std::vector<std::string> required;
  for (DiskLayout& disk : earlier.disks) {
    required.push_back(disk.name);
    if (!disk.retired_image.empty()) co_await hypervisor_.rename_image(earlier.uuid, disk.retired_image, disk.name);
    disk.retired_image.clear();
  }
  co_return co_await open_with(std::move(earlier), std::move(required));
}

Task<std::shared_ptr<Images>> ReplicaImages::open_with(Manifest manifest, std::vector<std::string> required) {
  auto images = co_await hypervisor_.open_replica(manifest, std::move(required));
  opened_ = co_await hypervisor_.stamp_replica(manifest.uuid);
  layout_ = manifest.disks;
  images_ = std::move(images);
  co_return images_;
}

// Before the images are opened with another layout, which would delete these or give their names to new ones.
Task<void> ReplicaImages::rename_retired() {
  if (std::ranges::all_of(index().retired, &RetiredImage::renamed)) co_return;
  co_await close();
  ReplicaIndex next = index();
  for (RetiredImage& image : next.retired) {
    if (!image.renamed) co_await hypervisor_.rename_image(next.uuid, image.state.disk, image.name());
    image.renamed = true;
  }
  co_await files_.save(std::move(next));
}

Task<DiskView> ReplicaImages::read_retired(RetiredImage image, Manifest manifest) {
  const std::string name = image.name();
  if (!retired_.second || retired_.first != name) {
    auto opened = co_await hypervisor_.read_replica(manifest.uuid, name, image.state.size);
    if (!opened) throw Error(Errc::not_found, "the image of the former disk " + image.state.disk + " is gone or cut");
    retired_ = {name, std::move(opened)};
  }
  co_return DiskView{retired_.second.get(), 0, manifest.disks[disk_index(manifest, image.state.disk)]};
}

Task<void> ReplicaImages::close() {
  digests_.clear();
  retired_ = {};
  if (const auto images = std::exchange(images_, nullptr)) co_await images->close();
}

Task<std::shared_ptr<DigestIndex>> ReplicaImages::digests(ImageState state, Manifest manifest) {
  if (!digests_.contains(state.digests)) {
    auto opened = co_await files_.digests(state.digests, manifest, disk_index(manifest, state.disk));
    digests_[state.digests] = std::move(opened);
  }
  co_return digests_.at(state.digests);
}

Task<CheckedImage> ReplicaImages::checked(Manifest current, std::size_t disk) {
  const bool is_current = disk < index().images.size();
  std::shared_ptr<Images> images;
  if (is_current) images = co_await open(current);
  CheckedImage image{
      {}, nullptr, index().image(disk), is_current ? index().scrub.suspect : index().retired_at(disk).suspect};
  if (is_current) {
    image.view = {images.get(), disk, current.disks[disk]};
  } else {
    current = co_await files_.manifest(index().retired_at(disk).manifest_hash);
    image.view = co_await read_retired(index().retired_at(disk), current);
  }
  for (int reads = 0; reads < 2; ++reads) {
    image.digests = co_await digests(image.state, current);
    if (belongs_to(*image.digests, image.state)) co_return image;
    digests_.erase(image.state.digests);
  }
  platform_.record("replication.failed",
                   {{"vm", index().vm.text},
                    {"reason", "the digests of disk " + image.state.disk + " are missing or stale, and are rebuilt"}});
  image.state.digests = random_id(platform_);
  image.state.indexed = image.state.generation = image.state.digests_size = 0;
  ReplicaIndex next = index();
  next.image(disk) = image.state;
  next.scrub.restart();
  next.scrub.suspect = next.scrub.suspect || !image.state.damage.empty();  // or the damage would count as data
  co_await files_.save(std::move(next));
  image.digests = co_await digests(image.state, current);
  co_return image;
}

Task<void> ReplicaImages::commit_digests(ImageState& state) {
  const auto found = digests_.find(state.digests);
  if (found == digests_.end() || !found->second->has_changes()) co_return;
  const std::shared_ptr<DigestIndex> changed = found->second;
  co_await changed->commit(state.generation + 1);
  state.generation = changed->generation();
  state.digests_size = changed->file_size();
}

Task<void> ReplicaImages::commit(std::vector<ImageState>& states) {
  const std::shared_ptr<Images> images = images_;
  const auto stamp_all = [&]() -> Task<void> {
    const std::vector<ImageStamp> stamps = co_await hypervisor_.stamp_replica(index().uuid);
    for (ImageState& state : states) {
      const ImageStamp *before = find_stamp(opened_, state.disk), *now = find_stamp(stamps, state.disk);
      if (!before || !now || now->file != before->file || now->resized || (state.file != 0 && state.file != now->file))
        throw Error(Errc::storage_failed,
                    "the replica image of disk " + state.disk + " was replaced, resized or deleted while in use");
      state.file = now->file;
      state.contents = now->contents;
    }
  };
  co_await images->flush();
  co_await stamp_all();
  for (ImageState& state : states) co_await commit_digests(state);
}

}  // namespace dwcp::replication
