#include "engine/migration/source/pipeline/lookup/lookup_queue.hpp"

#include <algorithm>
#include <cstring>

#include "engine/amst/features.hpp"
#include "engine/lookup/resolution.hpp"

namespace dwcp::migration {
namespace {

constexpr Bytes unresolved_max = MiB(64);
constexpr std::size_t queued_batches_max = 256, joined_batches_max = 1024, ready_batches_max = 4;
constexpr Duration backlog_long = std::chrono::seconds(2);
constexpr Duration backlog_time = std::chrono::milliseconds(300);  // beyond the latency, so that the link stays busy
// A later round is looked up only while sending its rest would take longer than this, and three latencies.
constexpr Duration later_round_least = std::chrono::milliseconds(200);
constexpr Duration silence_least = std::chrono::seconds(1);
constexpr int silent_round_trips = 8;
constexpr std::uint64_t sample_interval = 8;  // pages
constexpr std::size_t sample_size = 32, samples_unanswered_max = 64;
// Assumed while the link is not measured, so that slow storage is noticed even if it keeps the link idle.
constexpr BitRate plain_assumed(200'000'000);

Duration prompt_search(const amst::Session& session) { return backlog_time + 3 * session.stats().rtt; }

}  // namespace

void LookupQueue::use_index(const lookup::TableSource& index) {
  if ((session_->peer().features & amst::feature_located_lookups) != 0)
    index_ = index;
  else
    drop_index("the destination's agent is too old for this host's index");
}

void LookupQueue::drop_index(std::string reason) {
  platform_.record("migration.lookup_failed", {{"reason", reason}});
  index_obstacle_ = std::move(reason);
  index_.reset();
}

void LookupQueue::take_greeting(const lookup::Answer& answer) {
  is_offered_ = true;
  if (answer.probe_hits != 0) index_.reset();
  if ((answer.probe_hits & lookup::Answer::has_stored_index) != 0) governor_.expect_hits(platform_.now());
  if (index_) scope_->spawn(load_table());
  record_change();
}

// Pages are sent meanwhile, but the destination's hypervisor usually takes longer to start.
Task<void> LookupQueue::load_table() {
  const TimePoint began = platform_.now();
  try {
    table_ = co_await index_.value().load();
    platform_.record("migration.index_loaded", {{"took_ns", platform_.now() - began}});
    governor_.expect_hits(platform_.now());
    record_change();
  } catch (const Error& error) {
    drop_index(error.what());
  }
}

Task<void> LookupQueue::run() {
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
    scope_ = &scope;
    client_.start(scope);
    lookup::Query hello{.is_located = index_.has_value()};
    if (index_) hello.disks = index_->disks;
    client_.ask(std::move(hello), std::bind_front(&LookupQueue::take_greeting, this));
    while (!finish_by_) co_await changed_.wait();
    while (unresolved_ > Bytes(0) && platform_.now() < *finish_by_) co_await changed_.wait_until(*finish_by_);
    abandon_all();
    while (!empty()) co_await changed_.wait();
    scope.cancel();
  };
  co_await platform::in_scope(platform_, std::move(body));
}

void LookupQueue::observe(BitRate plain) {
  plain_ = plain;
  if (!is_offered_) return;
  // Pages would wait for the link as long as a query does, so only the destination's delay counts against lookups.
  const bool waits = !empty() && !has_ready() && !client_.is_in_transit();
  if (plain == BitRate(0)) plain = plain_assumed;
  const Duration patience =
      std::max({silence_least, silent_round_trips * session_->stats().rtt, lookup::answer_patience(plain)});
  if (waits && client_.silence() > patience) governor_.suspend("the destination does not answer", platform_.now());
  const bool was_active = governor_.is_active();
  governor_.observe(waits && !has_room(), plain, platform_.now());
  if (waits && !governor_.is_active() && (was_active || client_.silence() > silence_least)) {
    abandon_all();
    if (!finish_by_) client_.ask({.step = lookup::Step::sample}, [](const lookup::Answer&) {});  // ends the reads
  }
  record_change();
}

