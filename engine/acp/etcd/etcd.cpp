#include "engine/acp/etcd/etcd.hpp"

#include <algorithm>
#include <list>

#include "engine/acp/etcd/cache.hpp"
#include "engine/acp/etcd/client.hpp"
#include "engine/acp/etcd/draft.hpp"
#include "engine/base/printable.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/mutex.hpp"

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;
using namespace etcd;

// A connection whose other end is gone says nothing either.
constexpr Duration silence_max = 60s;
constexpr Duration pause = 1s;  // before a lost etcd is asked for news again
constexpr std::size_t dropped_at_once = 50;
constexpr std::size_t waiting_max = 65536;  // commands
constexpr int conflicts_max = 1000;         // of one transaction with those of other hosts
constexpr int reads_max = 5;                // of one refresh, which a compaction or restore makes begin again

// Starts with a letter that is no 255 behind the last slash: see range_request().
std::string prefix_of(const EtcdConfig& config) {
  if (config.cluster.empty() || config.cluster.find('/') != std::string::npos)
    throw Error(Errc::bad_configuration, "the cluster's name '" + printable(config.cluster) +
                                             "' cannot be part of etcd's keys; expected a name without a slash");
  return "/dwcp/" + config.cluster + "/";
}

}  // namespace

struct Etcd::Inside {
  struct Waiting {
    Command command;
    std::optional<Answer> answer = {};
    std::exception_ptr failure = {};
    bool is_over() const { return answer || failure; }
  };
  using WaitingPtr = std::shared_ptr<Waiting>;

  Inside(platform::Platform& p, const EtcdConfig& config)
      : platform(p), prefix(prefix_of(config)), client(p, config), cache(prefix), turns(p, p.control()) {}

  void announce();
  void take_all(const std::vector<Entry>& entries);
  Task<bool> commit(const Draft& draft);
  Task<void> decide_waiting();
  Task<std::optional<Entries>> read_pages(StoreRevision after);
  Task<bool> try_refresh();
  Task<void> refresh();
  Task<void> drop_surplus();
  Task<void> follow();

  platform::Platform& platform;
  const std::string prefix;
  Client client;
  std::function<void(const std::string&)> tell;
  Cache cache;
  // A restored etcd may have passed its former revision already, so only a complete read shows what was undone. One is
  // due whenever interruptions() has grown.
  std::uint64_t interruptions() const { return client.disconnects() + suspected_gaps; }
  std::uint64_t suspected_gaps = 0, interruptions_covered = 0;
  StoreRevision seen = 0;  // all that was written up to here is known
  platform::Mutex turns;   // one transaction after the other, each with all commands that wait
  std::list<WaitingPtr> waiting;
};

Etcd::Etcd(platform::Platform& platform, EtcdConfig config) : inside_(std::make_unique<Inside>(platform, config)) {
  inside_->tell = [this](const std::string& guest) { tell(guest); };
}
Etcd::~Etcd() = default;

const Registry& Etcd::known() const { return inside_->cache.registry(); }
Task<void> Etcd::refresh() { return inside_->refresh(); }

void Etcd::Inside::announce() {
  for (const std::string& guest : cache.take_changed_guests()) tell(guest);
}

void Etcd::Inside::take_all(const std::vector<Entry>& entries) {
  for (const Entry& entry : entries)
    if (const auto taken = cache.put(entry); taken.has_error())
      platform.record("acp.entry_ignored", {{"reason", taken.error().detail}});
  announce();
}

