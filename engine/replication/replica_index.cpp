#include "engine/replication/replica_index.hpp"

namespace dwcp::replication {
namespace {

constexpr std::string_view extension_prefix = "/dwcp-extension-1/", earlier_points_prefix = "/dwcp-extension-2/";
constexpr Duration label_jitter = std::chrono::seconds(1);  // the wall clock has whole seconds

std::vector<StoredPoint*> points_in(ReplicaIndex& index) {
  std::vector<StoredPoint*> all;
  all.reserve(index.history.size() + 1 + index.pending.size());
  for (StoredPoint& point : index.history) all.push_back(&point);
  if (index.current) all.push_back(&*index.current);
  for (StoredPoint& point : index.pending) all.push_back(&point);
  return all;
}

// The members that 0.3.0 lacks, in their stored order.
void visit_extension(ReplicaIndex& index, const auto& visit) {
  visit(index.sequence, index.clock, index.images, index.scrub, index.kept);
  for (StoredPoint* point : points_in(index)) visit(point->point.sequence, point->clock, point->lost);
  if (auto& promotion = index.promotion)
    visit(promotion->target.point.sequence, promotion->copy_time, promotion->replaces, promotion->accept_damage);
}

void number_points(ReplicaIndex& index) {
  const StoredPoint* previous = nullptr;
  for (StoredPoint* point : points_in(index)) {
    const auto seconds = [](const StoredPoint* of) { return std::chrono::floor<std::chrono::seconds>(of->point.time); };
    if (previous)
      index.clock += std::clamp<std::chrono::seconds>(seconds(point) - seconds(previous), {}, std::chrono::days(1));
    point->point.sequence = ++index.sequence;
    point->clock = index.clock;
    if (index.promotion && index.promotion->target.mark == point->mark) index.promotion->target.point = point->point;
    previous = point;
  }
}

// Removes the entry from `required`. Empty if there is none.
std::string take_extension(ReplicaIndex& index, std::string_view prefix) {
  std::string extension;
  std::erase_if(index.required, [&](const std::string& entry) {
    if (entry.starts_with(prefix)) extension = entry.substr(prefix.size());
    return entry.starts_with(prefix);
  });
  return extension;
}

// The second extension. `points` are the oldest of the history.
void visit_earlier_points(ReplicaIndex& index, std::vector<StoredPoint>& points, const auto& visit) {
  visit(index.last_before_loss, index.retired, points);
  for (StoredPoint& point : points) visit(point.point.sequence, point.clock, point.lost);
}

}  // namespace

static auto fields_of(StoredPoint& stored) {
  return std::tie(stored.point.time, stored.point.quiesced, stored.mark, stored.manifest_hash, stored.log,
                  stored.log_size);
}
static auto fields_of(Promotion& promotion) {
  return std::tie(promotion.epoch, promotion.from, promotion.target, promotion.planned, promotion.restored,
                  promotion.defined);
}
static auto fields_of(DrillResult& drill) {
  return std::tie(drill.id, drill.state, drill.started, drill.recovery_time, drill.data_age, drill.detail);
}
static auto fields_of(ReplicaIndex& index) {
  return std::tie(index.uuid, index.vm, index.epoch, index.history, index.current, index.pending, index.required,
                  index.rewind_to, index.promotion, index.drills);
}
static auto fields_of(ImageState& image) {
  return std::tie(image.disk, image.size, image.digests, image.indexed, image.generation, image.digests_size,
                  image.file, image.contents, image.damage);
}
static auto fields_of(RetiredImage& image) {
  return std::tie(image.state, image.last_point, image.manifest_hash, image.renamed, image.suspect);
}
static auto fields_of(ScrubState& scrub) {
  return std::tie(scrub.pass, scrub.active, scrub.urgent, scrub.suspect, scrub.indexing, scrub.disk, scrub.offset,
                  scrub.checked_at, scrub.checked_clock, scrub.found);
}
static auto fields_of(KeptPoints& kept) { return std::tie(kept.since); }

// The hash ties the extension to the rest: 0.3.0 stores some changes, such as a drill's result, without dropping it.
static std::uint64_t hash_of_points(const ReplicaIndex& index) {
  return hash64(serialize(index.history, index.current, index.pending, index.rewind_to, index.promotion));
}

ByteVector encode_index(ReplicaIndex index) {
  const auto end = std::ranges::find_if(
      index.history, [&](const StoredPoint& stored) { return stored.point.sequence > index.last_before_loss; });
  std::vector<StoredPoint> earlier;
  if (index.last_before_loss != 0) {
    earlier.assign(index.history.begin(), end);
    index.history.erase(index.history.begin(), end);
  }
  const auto add_extension = [&index](std::string_view prefix, const auto& visit_members) {
    FieldWriter out;
    out.put_bytes(as_bytes(prefix)).put(hash_of_points(index));
    visit_members([&](const auto&... member) { (write_field(out, member), ...); });
    index.required.emplace_back(as_text(out.take()));
  };
  add_extension(extension_prefix, [&](const auto& write) { visit_extension(index, write); });
  if (!earlier.empty())
    add_extension(earlier_points_prefix, [&](const auto& write) { visit_earlier_points(index, earlier, write); });
  return serialize(index);
}

Result<ReplicaIndex> decode_index(ByteSpan bytes) {
  auto index = deserialize<ReplicaIndex>(bytes);
  if (!index) return index;
  const std::string first = take_extension(*index, extension_prefix);
  const std::string second = take_extension(*index, earlier_points_prefix);
  const std::uint64_t hash = hash_of_points(*index);
  bool is_malformed = false;
  // False: the extension is absent or stale.
  const auto read_extension = [&](const std::string& extension, const auto& visit_members) {
    FieldReader in(as_bytes(extension));
    if (in.get<std::uint64_t>() != hash || !in.ok()) return false;
    visit_members([&](auto&... member) { (read_field(in, member), ...); });
    is_malformed = is_malformed || !in.ok() || !in.at_end();
    return true;
  };
  if (!read_extension(first, [&](const auto& read) { visit_extension(*index, read); })) {
    number_points(*index);
    return index;
  }
  std::vector<StoredPoint> earlier;
  read_extension(second, [&](const auto& read) { visit_earlier_points(*index, earlier, read); });
  if (is_malformed) return Failure(Errc::protocol_error, "a replica's index is malformed");
  index->history.insert(index->history.begin(), earlier.begin(), earlier.end());
  return index;
}

void ImageState::clear_damage(Extent range) {
  std::vector<Extent> rest;
  for (const Extent& extent : damage) {
    if (extent.offset < range.offset)
      rest.push_back({extent.offset, std::min(extent.end(), range.offset) - extent.offset});
    if (const std::uint64_t from = std::max(extent.offset, range.end()); from < extent.end())
      rest.push_back({from, extent.end() - from});
  }
  damage = std::move(rest);
}

void ScrubState::restart() {
  ++pass;
  active = true;
  indexing = false;
  disk = offset = 0;
  found = Bytes(0);
}

std::vector<StoredPoint> ReplicaIndex::stored_points() const {
  std::vector<StoredPoint> all = history;
  if (current) all.push_back(*current);
  all.insert(all.end(), pending.begin(), pending.end());
  return all;
}

std::vector<StoredPoint> ReplicaIndex::points() const {
  std::vector<StoredPoint> all = stored_points();
  std::erase_if(all, [](const StoredPoint& point) { return point.lost; });
  return all;
}

const RetiredImage* ReplicaIndex::retired_for(const std::string& disk, std::uint64_t point) const {
  const auto found = std::ranges::find_if(
      retired, [&](const RetiredImage& image) { return image.state.disk == disk && image.last_point >= point; });
  return found == retired.end() ? nullptr : &*found;
}

void ReplicaIndex::drop_unused_images() {
  std::vector<RetiredImage> used;
  for (const RetiredImage& image : retired)
    if (std::ranges::any_of(history, [&](const StoredPoint& stored) {
          return !stored.lost && retired_for(image.state.disk, stored.point.sequence) == &image;
        }))
      used.push_back(image);
  if (used.size() != retired.size() && scrub.active) scrub.restart();  // its position counts them
  retired = std::move(used);
}

const StoredPoint* ReplicaIndex::newest() const {
  if (!pending.empty()) return &pending.back();
  return current ? &*current : nullptr;
}

Bytes ReplicaIndex::history_size() const {
  Bytes size{0};
  for (const StoredPoint& point : history) size += Bytes(point.log_size);
  return size;
}

Bytes ReplicaIndex::damaged() const {
  Bytes size{0};
  for (const ImageState& image : images)
    for (const Extent& extent : image.damage) size += Bytes(extent.length);
  return size;
}

bool ReplicaIndex::is_unprovable() const {
  return scrub.suspect &&
         std::ranges::any_of(images, [](const ImageState& image) { return image.indexed != ImageState::all; });
}

StoredPoint choose_point(const ReplicaIndex& index, const PointChoice& choice) {
  const std::vector<StoredPoint> points = index.points();
  const std::string hint = "'dwcp replicate " + index.vm.text + "' lists the points";
  if (points.empty())
    throw Error(Errc::not_found, "the replica has no recovery point, because its first copy is not complete");
  if (choice.sequence) {
    for (const StoredPoint& stored : points)
      if (stored.point.sequence == *choice.sequence) return stored;
    throw Error(Errc::not_found, "there is no recovery point " + std::to_string(*choice.sequence) + "; " + hint);
  }
  if (!choice.time) return points.back();
  const auto time_of = [](const StoredPoint& stored) { return stored.point.time; };
  if (std::ranges::count(points, *choice.time, time_of) == 1) return *std::ranges::find(points, *choice.time, time_of);
  const auto found = std::find_if(points.rbegin(), points.rend(),
                                  [&](const StoredPoint& stored) { return stored.point.time <= *choice.time; });
  if (found == points.rend()) throw Error(Errc::not_found, "no recovery point is that old; " + hint);
  const auto rival = std::find_if(found, points.rend(), [&](const StoredPoint& earlier) {
    return earlier.point.time > found->point.time + label_jitter;
  });
  if (rival == points.rend()) return *found;
  throw Error(Errc::bad_value,
              "that time is ambiguous, because the clock of the replica's host was set back after point " +
                  std::to_string(rival->point.sequence) + "; choose a point by its number; " + hint);
}

}  // namespace dwcp::replication