void LookupQueue::record_change() {
  if (std::exchange(was_active_, governor_.is_active()) == governor_.is_active()) return;
  platform_.record("migration.lookups", {{"active", governor_.is_active()}, {"reason", governor_.reason()}});
  changed_.notify_all();
}

void LookupQueue::set_unread(Bytes unread, bool is_first_round) {
  unread_ = unread;
  is_first_round_ = is_first_round;
}

// An answer that is on its way is awaited as long as sending its pages would take.
void LookupQueue::finish() {
  if (finish_by_) return;
  const Duration sending = transfer_time(unresolved_, plain_ == BitRate(0) ? plain_assumed : plain_);
  finish_by_ = platform_.now() + std::min(sending, 2 * governor_.latency());
  changed_.notify_all();
}

void LookupQueue::abandon_all() {
  client_.forget_all();
  for (const ItemPtr& item : items_) {
    item->is_abandoned = true;
    if (item->answered) item->answered->notify_all();
  }
  changed_.notify_all();
}

bool LookupQueue::is_looking_up() const {
  if (!governor_.is_active() || finish_by_) return false;
  return is_first_round_
             ? unread_ > Bytes(0)
             : plain_ > BitRate(0) && unread_ > bytes_in(later_round_least + 3 * governor_.latency(), plain_);
}

// It shrinks towards the end of the round: QEMU throttles a guest whose second round is not read.
Bytes LookupQueue::backlog_max() const {
  return std::max({lookup::backlog_least, bytes_in(backlog_time + governor_.latency(), plain_),
                   is_first_round_ ? std::min(backlog_allowed_, unread_ / 4) : Bytes(0)});
}

// About what the destination resolves within a prompt search.
Bytes LookupQueue::resolved_lately() const {
  const double age = to_seconds(platform_.now() - resolved_at_) / to_seconds(prompt_search(*session_));
  return Bytes(static_cast<std::uint64_t>(static_cast<double>(resolved_.value) / (1 + age)));
}

bool LookupQueue::has_room() const {
  if (!is_looking_up()) return empty();
  // A hypervisor that switches by itself may pause the guest after any read, and unresolved pages become downtime.
  if (backlog_allowed_ == Bytes(0) && unresolved_ >= lookup::backlog_least + resolved_lately()) return false;
  return items_.size() < queued_batches_max && joined_.size() < joined_batches_max && unresolved_ < unresolved_max &&
         to_send() < backlog_max();
}

bool LookupQueue::may_starve_link() const {
  if (!is_looking_up() && !(governor_.is_active() && is_first_round_)) return false;
  return plain_ == BitRate(0) ||
         remainders_ < std::min(std::max(backlog_max(), backlog_allowed_) / 2, bytes_in(backlog_long, plain_));
}

Bytes LookupQueue::expected_of(Bytes content) const {
  return Bytes(static_cast<std::uint64_t>(static_cast<double>(content.value) * governor_.hit_share()));
}

void LookupQueue::add(Batch batch) {
  const auto item = std::make_shared<Item>(Item{std::move(batch)});
  const Bytes content = item->batch.content();
  if (is_offered_)
    for (hde::PageIn& page : item->batch.pages) page.version = Version(2 * page.version.value);
  items_.push_back(item);
  content_seen_ += content;
  if (table_finds_little() && !finish_by_ && !std::exchange(has_measured_table_, true)) scope_->spawn(measure_table());
  if (is_looking_up() && content > Bytes(0)) {
    if (table_may_be_stale()) sample(item->batch);
    item->search.emplace(item->batch.pages, item->batch.pages.front().version - Version(1), table_);
    item->answered = std::make_unique<platform::Event>(platform_, platform_.control());
    unresolved_ += item->unresolved = content;
    scope_->spawn(search(item));
  } else {
    if (is_offered_ && !governor_.is_active() && !finish_by_ && unread_ > Bytes(0)) sample(item->batch);
    item->is_ready = true;
    remainders_ += content;
    governor_.sent(content.value / page_size.value);
  }
  unread_ -= std::min(unread_, item->batch.memory());
}

