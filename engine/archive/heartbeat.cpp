#include "engine/archive/heartbeat.hpp"

#include "engine/archive/claims.hpp"

namespace dwcp::archive {
namespace {

constexpr unsigned rewrite_attempts = 3, beats_between_rewrites = 100, activity_reads = 2;
constexpr std::size_t beats_kept = 2;

// The names count down, so the first page of a listing has the newest, however many an immutable bucket keeps.
std::string beat_name(const Repository& repository, Sequence number) {
  return beats_directory(repository) + name_of(static_cast<Sequence>(~number));
}

Task<Sequence> newest_beat(const Repository& repository) {
  const std::vector<std::string> names = co_await repository.client.list_start(beats_directory(repository));
  const std::vector<Sequence> numbers = sequences_in(names);
  co_return numbers.empty() ? 0 : ~numbers.front();
}

// Returns the sealed bytes if they are intact.
Task<ByteVector> merge_heartbeat(const Repository& repository, std::string name, Activity& activity) {
  const std::optional<Slice> sealed = co_await repository.client.get(name);
  std::optional<Heartbeat> beat = sealed ? repository.open_record<Heartbeat>(name, *sealed) : std::nullopt;
  if (!beat) co_return ByteVector();
  if (activity.heartbeat) {
    const Duration interval = std::max(beat->interval, activity.heartbeat->interval);
    if (activity.heartbeat->time > beat->time) beat = activity.heartbeat;
    beat->interval = interval;
  }
  activity.heartbeat = beat;
  co_return ByteVector(sealed->bytes().begin(), sealed->bytes().end());
}

}  // namespace

Task<bool> HeartbeatWriter::rewrite_index(Heartbeat beat) const {
  const std::string name = guests_directory + repository_.uuid;
  const Slice sealed = repository_.seal_record(name, beat);
  try {
    co_await repository_.client.put(name, sealed);
  } catch (const Error& error) {
    if (error.code() == Errc::unreachable) throw;
    co_return false;
  }
  const std::optional<Slice> stored = co_await repository_.client.get(name);
  co_return stored.has_value() && std::ranges::equal(stored->bytes(), sealed.bytes());
}

Task<void> HeartbeatWriter::write(Heartbeat beat) {
  const bool is_unsure = beats_in_a_row_ < rewrite_attempts;
  if (is_unsure || beats_in_a_row_ % beats_between_rewrites == 0) {
    const bool rewritten = co_await rewrite_index(beat);
    if (rewritten) {
      beats_in_a_row_ = 0;
      co_return;
    }
  }
  // After a failure, the next heartbeat tries both ways: a full bucket may accept a rewrite, but no new object.
  const unsigned count = std::exchange(beats_in_a_row_, 0);
  if (is_unsure) {
    const Sequence listed = co_await newest_beat(repository_);
    last_beat_ = std::max(last_beat_, listed);
  }
  const std::string name = beat_name(repository_, ++last_beat_);
  const Slice sealed = repository_.seal_record(name, beat);
  const bool created = co_await repository_.client.create(name, sealed);
  if (!created) throw Error(Errc::ownership_conflict, "another host also writes the guest's heartbeat");
  beats_in_a_row_ = count + 1;
}

Task<std::vector<std::string>> list_old_beats(const Repository& repository) {
  const std::vector<std::string> names = co_await repository.client.list(beats_directory(repository));
  const std::vector<Sequence> numbers = sequences_in(names);
  std::vector<std::string> old;
  for (std::size_t i = numbers.size(); i > beats_kept; --i) old.push_back(name_of(numbers[i - 1]));
  co_return old;
}

Task<std::optional<Heartbeat>> peek_index(const Repository& repository) {
  Activity activity;
  co_await merge_heartbeat(repository, guests_directory + repository.uuid, activity);
  co_return activity.heartbeat;
}

bool Activity::follows(const Activity& earlier) const {
  return point > earlier.point || beat > earlier.beat || epoch > earlier.epoch ||
         (!index.empty() && index != earlier.index);
}

Duration Activity::interval() const {
  return heartbeat ? std::clamp(heartbeat->interval, Duration(0), heartbeat_interval_max) : heartbeat_interval_max;
}

Task<Activity> read_activity(const Repository& repository) {
  Activity activity;
  for (unsigned read = 0; read < activity_reads; ++read) {
    ByteVector index = co_await merge_heartbeat(repository, guests_directory + repository.uuid, activity);
    if (!index.empty()) activity.index = std::move(index);
    const Sequence beat = co_await newest_beat(repository);
    if (beat != 0) co_await merge_heartbeat(repository, beat_name(repository, beat), activity);
    activity.beat = std::max(activity.beat, beat);
    const std::vector<Sequence> points = co_await repository.list_points();
    if (!points.empty()) activity.point = std::max(activity.point, points.back());
  }
  activity.epoch = co_await newest_epoch(repository, 0);
  co_return activity;
}

}  // namespace dwcp::archive
