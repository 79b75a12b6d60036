#include "engine/history/store.hpp"

#include "engine/platform/durable_write.hpp"

namespace dwcp::history {
namespace {

constexpr const char* store_directory = "history";
constexpr Bytes segment_charge_min = KiB(16);  // bounds the number of files

std::string segment_path(const std::string& id) { return std::string(store_directory) + "/" + id; }

}  // namespace

Task<std::string> read_text_file(platform::Storage& storage, std::string name, Bytes limit) {
  const auto file = co_await storage.open(std::move(name), platform::OpenMode::read);
  const Bytes size = co_await file->size();
  std::string text(std::min(size, limit).value, '\0');
  const std::size_t count = co_await file->read_at(0, std::as_writable_bytes(std::span(text)));
  text.resize(count);
  co_return text;
}

Task<void> Store::load() {
  const std::vector<std::string> names = co_await platform_.storage().list(store_directory);
  for (const std::string& name : names) {
    try {
      if (is_segment_id(name)) co_await load_file(name);
    } catch (const Error& error) {
      platform_.record("history.not_loaded", {{"reason", error.detail()}});
    }
  }
}

Task<void> Store::load_file(std::string id) {
  const std::string path = segment_path(id);
  const std::string text = co_await read_text_file(platform_.storage(), path, segment_size_max);
  std::vector<std::string_view> lines = intact_lines(text);
  if (lines.empty()) {
    co_await platform_.storage().remove(path);
    throw Error(Errc::storage_failed, path + " was empty or damaged, and has been deleted");
  }
  const auto header = parse_line(lines.front()), last = parse_line(lines.back());
  if (!header || !last || header->kind != "segment") throw Error(Errc::storage_failed, path + " has an unknown format");
  if (last->kind == "until") lines.pop_back();
  SegmentInfo info{id, header->subject, header->time, std::max(header->time, last->time)};
  for (const std::string_view line : lines) info.size += line.size();
  segments_.emplace(id, Stored{info, {}, info.until});
}

std::vector<SegmentInfo> Store::list(Interval interval) const {
  std::vector<SegmentInfo> found;
  for (const auto& [id, stored] : segments_)
    if (interval.touches({stored.info.start, stored.info.until})) found.push_back(stored.info);
  return found;
}

bool Store::has_unwritten() const {
  return std::ranges::any_of(segments_, [](const auto& segment) { return !segment.second.unwritten.empty(); });
}

std::size_t Store::size_of(const std::string& id) const {
  const auto found = segments_.find(id);
  return found == segments_.end() ? 0 : found->second.info.size;
}

bool Store::would_keep(const SegmentInfo& info, Time now) const {
  const auto evicted = evicted_until_.find(info.host == host_);
  return now - info.until <= config_.keep && (evicted == evicted_until_.end() || info.until > evicted->second);
}

void Store::extend(const SegmentInfo& info, std::string_view tail) {
  if (info.size == 0 || size_of(info.id) + tail.size() != info.size) return;
  Stored& stored = segments_.try_emplace(info.id, Stored{info}).first->second;
  stored.unwritten += tail;
  stored.info.size = info.size;
  stored.info.until = std::max(stored.info.until, info.until);
}

Task<Segment> Store::read(std::string id) {
  if (!segments_.contains(id)) throw Error(Errc::not_found, "there is no history segment '" + id + "'");
  const Stored stored = segments_.at(id);
  const Bytes written(stored.info.size - stored.unwritten.size());
  Segment segment{stored.info, {}};
  if (written > Bytes(0)) segment.text = co_await read_text_file(platform_.storage(), segment_path(id), written);
  segment.text += stored.unwritten;
  co_return segment;
}

std::vector<std::string> Store::surplus(Time now) {
  std::vector<SegmentInfo> all = list({Time(), end_of_time});
  std::ranges::stable_sort(all, std::greater(), &SegmentInfo::until);
  std::map<bool, Bytes> used;
  std::vector<std::string> ids;
  for (const SegmentInfo& info : all) {
    const bool own = info.host == host_;
    used[own] += std::max(Bytes(info.size), segment_charge_min);
    const bool fits = used[own] <= config_.space / 3 * (own ? 1 : 2);
    if (!fits) evicted_until_[own] = std::max(evicted_until_[own], info.until);
    if (!fits || now - info.until > config_.keep) ids.push_back(info.id);
  }
  return ids;
}

Task<void> Store::write(std::string id) {
  Stored& stored = segments_.at(id);  // only flush() erases it
  const std::size_t count = stored.unwritten.size(), offset = stored.info.size - count;
  const Time until = stored.info.until;
  const std::string text = stored.unwritten + to_line({until, "until"});
  const auto file = co_await platform_.storage().open(segment_path(id), platform::OpenMode::create);
  co_await platform::write_durably(*file, offset, as_bytes(text));
  stored.unwritten.erase(0, count).shrink_to_fit();
  stored.written_until = until;
}

Task<void> Store::flush(Time now) {
  const std::vector<std::string> expired = surplus(now);
  for (const std::string& id : expired) segments_.erase(id);
  try {
    for (const std::string& id : expired) co_await platform_.storage().remove(segment_path(id));
    for (const auto& segment : segments_)
      if (!segment.second.unwritten.empty() || segment.second.written_until < segment.second.info.until)
        co_await write(segment.first);
    failing_ = false;
  } catch (const Error& error) {
    if (!std::exchange(failing_, true)) platform_.record("history.not_stored", {{"reason", error.detail()}});
  }
}

}  // namespace dwcp::history
