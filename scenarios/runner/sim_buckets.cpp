#include "scenarios/runner/sim_buckets.hpp"

#include "engine/archive/url.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::scenarios {
namespace {

constexpr Duration bucket_delay = std::chrono::milliseconds(15), late_request_max = std::chrono::seconds(5);
constexpr BitRate bucket_rate{500'000'000};
constexpr std::size_t keys_per_page = 10;  // few, so that small archives are paged too

// Each point starts with the wrapped key. Any key will do while there is no point.
archive::Key data_key_in(const std::map<std::string, Slice>& objects) {
  const archive::Key key = archive::parse_key(MemorySystem::archive_key).value();
  for (const auto& [name, object] : objects)
    if (const auto data_key = archive::unwrap_key(key, archive::wrapped_key_in(object.bytes()))) return *data_key;
  return key;
}

// Follows all references of an archive, without the engine's bookkeeping of packs.
class ArchiveAudit {
 public:
  ArchiveAudit(const std::map<std::string, Slice>& objects, std::string uuid)
      : objects_(objects), uuid_(std::move(uuid)), cipher_(data_key_in(objects), uuid_) {}

  // Throws Error with the first defect.
  void run() const {
    const std::string points = uuid_ + "/points/";
    auto newest = objects_.lower_bound(points + "~");
    if (newest == objects_.begin()) return;
    --newest;
    if (!newest->first.starts_with(points)) return;
    for (const archive::PointEntry& entry : point(newest->first).catalog) {
      const std::string name = points + archive::name_of(entry.sequence);
      if (!objects_.contains(name)) continue;  // pruned without a commit, and so not listed
      for (const auto& disk : point(name).segments)
        for (const archive::BlobRef& segment : disk)
          if (!segment.is_hole()) check_segment(segment);
    }
  }

 private:
  ByteSpan object(const std::string& name) const {
    if (!objects_.contains(name)) throw Error(Errc::not_found, name + " is missing");
    return objects_.at(name).bytes();
  }
  ByteSpan blob(const archive::BlobRef& ref) const {
    const ByteSpan pack = object(uuid_ + "/packs/" + archive::name_of(ref.pack));
    if (ref.offset + ref.length > pack.size()) throw Error(Errc::not_found, "a pack is too short");
    return pack.subspan(ref.offset, ref.length);
  }
  template <class T>
  static T intact(std::optional<T> value) {
    if (!value) throw Error(Errc::checksum_mismatch, "an object is damaged");
    return std::move(*value);
  }
  archive::Point point(const std::string& name) const {
    return intact(archive::open_point(cipher_, name, object(name)));
  }
  void check_segment(const archive::BlobRef& ref) const {
    const ByteVector plain = intact(cipher_.open(blob(ref), archive::serialize(ref.id), archive::chunk_size));
    for (const archive::BlobRef& chunk : intact(archive::parse_segment(plain)))
      if (!chunk.is_hole()) blob(chunk);
  }

  const std::map<std::string, Slice>& objects_;
  const std::string uuid_;
  const archive::Cipher cipher_;
};

}  // namespace

class SimBuckets::HostStore final : public archive::Store {
 public:
  HostStore(SimBuckets& server, std::string host, const archive::BucketUrl& url)
      : server_(server), host_(std::move(host)), prefix_(url.prefix), objects_(server.buckets_[url.text]) {}

  Task<bool> put(std::string key, Slice data, archive::PutMode mode) override {
    const auto stored = std::make_shared<bool>();
    const std::function<void()> effect = [stored, data, mode, server = &server_, objects = &objects_,
                                          name = key.substr(prefix_.size())] {
      *stored = mode == archive::PutMode::overwrite || !objects->contains(name);
      if (*stored) (*objects)[name] = data;
      if (*stored && mode == archive::PutMode::create) server->audit(*objects, name);
    };
    co_await server_.request(host_, Bytes(data.size()), effect);
    co_return *stored;
  }

  Task<std::optional<Slice>> get(std::string key, archive::ByteRange range) override {
    co_await server_.request(host_, Bytes(range.length), nullptr);
    const auto found = objects_.find(key.substr(prefix_.size()));
    if (found == objects_.end()) co_return std::nullopt;
    Slice rest = found->second;
    rest.remove_prefix(std::min(range.offset, rest.size()));
    if (range.length > 0 && range.length < rest.size()) rest = rest.sub(0, range.length);
    co_return rest;
  }

  Task<archive::KeyPage> list(std::string prefix, std::string token) override {
    co_await server_.request(host_, Bytes(0), nullptr);
    prefix.erase(0, prefix_.size());
    archive::KeyPage page;
    for (auto at = objects_.lower_bound(std::max(prefix, token));
         at != objects_.end() && at->first.starts_with(prefix) && page.next.empty(); ++at) {
      if (page.keys.size() == keys_per_page)
        page.next = at->first;
      else
        page.keys.push_back(prefix_ + at->first);
    }
    co_return page;
  }

  Task<void> remove(std::string key) override {
    return server_.request(host_, Bytes(0),
                           [server = &server_, objects = &objects_, name = key.substr(prefix_.size())] {
                             if (objects->erase(name) > 0) server->audit(*objects, name);
                           });
  }

 private:
  SimBuckets& server_;
  const std::string host_, prefix_;
  Objects& objects_;
};

std::shared_ptr<archive::Store> SimBuckets::store(const std::string& host, const std::string& url) {
  return std::make_shared<HostStore>(*this, host, archive::parse_url(url).value());
}

void SimBuckets::begin_fault(const BucketFault& fault) {
  faults_.emplace_back(fault.lasting ? world_.now() + *fault.lasting : TimePoint::max(), fault);
}

bool SimBuckets::draws(Fraction BucketFault::*share) {
  return std::ranges::any_of(faults_, [&](const auto& fault) {
    return world_.now() < fault.first && random_.chance((fault.second.*share).value);
  });
}

Task<void> SimBuckets::request(std::string host, Bytes size, std::function<void()> effect) {
  const Duration arrival = bucket_delay + transfer_time(size, bucket_rate);
  const bool throttled = draws(&BucketFault::errors), cut = draws(&BucketFault::cuts);
  // Half of the cut requests still arrive, and half of those after their retry.
  if (effect && !throttled && (!cut || random_.chance(0.5))) {
    const Duration late = cut && random_.chance(0.5) ? random_.between(Duration(0), late_request_max) : Duration(0);
    world_.at(world_.now() + arrival + late, std::move(effect));
  }
  platform::Platform& process = hosts_.at(host)->program().process();
  // The host's clock may run fast.
  for (const TimePoint answered = world_.now() + arrival + bucket_delay; world_.now() < answered;)
    co_await platform::sleep_for(process, answered - world_.now() + std::chrono::microseconds(1));
  if (throttled || cut)
    throw archive::Unavailable(throttled ? "the bucket answers 503" : "the connection to the bucket was cut");
}

void SimBuckets::audit(const Objects& objects, const std::string& changed) {
  try {
    ArchiveAudit(objects, changed.substr(0, changed.find('/'))).run();
  } catch (const Error& error) {
    checker_.on_broken_point(world_.now().time_since_epoch(), error.detail());
  }
}

}  // namespace dwcp::scenarios
