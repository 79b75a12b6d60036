#include "engine/migration/source/pipeline/encode/encode_stage.hpp"

#include "engine/migration/source/pipeline/encode/codec_trial.hpp"
#include "engine/migration/source/pipeline/encode/lanes_time.hpp"

namespace dwcp::migration {

EncodeStage::EncodeStage(StageContext& context, SendStage& next)
    : context_(context), next_(next), chooser_(hde::CodecChooserConfig{.cores = context.platform.compute().cores()}) {
  prefer_quick_codecs();
}

void EncodeStage::start(platform::Scope& scope, PlannedBatch batch, amst::Priority priority, OnEncoded on_encoded) {
  ++batches_;
  if (batch.searched > Bytes(0)) next_.keep_in_order(batch.id);
  scope.spawn(encode(std::move(batch), priority, std::move(on_encoded)));
}

Task<void> EncodeStage::encode(PlannedBatch batch, amst::Priority priority, OnEncoded on_encoded) {
  const auto owner = context_.shared_from_this();
  auto leave = std::shared_ptr<void>(nullptr, [this, owner](void*) {
    --batches_;
    context_.changed.notify_all();
  });
  struct Job {
    PlannedBatch batch;
    hde::Codec codec;
    hde::Encoded encoded{};
  };
  const hde::Codec codec = context_.config.compress ? chooser_.choose() : hde::Codec::none;
  const auto job = std::make_shared<Job>(Job{std::move(batch), codec});
  std::function<WorkList()> work = [job] {
    job->encoded = job->batch.encode(job->codec);
    return job->encoded.work;
  };
  const Duration cpu = co_await context_.platform.compute().run("encode", std::move(work));
  hde::Encoded& encoded = job->encoded;
  chooser_.observe_codec(codec, encoded.whole_in - encoded.stats.matched, encoded.whole_out, cpu, encoded.passed());
  classes_ += encoded.stats;
  on_encoded(encoded.size);
  co_await next_.send(encoded, priority);

  const auto trial = chooser_.trial();
  if (!trial || encoded.whole.empty() || !next_.is_in_bulk() || is_comparing_) co_return;
  leave.reset();  // nothing waits for a trial
  is_comparing_ = true;
  leave = std::shared_ptr<void>(nullptr, [this, owner](void*) { is_comparing_ = false; });
  co_await compare_codecs(context_.platform, chooser_, *trial, encoded.whole, cpu, job->batch.sample);
}

void EncodeStage::begin_measuring() { transport_cpu_ = lanes_time(context_.platform); }

void EncodeStage::adapt_to_path(Bytes carried) {
  limit_codec(next_.is_in_bulk() && next_.path().steady(context_.platform.now()) ? hde::Codec::zstd18 : quick_enough);
  chooser_.observe_link(next_.path().may_carry());
  // It counts all sessions of this process, so beside others each byte looks dearer, and is compressed more.
  const Duration cpu = lanes_time(context_.platform);
  chooser_.observe_carriage(carried, cpu - std::exchange(transport_cpu_, cpu));
}

void EncodeStage::prefer_quick_codecs() { limit_codec(quick_enough); }

void EncodeStage::set_link_starved(bool is_starved) {
  is_link_starved_ = is_starved;
  limit_codec(strongest_);
}

void EncodeStage::set_guest_paused(bool is_paused) {
  if (std::exchange(is_guest_paused_, is_paused) != is_paused) limit_codec(strongest_);
}

void EncodeStage::limit_codec(hde::Codec strongest) {
  strongest_ = strongest;
  chooser_.limit(is_link_starved_ || is_guest_paused_ ? std::min(strongest, beside_lookups) : strongest);
}

}  // namespace dwcp::migration