// False: others had changed what it is based on, and what they wrote is known.
Task<bool> Etcd::Inside::commit(const Draft& draft) {
  const auto with_prefix = [&](std::vector<Entry> entries) {
    for (Entry& entry : entries) entry.key.insert(0, prefix);
    return entries;
  };
  const std::vector<Entry> basis = with_prefix(draft.basis());
  std::vector<Entry> changed = with_prefix(draft.changes());
  const std::string path = "/v3/kv/txn";
  const std::uint64_t generation = cache.generation();
  const StoreRevision at_least = cache.highest();
  const std::string text = co_await client.ask(path, transaction_request(basis, changed));
  const auto result = parse_transaction(text, basis);
  if (!result) throw Error(result.error());
  for (Entry& entry : changed) entry.written = result->revision;
  const std::vector<Entry>& entries = result->succeeded ? changed : result->read;
  if (generation != cache.generation() || result->revision < at_least || cache.contradicts(entries, result->revision)) {
    ++suspected_gaps;
    co_await refresh();
    co_return false;  // a command that took effect is answered from its caller's entry
  }
  for (const Entry& entry : entries)
    if (const auto taken = cache.put(entry); taken.has_error()) throw Error(taken.error());
  announce();
  co_return result->succeeded;
}

Task<void> Etcd::Inside::decide_waiting() {
  for (int conflicts = 0;; ++conflicts) {
    Draft draft(cache.registry(), cache.changes());
    std::vector<std::pair<WaitingPtr, Answer>> decided;
    for (const WaitingPtr& one : waiting) {
      if (one->is_over()) continue;
      auto answer = draft.add(one->command);
      if (!answer) break;
      decided.emplace_back(one, std::move(*answer));
    }
    std::exception_ptr failure;
    bool is_done = false;
    try {
      if (conflicts == conflicts_max)
        throw Error(Errc::timed_out, "a transaction below " + prefix + " in etcd met " + std::to_string(conflicts) +
                                         " conflicts in a row; try again");
      is_done = co_await commit(draft);
    } catch (const Error&) {
      failure = std::current_exception();
    }
    if (!is_done && !failure) continue;  // others were faster
    for (auto& [one, answer] : decided) {
      if (failure)
        one->failure = failure;
      else
        one->answer = std::move(answer);
    }
    co_return;
  }
}

Task<Answer> Etcd::decide(Command command) {
  if (const auto fine = check(command); fine.has_error()) throw Error(fine.error());
  Inside& inside = *inside_;
  if (inside.waiting.size() >= waiting_max)
    throw Error(Errc::out_of_budget, std::to_string(waiting_max) + " commands are waiting for etcd; try again later");
  const auto mine = std::make_shared<Inside::Waiting>(std::move(command));
  struct Place {  // given up whatever happens
    std::list<Inside::WaitingPtr>& all;
    std::list<Inside::WaitingPtr>::iterator at;
    ~Place() { all.erase(at); }
  };
  const Place place{inside.waiting, inside.waiting.insert(inside.waiting.end(), mine)};
  while (!mine->is_over()) {
    const auto turn = co_await inside.turns.lock();
    if (!mine->is_over()) co_await inside.decide_waiting();
  }
  if (mine->failure) std::rethrow_exception(mine->failure);
  co_return std::move(*mine->answer);
}

// None: the first page's revision was gone before the last page was read.
Task<std::optional<Entries>> Etcd::Inside::read_pages(StoreRevision after) {
  const std::string path = "/v3/kv/range";
  Entries all;
  for (PageStart start;;) {
    std::string text;
    try {
      text = co_await client.ask(path, range_request(prefix, after, start));
    } catch (const Error& error) {
      if (error.code() != Errc::not_found || start.revision == 0) throw;
      co_return std::nullopt;
    }
    auto page = parse_entries(text);
    if (!page) throw Error(page.error());
    if (start.revision == 0) all.revision = start.revision = page->revision;
    std::ranges::move(page->entries, std::back_inserter(all.entries));
    if (!page->more) co_return all;
    if (all.entries.empty() || all.entries.back().key <= start.after_key)
      throw Error(Errc::protocol_error, "etcd announces more keys below " + prefix + ", and sends none");
    start.after_key = all.entries.back().key;
  }
}

