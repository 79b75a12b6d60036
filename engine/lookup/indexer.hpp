// Keeps digests of the images that this host's guests use, within an I/O budget.
#pragma once

#include <map>

#include "engine/lookup/layer_scan.hpp"
#include "engine/lookup/layer_update.hpp"
#include "engine/lookup/status.hpp"
#include "engine/lookup/table_loader.hpp"

namespace dwcp::lookup {

// survey() and work() do not overlap. The references outlive the indexer.
class Indexer {
 public:
  static constexpr Duration refresh_least = std::chrono::minutes(15), keep_unused = std::chrono::days(7);

  Indexer(platform::Platform& platform, Indexing& host, Bytes per_second)
      : platform_(platform), host_(host), per_second_(per_second) {
    host.listen_to_writes(on_written_);
  }

  // Lists the guests and their digests, and deletes those that have long been unused. Throws Error.
  Task<void> survey();
  bool has_guests() const;
  // Reads for up to a second's budget, and waits until that is paid for. False if nothing is due. A failure is
  // recorded, and retried later.
  Task<bool> work();

  IndexStatus status(const VmId& vm) const;
  // None unless all of its readable layers have digests.
  std::optional<TableSource> table_for(const VmId& vm, const std::string& uuid) const;

 private:
  struct Image {
    std::optional<Layer> layer;  // none: no guest uses it now
    TimePoint used_at{}, retry_at{}, updated_at{};
    std::optional<DigestSummary> digests;
    std::unique_ptr<LayerScan> scan;
    ChangedBlocks changed;
    std::string problem;

    Bytes allocated() const { return digests ? digests->scanned : layer->contents->list().front().allocated; }
    bool is_outdated() const;
  };
  // A guest that has left is remembered, for its return.
  struct Guest {
    IndexableGuest listed;
    TimePoint seen_at{}, sample_due{};
    std::optional<LocatedSample> sample;
  };

  Task<void> read_summary(std::string name, Image& image);
  Task<void> delete_unused();
  bool has_table(const IndexableGuest& guest) const;
  Image* most_urgent();
  void note_write(const VmId& vm, const std::string& disk, Range range);
  Image* next_to_update();
  Task<void> update(Image& image);
  Task<void> scan(Image& image);
  void record_failure(Image& image, const Error& error);
  Task<void> pay_for(Bytes read, TimePoint began);
  Task<void> sample(Guest& guest);

  platform::Platform& platform_;
  Indexing& host_;
  const Bytes per_second_;
  std::map<std::string, Image> images_;  // by file name
  std::map<VmId, Guest> guests_;
  const std::shared_ptr<Indexing::OnWritten> on_written_ =
      std::make_shared<Indexing::OnWritten>(std::bind_front(&Indexer::note_write, this));
  TimePoint surveyed_at_{};
  bool has_listed_files_ = false, has_worked_ = false, was_updating_ = false;
};

}  // namespace dwcp::lookup
