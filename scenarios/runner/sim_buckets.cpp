#include "scenarios/runner/sim_buckets.hpp"

#include "engine/archive/url.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::scenarios {
namespace {

constexpr Duration bucket_delay = std::chrono::milliseconds(15), late_request_max = std::chrono::seconds(5);
constexpr BitRate bucket_rate{500'000'000};
constexpr std::size_t keys_per_page = 10;  // few, so that small archives are paged too

Slice with_wrong_bit(const Slice& data, Random& random) {
  ByteVector bytes(data.bytes().begin(), data.bytes().end());
  if (!bytes.empty()) bytes[random.below(bytes.size())] ^= std::byte{1};
  return Slice::adopt(std::move(bytes));
}

Slice part_of(Slice object, archive::ByteRange range) {
  object.remove_prefix(std::min(range.offset, object.size()));
  return range.length > 0 && range.length < object.size() ? object.sub(0, range.length) : object;
}

// An object beside this one, or the object itself.
const Slice& neighbour(const BucketObjects& objects, BucketObjects::const_iterator object) {
  return (object == objects.begin() ? object : std::prev(object))->second;
}

}  // namespace

class SimBuckets::HostStore final : public archive::Store {
 public:
  HostStore(SimBuckets& server, std::string host, const archive::BucketUrl& url)
      : server_(server), host_(std::move(host)), prefix_(url.prefix), bucket_(server.bucket(url.text)) {}

  Task<bool> put(std::string key, Slice data, archive::PutMode mode) override {
    const bool full = server_.holds(host_, &BucketFault::full),
               immutable = server_.holds(host_, &BucketFault::immutable);
    const auto stored = std::make_shared<bool>();
    const std::function<void()> effect =
        [stored, data, full, replaces = mode == archive::PutMode::overwrite && !immutable, world = &server_.world_,
         bucket = &bucket_, host = host_, name = key.substr(prefix_.size())] {
          *stored = !full && (replaces || !bucket->objects.contains(name));
          if (!*stored) return;
          bucket->objects[name] = data;
          bucket->audit.on_put(world->now().time_since_epoch(), name, host);
        };
    co_await server_.request(host_, Bytes(data.size()), effect);
    if (full) throw Error(Errc::storage_full, "the bucket is full");
    if (!*stored && mode == archive::PutMode::overwrite) throw Error(Errc::already_exists, key + " is immutable");
    co_return *stored;
  }

  Task<std::optional<Slice>> get(std::string key, archive::ByteRange range) override {
    co_await server_.request(host_, Bytes(range.length), nullptr);
    const std::string name = key.substr(prefix_.size());
    const auto found = bucket_.objects.find(name);
    if (found == bucket_.objects.end()) co_return std::nullopt;
    const Slice right = part_of(found->second, range);
    if (bucket_.misread.erase(name) == 0 && !server_.draws(host_, &BucketFault::wrong_reads)) co_return right;
    const std::vector<std::optional<Slice>> wrong{with_wrong_bit(right, server_.random_),
                                                  right.sub(0, right.size() / 2), Slice(),
                                                  part_of(neighbour(bucket_.objects, found), range), std::nullopt};
    co_return wrong[server_.random_.below(wrong.size())];
  }

  Task<archive::KeyPage> list(std::string prefix, std::string token) override {
    co_await server_.request(host_, Bytes(0), nullptr);
    prefix.erase(0, prefix_.size());
    archive::KeyPage page;
    for (auto at = bucket_.objects.lower_bound(std::max(prefix, token));
         at != bucket_.objects.end() && at->first.starts_with(prefix) && page.next.empty(); ++at) {
      if (page.keys.size() == keys_per_page)
        page.next = at->first;
      else
        page.keys.push_back(prefix_ + at->first);
    }
    co_return page;
  }

  Task<void> remove(std::string key) override {
    const bool immutable = server_.holds(host_, &BucketFault::immutable);
    const bool denied = immutable || server_.draws(host_, &BucketFault::denied_deletes);
    const std::function<void()> effect = [denied, world = &server_.world_, bucket = &bucket_,
                                          name = key.substr(prefix_.size())] {
      if (!denied && bucket->objects.erase(name) > 0) bucket->audit.on_delete(world->now().time_since_epoch(), name);
    };
    co_await server_.request(host_, Bytes(0), effect);
    if (denied) throw Error(immutable ? Errc::already_exists : Errc::refused, key + " may not be deleted");
  }

 private:
  SimBuckets& server_;
  const std::string host_, prefix_;
  StoredBucket& bucket_;
};

SimBuckets::StoredBucket& SimBuckets::bucket(const std::string& url) {
  return buckets_.try_emplace(url, scenario_, ids_, tracker_, url).first->second;
}

std::shared_ptr<archive::Store> SimBuckets::store(const std::string& host, const std::string& url) {
  return std::make_shared<HostStore>(*this, host, archive::parse_url(url).value());
}

void SimBuckets::begin_fault(const BucketFault& fault) {
  faults_.emplace_back(fault.lasting ? world_.now() + *fault.lasting : TimePoint::max(), fault);
}

void SimBuckets::tamper(const std::string& vm, TamperKind how) {
  for (auto& [url, bucket] : buckets_) {
    const std::string directory = ids_.uuid.at(vm) + (random_.chance(0.5) ? "/packs/" : "/points/");
    std::vector<std::string> names;
    for (const auto& [name, data] : bucket.objects)
      if (name.starts_with(directory)) names.push_back(name);
    if (names.empty()) continue;
    const std::string& name = random_.chance(0.5) ? names.back() : names[random_.below(names.size())];
    if (how == TamperKind::misread) {
      bucket.misread.insert(name);
      continue;
    }
    const auto object = bucket.objects.find(name);
    if (how == TamperKind::replace) object->second = neighbour(bucket.objects, object);
    if (how == TamperKind::cut) object->second = object->second.sub(0, object->second.size() / 2);
    if (how == TamperKind::change) object->second = with_wrong_bit(object->second, random_);
    if (how == TamperKind::remove) bucket.objects.erase(object);
    bucket.audit.on_damage(name);
    world_.record("scenario.tampered", {{"vm", vm}, {"object", name}});
  }
}

bool SimBuckets::affects(const TimedFault& fault, const std::string& host) const {
  return world_.now() < fault.first && (fault.second.host.empty() || fault.second.host == host);
}

bool SimBuckets::holds(const std::string& host, bool BucketFault::*flag) const {
  return std::ranges::any_of(faults_,
                             [&](const TimedFault& fault) { return affects(fault, host) && fault.second.*flag; });
}

bool SimBuckets::draws(const std::string& host, Fraction BucketFault::*share) {
  return std::ranges::any_of(faults_, [&](const TimedFault& fault) {
    const double chance = (fault.second.*share).value;
    return affects(fault, host) && chance > 0 && random_.chance(chance);
  });
}

Task<void> SimBuckets::request(std::string host, Bytes size, std::function<void()> effect) {
  const Duration arrival = bucket_delay + transfer_time(size, bucket_rate);
  const bool throttled = draws(host, &BucketFault::errors), cut = draws(host, &BucketFault::cuts);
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

}  // namespace dwcp::scenarios