void LookupQueue::sample(const Batch& batch) {
  if (index_ && !table_) return;
  for (const hde::PageIn& page : batch.pages) {
    if (page.content.empty() || ++pages_seen_ % sample_interval != 0 || client_.unanswered() >= samples_unanswered_max)
      continue;
    sample_.pages.push_back({{}, lookup::key_of(hash128(page.content))});
    if (sample_.pages.size() < sample_size) continue;
    look_up_sample();
    sample_.pages.clear();
  }
}

// The start of a guest's memory is mostly its kernel, so misses there say little.
bool LookupQueue::table_finds_little() const {
  constexpr double few_hits = 0.08;
  return table_ && is_first_round_ && governor_.hit_share() < few_hits &&
         content_seen_ > std::max(unread_ / 6, found_.in * 8);
}

// A large heap also causes a long run of misses. A sample of all memory tells the two cases apart.
Task<void> LookupQueue::measure_table() {
  constexpr double useful_share = 0.125;
  const auto measure = index_ ? index_->measure : nullptr;
  double share = 0;
  try {
    if (measure) share = co_await measure(table_);
  } catch (const Error& error) {
    platform_.record("migration.lookup_failed", {{"reason", error.detail()}});
  }
  sample_found_little_ = share < useful_share;
}

// A sample also lets the destination scan its disks. If the table finds little, that scan may replace it.
void LookupQueue::look_up_sample() {
  std::size_t own_hits = 0;
  if (table_) {
    const auto misses = std::ranges::count(table_->find(lookup::keys_to_find(sample_)), lookup::nowhere);
    own_hits = sample_size - static_cast<std::size_t>(misses);
    governor_.sampled(sample_size, own_hits, platform_.now());
    record_change();
    if (!table_may_be_stale()) return;
  }
  const Duration left = plain_ == BitRate(0) ? Duration(0) : transfer_time(unread_, plain_);
  sample_.time_left_ms =
      static_cast<std::uint32_t>(std::min<Duration>(left, std::chrono::days(1)) / std::chrono::milliseconds(1));
  client_.ask(sample_, [this, own_hits](const lookup::Answer& answer) {
    const auto hits = static_cast<std::size_t>(std::ranges::count(answer.matches, lookup::Match::candidate));
    if (table_ && (!table_may_be_stale() || hits < own_hits + sample_size / 2)) return;
    if (std::exchange(table_, nullptr)) drop_index("this host's index is stale; using the destination's");
    index_.reset();
    governor_.sampled(answer.matches.size(), hits, platform_.now());
    record_change();
  });
}

Task<lookup::Search::Outcome> LookupQueue::exchange(ItemPtr item, MakeQuery make) {
  const auto query = std::make_shared<lookup::Query>();
  const auto outcome = std::make_shared<lookup::Search::Outcome>();
  if (item->is_abandoned || finish_by_) co_return *outcome;
  security::GmacKey key{};
  platform_.entropy(key);  // after the guest has written the pages, so it cannot aim at a collision
  std::function<WorkList()> prepare = [item, query, make, key] {
    *query = make(key);
    return WorkList{{WorkKind::hash, 0, page_size * item->search->searched()}};
  };
  co_await platform_.compute().run("lookup", std::move(prepare));
  if (item->is_abandoned || finish_by_) co_return *outcome;
  if (query->pages.empty()) co_return item->search->take(lookup::Answer());
  client_.ask(std::move(*query), [item](lookup::Answer answer) {
    item->answer = std::move(answer);
    item->answered->notify_all();
  });
  while (!item->answer && !item->is_abandoned) co_await item->answered->wait();
  if (!item->answer) co_return *outcome;
  std::function<WorkList()> verify = [item, outcome] {
    *outcome = item->search->take(*item->answer);
    return WorkList{{WorkKind::hash, 0, page_size * outcome->found * 3}};  // GMAC is three times slower
  };
  co_await platform_.compute().run("lookup", std::move(verify));
  item->answer.reset();
  if (outcome->refuted > 0) platform_.record("migration.lookup_refuted", {{"pages", std::uint64_t{outcome->refuted}}});
  co_return *outcome;
}

