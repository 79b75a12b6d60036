#include "engine/migration/source/pipeline/plan/batch_planner.hpp"

#include "engine/migration/wire/extent_chunks.hpp"

namespace dwcp::migration {
namespace {

PlannedBatch planned(hde::Plan made) {
  const auto plan = std::make_shared<hde::Plan>(std::move(made));
  return {plan->id(), plan->in_full(), plan->searched(), plan->matched(),
          [plan](hde::Codec codec) { return hde::Encoder::encode(std::move(*plan), codec); }};
}

}  // namespace

BatchPlanner::BatchPlanner(const EncodingConfig& config, Bytes batch_max, hde::KeptWindow window)
    : memory_(config.memory),
      encoder_({.delta_cache_budget = config.delta_cache,
                .retention_budget = config.memory * 2,
                .window_budget = config.match_window,
                .repair_batch_max = batch_max},
               std::move(window)) {}

void BatchPlanner::update() {
  if (!missing_.empty()) {
    hde::Repair repair = encoder_.missing(std::exchange(missing_, {}));
    if (!repair.fetch.empty())
      throw Error(Errc::missing_base, std::to_string(repair.fetch.size()) +
                                          " pages that the destination lacks are no longer held here; raise "
                                          "encoding.memory above " +
                                          to_string(memory_));
    for (auto& plan : repair.plans) repairs_.push_back(std::move(plan));
  }
  for (const hde::BatchId batch : acknowledged_) encoder_.acknowledge(batch);
  acknowledged_.clear();
}

PlannedBatch BatchPlanner::plan(const Batch& batch, bool windowed) {
  if (!batch.extents.empty()) return plan_extents(batch, windowed);
  return planned(encoder_.plan(batch.input, batch.pages, windowed));
}

PlannedBatch BatchPlanner::take_repair() {
  PlannedBatch first = planned(std::move(repairs_.front()));
  repairs_.pop_front();
  return first;
}

}  // namespace dwcp::migration
