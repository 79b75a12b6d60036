// Batches between the guest's stream and the encoder, while the destination looks for their pages on its disks. They
// leave in their order, without the pages that it has. While lookups do not pay, batches pass at once.
//
// Once the destination has answered, a batch of version v is sent as 2v. The destination applies what it finds as
// 2v - 1 before the source has checked it, so sending the page corrects any wrong or late match.
#pragma once

#include "engine/lookup/governor.hpp"
#include "engine/lookup/search.hpp"
#include "engine/lookup/table_loader.hpp"
#include "engine/migration/source/pipeline/lookup/lookup_client.hpp"
#include "engine/migration/source/pipeline/read/page_collector.hpp"

namespace dwcp::migration {

class LookupQueue {
 public:
  // `changed` is notified when a batch is ready or there is room, and outlives the queue.
  LookupQueue(platform::Platform& platform, std::shared_ptr<amst::Session> session, platform::Event& changed)
      : platform_(platform), session_(session), client_(platform, std::move(session)), changed_(changed) {}

  // Before run(). A destination that has a fresher index uses that instead.
  void use_index(const lookup::TableSource& index);
  // Without it nothing is looked up. Returns after finish(), when the queue is empty.
  Task<void> run();
  // Called several times a second. `plain`: the rate at which pages are sent without lookups; 0: unknown.
  void observe(BitRate plain);
  // Of the round, from the next batch on. A hypervisor may pause its guest when a round ends, so the queue drains
  // before.
  void set_unread(Bytes unread, bool is_first_round);
  // Pages that must be sent lie together, and so do those on the disks. In the first round, so much content may wait
  // for the link, so that lookups go on meanwhile.
  void allow_backlog(Bytes content) { backlog_allowed_ = content; }
  // The guest is paused, or its stream has ended: no query follows.
  void finish();

  // Null until this host's index is loaded.
  const std::shared_ptr<const lookup::BlockTable>& table() const { return table_; }
  const std::string& index_obstacle() const { return index_obstacle_; }
  // The destination may yet say that it has an index.
  bool awaits_offer() const { return scope_ != nullptr && !is_offered_ && !finish_by_; }
  // Then the queue, and not the encoder's backlog, limits how far the stream is read.
  bool is_looking_up() const;
  bool has_room() const;
  // Lookups are at work, and have not left the link a long backlog.
  bool may_starve_link() const;
  void add(Batch batch);
  bool empty() const { return items_.empty() && joined_.empty(); }
  bool has_ready() const { return !joined_.empty() || is_front_ready(); }
  // Joins the remainders of ready batches, up to about `content`.
  Batch take(Bytes content);

  // Estimates: the content in the queue that must be sent, and all so far that need not be.
  Bytes to_send() const { return remainders_ + unresolved_ - expected_of(unresolved_); }
  Bytes saved() const { return found_.in + expected_of(unresolved_); }
  hde::ClassTotals totals() const { return {found_.pages, found_.in, client_.sent()}; }

 private:
  struct Item {
    Batch batch;
    std::optional<lookup::Search> search = {};
    std::optional<lookup::Answer> answer = {};
    std::unique_ptr<platform::Event> answered = {};  // of a search
    Bytes unresolved{0};
    std::size_t taken = 0;  // pages
    bool is_ready = false, is_abandoned = false;
  };
  using ItemPtr = std::shared_ptr<Item>;
  using MakeQuery = std::function<const lookup::Query&(const security::GmacKey&)>;

  void take_greeting(const lookup::Answer& answer);
  Task<void> load_table();
  void drop_index(std::string reason);
  bool is_front_ready() const { return !items_.empty() && items_.front()->is_ready; }
  Bytes backlog_max() const;
  Bytes resolved_lately() const;
  Batch join_front();
  void release_buffers();
  Task<void> search(ItemPtr item);
  Task<lookup::Search::Outcome> exchange(ItemPtr item, MakeQuery make);
  void sample(const Batch& batch);
  void look_up_sample();
  bool table_finds_little() const;
  Task<void> measure_table();
  bool table_may_be_stale() const { return sample_found_little_ && table_finds_little(); }
  void abandon_all();
  void record_change();
  Bytes expected_of(Bytes content) const;

  platform::Platform& platform_;
  const std::shared_ptr<amst::Session> session_;
  LookupClient client_;
  platform::Event& changed_;
  platform::Scope* scope_ = nullptr;
  lookup::Governor governor_;
  lookup::ShiftEstimate shift_;
  std::optional<lookup::TableSource> index_;  // none: the destination looks the keys up
  std::shared_ptr<const lookup::BlockTable> table_;
  std::string index_obstacle_;
  std::deque<Batch> joined_;  // they precede the items, and hold no stream buffer
  Bytes batch_content_ = KiB(256), backlog_allowed_{0};
  std::deque<ItemPtr> items_;
  lookup::Query sample_{.step = lookup::Step::sample};
  std::uint64_t pages_seen_ = 0;
  Bytes content_seen_{0}, unread_{0}, unresolved_{0}, remainders_{0};
  BitRate plain_{0};
  hde::ClassTotals found_;
  std::optional<TimePoint> finish_by_;
  bool is_first_round_ = true, is_offered_ = false, was_active_ = false;
  bool has_measured_table_ = false, sample_found_little_ = false;
  Bytes resolved_{0};  // resolved_lately() at the following time
  TimePoint resolved_at_{};
};

}  // namespace dwcp::migration