Task<void> LookupQueue::search(ItemPtr item) {
  const TimePoint began = platform_.now();
  lookup::Search& search = *item->search;
  const MakeQuery exact = std::bind_front(&lookup::Search::exact, &search);
  const lookup::Search::Outcome first = co_await exchange(item, exact);
  shift_.probed(first.probe_hits);
  std::size_t found = first.found;
  if (const auto shift = shift_.best(); shift && found < first.asked) {
    const MakeQuery edges = std::bind(&lookup::Search::edges, &search, std::placeholders::_1, *shift);
    const MakeQuery pieces = std::bind_front(&lookup::Search::pieces, &search);
    const lookup::Search::Outcome second = co_await exchange(item, edges);
    lookup::Search::Outcome third;
    if (second.found < second.asked) third = co_await exchange(item, pieces);
    shift_.tried(second.asked, second.found + third.found);
    found += second.found + third.found;
  }
  if (first.asked > 0 && !item->is_abandoned)
    governor_.resolved(first.asked, found, platform_.now() - began, platform_.now());
  for (std::size_t index = 0; index < item->batch.pages.size(); ++index) {
    const auto held = search.held(index);
    if (held && held->base.empty()) {
      ++found_.pages;
      found_.in += page_size;
    } else {
      remainders_ += Bytes(item->batch.pages[index].content.size());
    }
  }
  if (!item->is_abandoned && platform_.now() - began < prompt_search(*session_)) {
    resolved_ = resolved_lately() + item->unresolved;
    resolved_at_ = platform_.now();
  }
  unresolved_ -= item->unresolved;
  item->is_ready = true;
  release_buffers();
  record_change();
  changed_.notify_all();
}

// A batch of which one page is left holds its whole stream buffer.
void LookupQueue::release_buffers() {
  while (items_.size() > ready_batches_max && std::all_of(items_.begin(), items_.begin() + ready_batches_max,
                                                          [](const ItemPtr& one) { return one->is_ready; }))
    joined_.push_back(join_front());
}

Batch LookupQueue::take(Bytes content) {
  batch_content_ = content;
  if (joined_.empty()) joined_.push_back(join_front());
  Batch first = std::move(joined_.front());
  joined_.pop_front();
  remainders_ -= first.content();
  return first;
}

Batch LookupQueue::join_front() {
  Batch joined;
  if (!items_.front()->search) {
    joined = std::move(items_.front()->batch);
    items_.pop_front();
    return joined;
  }
  std::vector<ItemPtr> sources;  // keep the contents alive until they are copied
  std::vector<ByteSpan*> parts;
  std::optional<hde::PageKey> last;
  Bytes gathered{0};
  while (is_front_ready() && items_.front()->search && gathered < batch_content_ &&
         joined.pages.size() < hde::max_batch_pages) {
    Item& item = *items_.front();
    const hde::PageIn& page = item.batch.pages[item.taken];
    if (std::exchange(last, page.key) >= page.key) break;
    const auto held = item.search->held(item.taken);
    if (held) joined.held.push_back(*held);
    if (!held || !held->base.empty()) {
      joined.pages.push_back(page);
      gathered += Bytes(page.content.size());
    }
    if (++item.taken < item.batch.pages.size()) continue;
    sources.push_back(std::move(items_.front()));
    items_.pop_front();
  }
  governor_.sent(gathered.value / page_size.value);
  for (hde::PageIn& page : joined.pages)
    if (!page.content.empty()) parts.push_back(&page.content);
  for (hde::HeldPage& page : joined.held)
    if (!page.base.empty()) parts.push_back(&page.base);
  const std::size_t size = parts.size() * page_size.value;
  const auto memory = std::make_shared_for_overwrite<std::byte[]>(size);
  joined.input = Slice(memory, ByteSpan(memory.get(), size));
  for (std::byte* place = memory.get(); ByteSpan * part : parts) {
    std::memcpy(place, part->data(), page_size.value);
    *part = ByteSpan(std::exchange(place, place + page_size.value), page_size.value);
  }
  return joined;
}

}  // namespace dwcp::migration
