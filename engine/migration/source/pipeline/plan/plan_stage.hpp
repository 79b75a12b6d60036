// Takes batches from the lookup queue, plans them in order, and passes them to the encode stage. Repairs go first.
#pragma once

#include "engine/migration/source/pipeline/encode/encode_stage.hpp"
#include "engine/migration/source/pipeline/lookup/lookup_queue.hpp"
#include "engine/migration/source/pipeline/read_ahead.hpp"

namespace dwcp::migration {

class PlanStage {
 public:
  PlanStage(StageContext& context, LookupQueue& input, EncodeStage& next, SendStage& send, ReadAhead& ahead,
            hde::KeptWindow window)
      : context_(context),
        input_(input),
        next_(next),
        send_(send),
        ahead_(ahead),
        planner_(context.config, context.batch_max(), std::move(window)) {}

  // Returns after end_input(), when every batch is acknowledged: until then the destination may ask for a repair.
  // `before_each` is called before a batch is taken.
  Task<void> run(platform::Scope& scope, std::function<void()> before_each);
  // Queues the input's ready batches as one, of up to about `content`.
  void pull(Bytes content) { push(input_.take(content)); }
  void push(Batch batch);
  void end_input() { has_input_ended_ = true; }

  bool has_room() const { return queue_.size() < batches_waiting_max; }
  bool waits_for_lookups() const {
    return input_.is_looking_up() && queue_.empty() && next_.is_idle() && !input_.has_ready();
  }
  // Every page that was read has its place in the session's sequence.
  bool is_drained() const {
    return input_.empty() && queue_.empty() && !planner_.has_repair() && !is_planning_ && next_.is_idle();
  }
  BatchPlanner& planner() { return planner_; }

 private:
  Task<void> prepare_window();
  Task<void> plan_next(platform::Scope& scope);
  void pass_on(platform::Scope& scope, PlannedBatch batch, Bytes content, amst::Priority priority);

  StageContext& context_;
  LookupQueue& input_;
  EncodeStage& next_;
  SendStage& send_;
  ReadAhead& ahead_;
  BatchPlanner planner_;
  std::deque<Batch> queue_;
  bool is_planning_ = false, has_input_ended_ = false;
};

}  // namespace dwcp::migration
