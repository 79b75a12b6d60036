// Sends the parts of the stream that are not pages. They bypass the other stages, but the tail follows all pages.
#pragma once

#include "engine/hde/codec_chooser.hpp"
#include "engine/migration/source/pipeline/send/opaque_cutter.hpp"
#include "engine/migration/source/pipeline/send/send_stage.hpp"

namespace dwcp::migration {

class OpaqueSender {
 public:
  OpaqueSender(StageContext& context, SendStage& send, hde::CodecChooser& chooser, std::function<bool()> pages_are_sent)
      : context_(context),
        send_(send),
        chooser_(chooser),
        pages_are_sent_(std::move(pages_are_sent)),
        cutter_(context.session->chunk_max()) {}

  // Sends what `collector` holds. Calls may overlap, and keep their order.
  Task<void> flush(PageCollector& collector);
  std::uint64_t tail_size() const { return cutter_.size_of(qemu_stream::Part::tail); }
  // The tail holds memory if the stream could not be parsed to its end.
  Bytes memory_sent() const { return memory_sent_; }

 private:
  Task<void> send(const OpaquePiece& piece);

  StageContext& context_;
  SendStage& send_;
  hde::CodecChooser& chooser_;
  const std::function<bool()> pages_are_sent_;
  OpaqueCutter cutter_;
  std::uint64_t tickets_ = 0, turn_ = 0;
  Bytes memory_sent_{0};
};

}  // namespace dwcp::migration
