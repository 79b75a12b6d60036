// Compresses planned batches on several cores, with the codec that suits the path, and passes them to the send stage.
#pragma once

#include "engine/hde/codec_chooser.hpp"
#include "engine/migration/source/pipeline/plan/batch_planner.hpp"
#include "engine/migration/source/pipeline/send/send_stage.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::migration {

class EncodeStage {
 public:
  using OnEncoded = std::function<void(Bytes wire)>;

  EncodeStage(StageContext& context, SendStage& next);

  // A batch takes room until the session has it.
  bool has_room() const { return batches_ < encodings_per_core * context_.platform.compute().cores(); }
  bool is_idle() const { return batches_ == 0; }
  void start(platform::Scope& scope, PlannedBatch batch, amst::Priority priority, OnEncoded on_encoded);

  // Before the first batch.
  void begin_measuring();
  // After SendStage::sample_path(), with its result.
  void adapt_to_path(Bytes carried);
  void prefer_quick_codecs();
  // The goodput of a starved link says nothing of its capacity, and a strong codec would take the lookups' CPUs.
  void set_link_starved(bool is_starved);
  // In a short pause, a strong codec takes longer than the bytes that it saves.
  void set_guest_paused(bool is_paused);
  hde::CodecChooser& chooser() { return chooser_; }
  const hde::ClassStats& classes() const { return classes_; }

 private:
  Task<void> encode(PlannedBatch batch, amst::Priority priority, OnEncoded on_encoded);
  void limit_codec(hde::Codec strongest);

  StageContext& context_;
  SendStage& next_;
  hde::CodecChooser chooser_;
  hde::Codec strongest_ = quick_enough;  // that the path allows
  hde::ClassStats classes_;
  Duration transport_cpu_{0};  // at the last sample of the path
  unsigned batches_ = 0;
  bool is_comparing_ = false, is_link_starved_ = false, is_guest_paused_ = false;
};

}  // namespace dwcp::migration
