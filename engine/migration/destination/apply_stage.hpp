// Applies decompressed batches and looked-up pages one after the other, and writes them to the guest as a stream.
#pragma once

#include "engine/hde/base_cache.hpp"
#include "engine/hde/decoder.hpp"
#include "engine/lookup/resolution.hpp"
#include "engine/migration/destination/repairs.hpp"
#include "engine/migration/hypervisor.hpp"
#include "engine/migration/wire/stream_chunks.hpp"
#include "engine/platform/mutex.hpp"
#include "engine/qemu_stream/writer.hpp"

namespace dwcp::migration {

// Calls may overlap. Each holds its caller until the guest has the bytes, which bounds the queue.
class ApplyStage : public std::enable_shared_from_this<ApplyStage> {
 public:
  ApplyStage(platform::Platform& platform, std::shared_ptr<amst::Session> session, Bytes delta_cache,
             Bytes match_window, const hde::KeptWindow& window);

  // Returns the pages that must be asked for again. The chunk is released, and so acknowledged, only when all of its
  // pages have been written, in this version or a newer one.
  Task<std::vector<hde::PageVersion>> apply(IncomingGuest& guest, amst::Sequence chunk,
                                            std::shared_ptr<hde::Unpacked> batch);
  // The source has not yet checked these pages. It sends a newer version of each one whose proof is wrong or late.
  Task<void> apply_looked_up(IncomingGuest& guest, std::shared_ptr<const lookup::Resolution> found);
  // In fleet simulations.
  Task<void> apply_extents(amst::Sequence chunk, WorkList work);
  Task<void> write_opaque(IncomingGuest& guest, OpaquePiece piece, Slice contents);

  bool takes_pages() const { return takes_pages_; }
  bool has_prefix() const { return takes_pages_ || has_ram_ended_; }
  std::uint64_t written_of(qemu_stream::Part part) const { return opaque_written_.at(static_cast<std::size_t>(part)); }
  hde::Decoder& decoder() { return decoder_; }

 private:
  // The pages of one batch, as the decoder hands them over.
  struct Sink final : hde::PageSink {
    void page(const hde::PageKey& key, Version version, ByteSpan content) override;
    void zero(const hde::PageKey& key, Version version) override { page(key, version, {}); }
    void blank(const hde::PageKey& key, Version version) override;

    std::vector<qemu_stream::PageRecord> records;
    std::vector<hde::PageVersion> applied;
    std::vector<bool> begins_blank;  // by block
  };

  void begin_batch();
  Task<std::vector<hde::PageVersion>> write_batch(IncomingGuest& guest, platform::Mutex::Guard decoding);
  void release_repaired(const std::vector<hde::PageVersion>& applied);
  void declare_blocks(const IncomingGuest& guest);

  platform::Platform& platform_;
  const std::shared_ptr<amst::Session> session_;
  Sink sink_;
  hde::Decoder decoder_;
  hde::BaseCache bases_;
  qemu_stream::Writer writer_;
  platform::Mutex decoding_;  // of the members above, and made_
  platform::Mutex output_;    // of the guest, and writing_; locked before decoding_ is released, which keeps the order
  ByteVector made_, writing_;
  Repairs repairs_;
  std::array<std::uint64_t, 3> opaque_written_{};  // bytes, by part
  bool takes_pages_ = false, has_ram_ended_ = false;
};

}  // namespace dwcp::migration
