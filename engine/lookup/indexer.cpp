#include "engine/lookup/indexer.hpp"

#include <algorithm>

#include "engine/platform/deadline.hpp"

namespace dwcp::lookup {
namespace {

constexpr Duration resample_after = std::chrono::hours(1);
constexpr double rest_per_refresh = 10;  // times as long as the refresh takes
constexpr Bytes scan_step_max = MiB(256);

}  // namespace

bool Indexer::Image::is_outdated() const {
  return layer && digests && (layer->revision.empty() || hash64(as_bytes(layer->revision)) != digests->revision);
}

bool Indexer::has_guests() const {
  return std::ranges::any_of(images_, [](const auto& one) { return one.second.layer.has_value(); });
}

Task<void> Indexer::survey() {
  std::vector<IndexableGuest> listed = co_await host_.indexable_guests();
  const TimePoint now = surveyed_at_ = platform_.now();
  for (auto& [name, image] : images_) image.layer.reset();
  for (IndexableGuest& one : listed) {
    for (const Layer& layer : one.layers) {
      Image& image = images_[digest_file_name(layer.identity)];
      image.layer = image.scan ? image.scan->layer() : layer;  // a scan may have learned its size
      image.used_at = now;
    }
    Guest& guest = guests_[one.vm];
    if (guest.listed.uuid != one.uuid) guest = {};
    if (!one.problem.empty() && one.problem != guest.listed.problem)
      platform_.record("migration.index_failed", {{"vm", one.vm.text}, {"reason", one.problem}});
    guest.listed = std::move(one);
    guest.seen_at = now;
  }
  std::erase_if(guests_, [now](const auto& one) { return now - one.second.seen_at > keep_unused; });
  for (auto& entry : images_)
    if (entry.second.layer)
      co_await read_summary(entry.first, entry.second);
    else
      entry.second.scan.reset();
  if (!images_.empty()) co_await delete_unused();
}

// The files may have been deleted or damaged since the last survey.
Task<void> Indexer::read_summary(std::string name, Image& image) {
  platform::Storage& storage = host_.digest_storage();
  const bool exists = co_await storage.exists(name);
  if (!exists) co_return image.digests.reset();
  try {
    auto opened = co_await storage.open(name, platform::OpenMode::read);
    const DigestFile file(std::move(opened));
    image.digests = co_await file.read_summary();
    co_return;
  } catch (const Error& error) {
    if (error.code() != Errc::checksum_mismatch) throw;
    platform_.record("migration.index_failed", {{"image", image.layer->identity}, {"reason", error.detail()}});
  }
  image.digests.reset();
  co_await storage.remove(name);
}

Task<void> Indexer::delete_unused() {
  platform::Storage& storage = host_.digest_storage();
  if (!has_listed_files_) {
    const std::vector<std::string> files = co_await storage.list(digest_directory);
    for (const std::string& file : files)
      images_[digest_directory + "/" + file.substr(0, file.find(LayerScan::suffix))].used_at = surveyed_at_;
    has_listed_files_ = true;
  }
  for (auto image = images_.begin(); image != images_.end();) {
    if (surveyed_at_ - image->second.used_at <= keep_unused) {
      ++image;
      continue;
    }
    const std::string partial = image->first + std::string(LayerScan::suffix);
    co_await storage.remove(image->first);
    co_await storage.remove(partial);
    image = images_.erase(image);
  }
}

// Images without digests come first, the smallest before the others. Then come the oldest digests.
Indexer::Image* Indexer::most_urgent() {
  Bytes outdated{0};
  for (const auto& [name, image] : images_)
    if (image.is_outdated()) outdated += image.allocated();
  const double rest_s = std::max(to_seconds(refresh_least), rest_per_refresh * static_cast<double>(outdated.value) /
                                                                static_cast<double>(per_second_.value));
  const auto is_due = [&](const Image& image) {
    if (!image.layer || platform_.now() < image.retry_at) return false;
    if (!image.digests || image.scan) return true;
    const auto age = std::chrono::abs(platform_.wall_time() - image.digests->written);
    return image.is_outdated() && static_cast<double>(age.count()) >= rest_s;
  };
  const auto rank = [](const Image& image) {
    return std::pair(image.digests ? image.digests->written : platform::WallTime::min(), image.allocated());
  };
  Image* first = nullptr;
  for (auto& [name, image] : images_)
    if (is_due(image) && (first == nullptr || rank(image) < rank(*first))) first = &image;
  return first;
}

Task<void> Indexer::scan(Image& image) {
  const TimePoint began = platform_.now();
  const Layer layer = image.layer.value();
  if (!image.scan) {
    image.scan = std::make_unique<LayerScan>(platform_, host_.digest_storage(), layer);
    image.changed = {};
  }
  Bytes read{0};
  try {
    read = co_await image.scan->step(std::min(per_second_, scan_step_max));
    image.problem.clear();
  } catch (const Error& error) {
    record_failure(image, error);
  }
  if (!image.scan) co_return co_await layer.contents->close();
  if (image.scan->is_done()) {
    image.digests = image.scan->summary();
    image.scan.reset();
    platform_.record("migration.image_indexed", {{"image", layer.identity}, {"bytes", image.digests->scanned}});
    for (auto& [vm, guest] : guests_)
      if (std::ranges::contains(guest.listed.layers, layer.identity, &Layer::identity)) guest.sample_due = {};
  }
  co_await pay_for(read, began);
}

void Indexer::note_write(const VmId& vm, const std::string& disk, Range range) {
  const auto guest = guests_.find(vm);
  if (guest == guests_.end()) return;
  const std::vector<Layer>& layers = guest->second.listed.layers;
  const auto top = std::ranges::find(layers, disk, &Layer::disk);
  if (top != layers.end()) images_.at(digest_file_name(top->identity)).changed.add(range);
}

Indexer::Image* Indexer::next_to_update() {
  Image* first = nullptr;
  for (auto& [name, image] : images_) {
    if (!image.layer || !image.digests || image.scan || image.changed.empty()) continue;
    if (platform_.now() < image.retry_at || !has_room_for_updates(*image.digests)) continue;
    if (first == nullptr || image.updated_at < first->updated_at) first = &image;
  }
  return first;
}

Task<void> Indexer::update(Image& image) {
  const TimePoint began = image.updated_at = platform_.now();
  const Layer layer = image.layer.value();
  LayerUpdate done;
  try {
    done = co_await update_layer(platform_, host_.digest_storage(), layer, image.changed,
                                 std::min(per_second_, scan_step_max));
    image.digests = done.summary;
    platform_.record("migration.index_updated", {{"image", layer.identity}, {"bytes", done.read}});
    if (!has_room_for_updates(done.summary))
      platform_.record("migration.index_updates_paused", {{"image", layer.identity}});
    image.problem.clear();
  } catch (const Error& error) {
    record_failure(image, error);
  }
  co_await layer.contents->close();
  co_await pay_for(done.read, began);
}

void Indexer::record_failure(Image& image, const Error& error) {
  image.problem = error.what();
  image.retry_at = platform_.now() + refresh_least;
  image.scan.reset();
  platform_.record("migration.index_failed", {{"image", image.layer.value().identity}, {"reason", image.problem}});
}

Task<void> Indexer::pay_for(Bytes read, TimePoint began) {
  const TimePoint paid = began + from_seconds(static_cast<double>(read.value) / static_cast<double>(per_second_.value));
  if (paid > platform_.now()) co_await platform::sleep_for(platform_, paid - platform_.now());
}

Task<void> Indexer::sample(Guest& guest) {
  guest.sample_due = platform_.now() + resample_after;
  try {
    const LocatedSample found = co_await locate_sample(platform_, host_, guest.listed);
    if (!std::exchange(guest.sample, found))
      platform_.record("migration.index_ready", {{"vm", guest.listed.vm.text}, {"share", found.share}});
  } catch (const Error& error) {
    platform_.record("migration.index_failed", {{"vm", guest.listed.vm.text}, {"reason", error.what()}});
  }
}

Task<bool> Indexer::work() {
  has_worked_ = true;
  const auto unsampled = std::ranges::find_if(guests_, [this](const auto& one) {
    return one.second.seen_at == surveyed_at_ && platform_.now() >= one.second.sample_due &&
           has_table(one.second.listed);
  });
  if (unsampled != guests_.end()) {
    co_await sample(unsampled->second);
    co_return true;
  }
  // They take turns, so that neither starves the other.
  Image *const to_update = next_to_update(), *const to_scan = most_urgent();
  was_updating_ = to_update != nullptr && (to_scan == nullptr || !was_updating_);
  if (was_updating_)
    co_await update(*to_update);
  else if (to_scan != nullptr)
    co_await scan(*to_scan);
  co_return was_updating_ || to_scan != nullptr;
}

IndexStatus Indexer::status(const VmId& vm) const {
  const auto guest = guests_.find(vm);
  if (guest == guests_.end()) return {.state = IndexState::none};
  IndexStatus status{.state = IndexState::ready, .problem = guest->second.listed.problem};
  if (const auto& found = guest->second.sample) status.share = found->share;
  for (const Layer& layer : guest->second.listed.layers) {
    const Image& image = images_.at(digest_file_name(layer.identity));
    const Bytes indexed = image.digests ? image.digests->scanned
                          : image.scan  ? image.scan->summary().scanned
                                        : Bytes(0);
    status.indexed += indexed;
    status.allocated +=
        image.digests ? indexed : std::max(indexed, image.layer.value_or(layer).contents->list().front().allocated);
    if (!image.digests) status.state = has_worked_ ? IndexState::building : IndexState::none;
    if (!image.problem.empty()) status.problem = image.problem;
  }
  if (!status.problem.empty()) status.state = IndexState::failed;
  return status;
}

// While a part of the digests is still to come, the destination's own scan may find more.
bool Indexer::has_table(const IndexableGuest& guest) const {
  bool has_digests = false;
  for (const Layer& layer : guest.layers) {
    const Image& image = images_.at(digest_file_name(layer.identity));
    if (!image.digests && image.problem.empty()) return false;
    has_digests = has_digests || image.digests.has_value();
  }
  return has_digests;
}

std::optional<TableSource> Indexer::table_for(const VmId& vm, const std::string& uuid) const {
  const auto guest = guests_.find(vm);
  if (guest == guests_.end() || guest->second.listed.uuid != uuid || !has_table(guest->second.listed))
    return std::nullopt;
  const IndexableGuest& listed = guest->second.listed;
  const LocatedSample found = guest->second.sample.value_or(LocatedSample());
  return TableSource{
      disk_names(listed),
      [&platform = platform_, &host = host_, listed, found] { return load_table(platform, host, listed, found); },
      std::bind_front(measure_table, std::ref(host_), vm)};
}

}  // namespace dwcp::lookup