// False: the answer cannot be used, and another read is needed.
Task<bool> Etcd::Inside::try_refresh() {
  const std::uint64_t generation = cache.generation(), interruptions_before = interruptions();
  const StoreRevision at_least = cache.highest();
  const bool complete = seen == 0 || interruptions_before != interruptions_covered;
  std::optional<Entries> read = co_await read_pages(complete ? 0 : seen);
  if (!read || generation != cache.generation()) co_return false;
  if (complete) std::ranges::move(cache.missing_from(*read), std::back_inserter(read->entries));
  const bool restored = read->revision < at_least || cache.contradicts(read->entries, read->revision);
  if (!complete && restored) ++suspected_gaps;
  if (!complete && interruptions() != interruptions_before) co_return false;
  if (restored) {
    platform.record("acp.etcd_restored",
                    {{"reason", "etcd at revision " + std::to_string(read->revision) +
                                    " lacks changes up to revision " + std::to_string(at_least) +
                                    "; decisions since its snapshot are lost: check dwcp status --cluster"}});
    cache.reset();
    seen = 0;
  }
  interruptions_covered = std::max(interruptions_covered, interruptions_before);
  seen = std::max(seen, read->revision);
  cache.saw(seen);
  take_all(read->entries);
  co_return true;
}

Task<void> Etcd::Inside::refresh() {
  for (int reads = 0; reads < reads_max; ++reads) {
    const bool done = co_await try_refresh();
    if (done) co_return;
  }
  throw Error(Errc::unreachable, "etcd was compacted or restored during each of " + std::to_string(reads_max) +
                                     " reads of " + prefix + "; raise its --auto-compaction-retention");
}

Task<void> Etcd::Inside::drop_surplus() {
  for (;;) {
    const std::vector<std::string> keys = cache.registry().surplus(dropped_at_once);
    if (keys.empty()) co_return;
    Draft draft(cache.registry(), cache.changes());
    for (const std::string& key : keys) draft.drop(key);
    co_await commit(draft);
  }
}

// Until nothing comes any more. A revision that etcd has compacted needs no more than to begin again.
Task<void> Etcd::Inside::follow() {
  co_await refresh();
  co_await drop_surplus();
  const std::uint64_t generation = cache.generation();
  const std::string path = "/v3/watch";
  co_await client.listen(path, watch_request(prefix, seen + 1), silence_max, [&](std::string_view line) {
    if (generation != cache.generation()) throw Error(Errc::not_found, "etcd was restored from a snapshot");
    const auto news = parse_news(line);
    if (!news) throw Error(news.error());
    take_all(news->entries);
    for (const Entry& entry : news->entries) seen = std::max(seen, entry.written);
    if (!news->refused.empty()) throw Error(ErrorKind::storage_refused, "etcd rejected the watch: " + news->refused);
    if (news->compacted) throw Error(Errc::not_found, "etcd has compacted the requested revision");
  });
}

Task<std::string> Etcd::alarms() {
  const std::string path = "/v3/maintenance/alarm", request = R"({"action":"GET"})";
  const std::string answer = co_await inside_->client.ask(path, request);
  const auto names = parse_alarms(answer);
  if (!names) throw Error(names.error());
  std::string text;
  for (const std::string& name : *names)
    text += (text.empty() ? "" : "; ") + ("etcd has raised alarm " + printable(name)) + " and accepts no writes; " +
            (name == "NOSPACE" ? "compact and defragment it" : "replace the member that etcdctl alarm list names") +
            ", then etcdctl alarm disarm";
  co_return text;
}

Task<void> Etcd::run() {
  for (;;) {
    std::string why = "the connection ended";
    try {
      co_await inside_->follow();
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      why = error.what();
      if (error.code() == Errc::timed_out) continue;  // nobody had anything to say
    }
    ++inside_->suspected_gaps;
    inside_->platform.record("acp.etcd_lost", {{"reason", why}});
    co_await platform::sleep_for(inside_->platform, pause);
  }
}

}  // namespace dwcp::acp
