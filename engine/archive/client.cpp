#include "engine/archive/client.hpp"

#include "engine/archive/parallel.hpp"
#include "engine/base/backoff.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/replication/attempt.hpp"
#include "engine/replication/messages.hpp"

namespace dwcp::archive {
namespace {

constexpr Duration backoff_min = std::chrono::milliseconds(100), backoff_max = std::chrono::seconds(20);
constexpr Duration retry_after_max = std::chrono::minutes(1);
constexpr std::size_t listed_max = 4'000'000;
constexpr unsigned read_attempts = 4, lookup_attempts = 3;
constexpr Duration reread_delay_min = std::chrono::milliseconds(50);
constexpr std::size_t probe_rounds = 3, probe_writers = 8;

// Even a refusal may be one wrong answer.
template <class T>
Task<T> read_twice(std::function<Task<T>()> request) {
  try {
    co_return co_await request();
  } catch (const Unavailable&) {
    throw;
  } catch (const Error&) {
  }
  co_return co_await request();
}

}  // namespace

// Truncated exponential backoff with jitter, as all three providers ask for.
template <class T>
Task<T> Client::retry(std::function<Task<T>()> request) const {
  Backoff backoff(backoff_min, backoff_max);
  for (unsigned attempt = 1;; ++attempt) {
    Duration wait{0};
    try {
      co_return co_await request();
    } catch (const Unavailable& error) {
      if (attempt >= attempts_)
        throw Error(Errc::unreachable, error.detail() + " (" + std::to_string(attempt) + " attempts)");
      wait = std::min(error.retry_after, retry_after_max);
    }
    Random jitter(replication::random_id(*platform_));
    wait += backoff.next(jitter);
    co_await platform::sleep_for(*platform_, wait);
  }
}

Task<bool> Client::write(std::string name, Slice data, PutMode mode) const {
  return retry<bool>(std::bind_front(&Store::put, bucket_->store, bucket_->url.prefix + name, std::move(data), mode));
}

// An attempt whose response was lost may have stored the object. Its repetition then fails its condition, or is denied
// by an immutable bucket.
Task<bool> Client::write_or_find(std::string name, Slice data, PutMode mode) const {
  Failure failure;
  try {
    const bool written = co_await write(name, data, mode);
    if (written) co_return true;
  } catch (const Error& error) {
    if (error.code() == Errc::unreachable) throw;
    failure = {error.code(), error.detail()};
  }
  const std::optional<Slice> stored = co_await get(name);
  if (stored && std::ranges::equal(stored->bytes(), data.bytes())) co_return true;
  if (failure.code && (!stored || mode == PutMode::overwrite)) throw Error(failure);
  co_return false;
}

Task<void> Client::put(std::string name, Slice data) const { co_await write_or_find(name, data, PutMode::overwrite); }

Task<void> Client::put_paced(std::string name, Slice data) const {
  if (bucket_->rate_limit > BitRate(0)) {
    const TimePoint start = std::max(platform_->now(), bucket_->next_upload);
    bucket_->next_upload = start + transfer_time(Bytes(data.size()), bucket_->rate_limit);
    co_await platform::sleep_until(*platform_, start);
  }
  co_await put(std::move(name), std::move(data));
}

Task<bool> Client::create(std::string name, Slice data) const {
  return write_or_find(std::move(name), std::move(data), PutMode::create);
}

Task<std::optional<Slice>> Client::get(std::string name, ByteRange range) const {
  name.insert(0, bucket_->url.prefix);
  using Found = std::optional<Slice>;
  return retry<Found>(
      std::bind_front(read_twice<Found>, std::bind_front(&Store::get, bucket_->store, std::move(name), range)));
}

Task<std::optional<Slice>> Client::find(std::string name, ByteRange range) const {
  std::optional<Slice> found;
  for (unsigned attempt = 0; attempt < lookup_attempts && !found; ++attempt) found = co_await get(name, range);
  co_return found;
}

Task<bool> Client::exists(std::string name) const {
  const ByteRange first_byte{0, 1};
  const std::optional<Slice> found = co_await find(std::move(name), first_byte);
  co_return found.has_value();
}

Task<void> Client::remove(std::string name) const {
  name.insert(0, bucket_->url.prefix);
  return retry<void>(std::bind_front(&Store::remove, bucket_->store, std::move(name)));
}

Task<std::vector<std::string>> Client::list(std::string directory, Listing kind) const {
  const std::string prefix = bucket_->url.prefix + directory;
  std::vector<std::string> names;
  std::string token;
  const std::function<Task<KeyPage>()> next_page = [&] {
    return kind == Listing::level ? bucket_->store->list_level(prefix, token) : bucket_->store->list(prefix, token);
  };
  const std::function<Task<KeyPage>()> read_page = std::bind_front(read_twice<KeyPage>, next_page);
  for (std::size_t pages = 1;; ++pages) {
    const KeyPage page = co_await retry(read_page);
    for (const std::string& key : page.keys) {
      if (!key.starts_with(prefix) || key == prefix) continue;
      std::string name = key.substr(prefix.size());
      if (kind == Listing::level) {
        if (!name.contains('/')) continue;
        name.resize(name.find('/'));
      }
      if (names.empty() || names.back() != name) names.push_back(std::move(name));
    }
    if (page.next.empty() || (kind == Listing::start && !names.empty())) break;
    if (std::exchange(token, page.next) == page.next || names.size() + pages > listed_max)
      throw Error(Errc::out_of_budget, "the listing of " + url_of(directory) + " does not end");
  }
  std::ranges::sort(names);
  co_return names;
}

Task<std::vector<std::string>> Client::list(std::string directory) const {
  return list(std::move(directory), Listing::all);
}

Task<std::vector<std::string>> Client::list_start(std::string directory) const {
  return list(std::move(directory), Listing::start);
}

Task<std::vector<std::string>> Client::list_directories() const { return list("", Listing::level); }

Task<void> Client::reread(std::function<Task<void>()> read) const {
  Duration delay = reread_delay_min;
  for (unsigned attempt = 1;; ++attempt, delay *= 4) {
    try {
      co_await read();
      co_return;
    } catch (const Error& error) {
      if (error.code() != Errc::checksum_mismatch || attempt == read_attempts) throw;
    }
    co_await platform::sleep_for(*platform_, delay);
  }
}

// Some servers check the condition before they store the object, without a lock. Only concurrent requests show that.
Task<void> Client::check_conditional_writes() const {
  const Slice text = Slice::copy_of(as_bytes("probe\n"));
  for (std::size_t round = 0; round < probe_rounds; ++round) {
    const std::string name = "probes/" + replication::hex_id(replication::random_id(*platform_));
    std::size_t created = 0;
    Failure failure;
    const IndexedTask race = [&](std::size_t) -> Task<void> {
      try {
        const bool won = co_await write(name, text, PutMode::create);
        if (won) ++created;
      } catch (const Error& error) {
        failure = {error.code(), error.detail()};  // an immutable bucket may answer the losers with an error
      }
    };
    co_await for_each_index(*platform_, probe_writers, probe_writers, race);
    if (created == 0 && failure.code) throw Error(failure);
    co_await replication::attempt(remove(name));  // an immutable bucket keeps it
    if (created > 1)
      throw Error(ErrorKind::not_supported,
                  "the server of " + bucket_->url.text + " let " + std::to_string(created) +
                      " requests create one object; recovery points need atomic conditional writes, "
                      "so upgrade the server or use another");
  }
}

}  // namespace dwcp::archive
