#include "engine/migration/source/pipeline/plan/plan_stage.hpp"

namespace dwcp::migration {

void PlanStage::push(Batch batch) {
  queue_.push_back(std::move(batch));
  ahead_.read(queue_.back().content());
}

Task<void> PlanStage::run(platform::Scope& scope, std::function<void()> before_each) {
  if (planner_.encoder().window() > Bytes(0)) co_await prepare_window();
  for (;;) {
    planner_.update();
    before_each();
    if (next_.has_room() && queue_.empty() && input_.has_ready()) pull(std::min(ahead_.batch(), context_.batch_max()));
    if (next_.has_room() && planner_.has_repair())
      pass_on(scope, planner_.take_repair(), Bytes(0), amst::Priority::requested);
    else if (next_.has_room() && !queue_.empty())
      co_await plan_next(scope);
    else if (has_input_ended_ && is_drained() && !send_.has_batches_in_flight())
      co_return;
    else
      co_await context_.changed.wait();
  }
}

Task<void> PlanStage::prepare_window() {
  std::function<WorkList()> work = [this, owner = context_.shared_from_this()] {
    planner_.encoder().prepare_window();
    return WorkList{{WorkKind::match, 0, planner_.encoder().window()}};
  };
  co_await context_.platform.compute().run("plan", std::move(work));
}

Task<void> PlanStage::plan_next(platform::Scope& scope) {
  struct Job {
    Batch batch;
    PlannedBatch plan;
  };
  const auto job = std::make_shared<Job>(Job{std::move(queue_.front()), {}});
  queue_.pop_front();
  planner_.encoder().note_held(job->batch.held);
  if (!job->batch.held.empty()) context_.changed.notify_all();
  if (job->batch.pages.empty() && job->batch.extents.empty()) co_return;

  hde::CodecChooser& chooser = next_.chooser();
  chooser.observe_line(context_.session->stats().queued, send_.queue_limit());
  // Near the switchover the time that a batch takes counts for more than its bytes.
  const bool windowed = send_.is_in_bulk() && context_.config.compress && chooser.window_pays();
  std::function<WorkList()> work = [this, owner = context_.shared_from_this(), job, windowed] {
    job->plan = planner_.plan(job->batch, windowed);
    return WorkList{{WorkKind::match, 0, job->plan.searched}};  // the rest is in Encoded::work
  };
  is_planning_ = true;
  const Duration cpu = co_await context_.platform.compute().run("plan", std::move(work));
  is_planning_ = false;
  chooser.observe_plan(job->plan.in_full, job->plan.searched, job->plan.matched, cpu);
  pass_on(scope, std::move(job->plan), job->batch.content(), amst::Priority::background);
}

void PlanStage::pass_on(platform::Scope& scope, PlannedBatch batch, Bytes content, amst::Priority priority) {
  next_.start(scope, std::move(batch), priority, [this, content](Bytes wire) {
    ahead_.encoded(content, wire);
    context_.changed.notify_all();
    send_.path().batch_made(context_.session->stats().queued == Bytes(0) && !queue_.empty());
  });
  context_.changed.notify_all();
}

}  // namespace dwcp::migration
