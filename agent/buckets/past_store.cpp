// Object Lock protects versions, not names: anybody who may write can still hide an object behind a delete marker or a
// newer version. This store reads past both.
#include <chrono>
#include <format>

#include "agent/buckets/http_store.hpp"
#include "agent/buckets/replies.hpp"

namespace dwcp::agent::buckets {
namespace {

constexpr std::size_t version_pages_max = 10'000;

std::string utc_text(std::chrono::sys_seconds time) { return std::format("{:%FT%T}", time); }

class PastStore final : public archive::Store {
 public:
  PastStore(Requests requests, std::chrono::sys_seconds time) : requests_(std::move(requests)), time_(utc_text(time)) {}

  Task<bool> put(std::string /*key*/, Slice /*data*/, archive::PutMode /*mode*/) override { throw read_only(); }
  Task<void> remove(std::string /*key*/) override { throw read_only(); }

  Task<std::optional<Slice>> get(std::string key, archive::ByteRange range) override {
    if (!current_.contains(key)) co_await load(key);
    const auto version = current_.find(key);
    if (version == current_.end() || version->second.is_delete_marker) co_return std::nullopt;
    Operation download{.method = "GET", .key = key, .range = range};
    download.version_query["versionId"] = version->second.id;
    HttpResponse response = co_await requests_.require(download);
    co_return object_in(std::move(response), range);
  }

  Task<archive::KeyPage> list(std::string prefix, std::string /*token*/) override {
    co_await load(prefix);
    archive::KeyPage page;
    for (auto at = current_.lower_bound(prefix); at != current_.end() && at->first.starts_with(prefix); ++at)
      if (!at->second.is_delete_marker) page.keys.push_back(at->first);
    co_return page;
  }

 private:
  static Error read_only() { return {ErrorKind::not_permitted, "a bucket is read-only with --as-of"}; }

  Task<void> load(std::string prefix) {
    Operation listing{.method = "GET", .key = prefix, .page = ""};
    listing.version_query["versions"] = "";
    for (std::size_t pages = 0; pages < version_pages_max; ++pages) {
      const HttpResponse response = co_await requests_.require(listing);
      const std::optional<VersionPage> page = parse_versions(response.body);
      if (!page) throw requests_.invalid_listing();
      for (const ObjectVersion& version : page->versions) {
        if (version.modified > time_) continue;
        ObjectVersion& chosen = current_.try_emplace(version.key, version).first->second;
        if (chosen.modified < version.modified) chosen = version;
      }
      if (page->next_key.empty()) co_return;
      listing.version_query["key-marker"] = page->next_key;
      listing.version_query["version-id-marker"] = page->next_id;
    }
    throw Error(Errc::out_of_budget, "the versions in " + requests_.url().text + " do not end; check 'endpoint'");
  }

  Requests requests_;
  const std::string time_;
  std::map<std::string, ObjectVersion> current_;  // by key; the past does not change
};

}  // namespace

std::shared_ptr<archive::Store> make_past_store(Requests requests, std::chrono::sys_seconds time) {
  if (requests.url().provider != archive::Provider::s3)
    throw Error(Errc::bad_value, "--as-of needs an s3:// URL; restore the versions in " + requests.url().text +
                                     " with the provider's tools");
  return std::make_shared<PastStore>(std::move(requests), time);
}

}  // namespace dwcp::agent::buckets
