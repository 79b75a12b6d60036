#include "engine/archive/client.hpp"

#include "engine/platform/deadline.hpp"
#include "engine/replication/messages.hpp"

namespace dwcp::archive {
namespace {

constexpr Duration backoff_min = std::chrono::milliseconds(100), backoff_max = std::chrono::seconds(20);
constexpr Duration retry_after_max = std::chrono::minutes(1);
constexpr std::size_t listed_max = 4'000'000;
constexpr const char* format_object = "dwcp-archive";
constexpr std::string_view format_heading = "version 1\nkey ";

std::string format_text(const Key& key) { return std::string(format_heading) + fingerprint(key) + "\n"; }

}  // namespace

// Truncated exponential backoff with jitter, as all three providers ask for.
template <class T>
Task<T> Client::retry(std::function<Task<T>()> request) const {
  Duration backoff = backoff_min;
  for (unsigned attempt = 1;; ++attempt, backoff = std::min(backoff * 2, backoff_max)) {
    Duration wait{0};
    try {
      co_return co_await request();
    } catch (const Unavailable& error) {
      if (attempt >= attempts_)
        throw Error(Errc::unreachable, error.detail() + " (" + std::to_string(attempt) + " attempts)");
      wait = std::min(error.retry_after, retry_after_max);
    }
    wait += Random(replication::random_id(*platform_)).between(backoff / 2, backoff);
    co_await platform::sleep_for(*platform_, wait);
  }
}

Task<bool> Client::write(const std::string& name, Slice data, PutMode mode) const {
  return retry<bool>(std::bind_front(&Store::put, bucket_->store, bucket_->url.prefix + name, std::move(data), mode));
}

Task<void> Client::put(std::string name, Slice data) const { co_await write(name, data, PutMode::overwrite); }

Task<void> Client::put_paced(std::string name, Slice data) const {
  if (bucket_->rate_limit > BitRate(0)) {
    const TimePoint start = std::max(platform_->now(), bucket_->next_upload);
    bucket_->next_upload = start + transfer_time(Bytes(data.size()), bucket_->rate_limit);
    co_await platform::sleep_until(*platform_, start);
  }
  co_await put(std::move(name), std::move(data));
}

Task<bool> Client::create(std::string name, Slice data) const {
  const bool created = co_await write(name, data, PutMode::create);
  if (created) co_return true;
  // An attempt whose response was lost may have created it.
  const std::optional<Slice> stored = co_await get(name);
  co_return stored.has_value() && std::ranges::equal(stored->bytes(), data.bytes());
}

Task<std::optional<Slice>> Client::get(std::string name, ByteRange range) const {
  name.insert(0, bucket_->url.prefix);
  return retry<std::optional<Slice>>(std::bind_front(&Store::get, bucket_->store, std::move(name), range));
}

Task<void> Client::remove(std::string name) const {
  name.insert(0, bucket_->url.prefix);
  return retry<void>(std::bind_front(&Store::remove, bucket_->store, std::move(name)));
}

Task<std::vector<std::string>> Client::list(std::string directory) const {
  const std::string prefix = bucket_->url.prefix + directory;
  std::vector<std::string> names;
  std::string token;
  const std::function<Task<KeyPage>()> next_page = [&] { return bucket_->store->list(prefix, token); };
  for (std::size_t pages = 1;; ++pages) {
    const KeyPage page = co_await retry(next_page);
    for (const std::string& key : page.keys)
      if (key.starts_with(prefix) && key != prefix) names.push_back(key.substr(prefix.size()));
    if (page.next.empty()) break;
    if (std::exchange(token, page.next) == page.next || names.size() + pages > listed_max)
      throw Error(Errc::out_of_budget, "the listing of " + bucket_->url.text + "/" + directory + " does not end");
  }
  std::ranges::sort(names);
  co_return names;
}

Task<void> Client::check_format() const {
  const std::string& url = bucket_->url.text;
  const std::optional<Slice> stored = co_await get(format_object);
  if (!stored) throw Error(Errc::not_found, url + " holds no recovery points; check the URL's prefix");
  const std::string text(as_text(stored->bytes())), own = fingerprint(bucket_->key);
  if (!text.starts_with(format_heading))
    throw Error(Errc::version_mismatch, url + "/" + format_object + " is damaged, or from a newer version of dwcp");
  if (text != format_text(bucket_->key))
    throw Error(Errc::refused, "wrong key: " + url + " is encrypted with key " +
                                   text.substr(format_heading.size(), own.size()) + ", and the key file holds key " +
                                   own);
}

Task<void> Client::prepare_for_writing() const {
  const std::string name = format_object;
  const Slice text = Slice::copy_of(as_bytes(format_text(bucket_->key)));
  const std::optional<Slice> stored = co_await get(name);
  if (!stored) co_await write(name, text, PutMode::create);
  co_await check_format();
  const bool overwrote = co_await write(name, text, PutMode::create);
  if (overwrote)
    throw Error(Errc::refused, "the server of " + bucket_->url.text +
                                   " ignores conditional writes, which keep recovery points consistent; upgrade it");
}

}  // namespace dwcp::archive
