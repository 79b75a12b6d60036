// When a writer prunes, and what it reports about that. It also stores lost index objects again.
#pragma once

#include "engine/archive/claims.hpp"
#include "engine/archive/prune.hpp"

namespace dwcp::archive {

struct Listings {
  std::vector<Sequence> points;
  std::vector<std::string> packs;
};

// The tasks throw no Error: it becomes the problem(). Each checks first that the writer is not stale.
class Housekeeper {
 public:
  // The references outlive this object.
  Housekeeper(const Repository& repository, VmId vm, Fence& fence, PinReader& pins)
      : repository_(repository),
        platform_(repository.client.platform()),
        vm_(std::move(vm)),
        fence_(fence),
        pins_(pins) {}

  Task<void> after_commit(const Point& head, Duration keep, Listings listings);
  // Deletes the `expired` oldest points of `head`, and the packs of failed uploads that are not `in_use`.
  Task<void> after_failure(Point& head, Duration keep, std::size_t expired, std::set<std::string> in_use);

  const std::string& problem() const { return index_problem_.empty() ? prune_problem_ : index_problem_; }

 private:
  Task<void> prune(Duration keep, std::function<Task<void>(Pruner&)> steps);
  Task<void> maintain_index();
  std::vector<std::string> abandoned_packs(const std::vector<std::string>& stored, Sequence head,
                                           const std::set<std::string>& in_use);

  const Repository& repository_;
  platform::Platform& platform_;
  const VmId vm_;
  Fence& fence_;
  PinReader& pins_;

  std::map<std::string, TimePoint> unused_since_;
  Duration keep_{0}, backoff_{0};
  TimePoint next_prune_, next_search_, next_maintenance_;
  std::string prune_problem_, index_problem_;
};

}  // namespace dwcp::archive
