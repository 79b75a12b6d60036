#include "engine/migration/destination/apply_stage.hpp"

#include "engine/amst/features.hpp"

namespace dwcp::migration {

void ApplyStage::Sink::page(const hde::PageKey& key, Version version, ByteSpan content) {
  records.push_back({qemu_stream::BlockIndex(key.block), key.index, content});
  applied.push_back({key, version});
}

void ApplyStage::Sink::blank(const hde::PageKey& key, Version version) {
  if (begins_blank.at(key.block))
    applied.push_back({key, version});
  else
    zero(key, version);
}

ApplyStage::ApplyStage(platform::Platform& platform, std::shared_ptr<amst::Session> session, Bytes delta_cache,
                       Bytes match_window, const hde::KeptWindow& window)
    : platform_(platform),
      session_(std::move(session)),
      decoder_(hde::DecoderConfig{.window_budget = match_window}, window),
      bases_(delta_cache, sink_),
      writer_(qemu_stream::with_side_sections((session_->peer().features & amst::feature_side_sections) != 0)),
      decoding_(platform, platform.control()),
      output_(platform, platform.control()) {}

void ApplyStage::begin_batch() {
  sink_.records.clear();
  sink_.applied.clear();
  made_.clear();
}

Task<std::vector<hde::PageVersion>> ApplyStage::apply(IncomingGuest& guest, amst::Sequence chunk,
                                                      std::shared_ptr<hde::Unpacked> batch) {
  auto guard = co_await decoding_.lock();
  begin_batch();
  const auto report = std::make_shared<Result<hde::DecodeReport>>();
  std::function<WorkList()> work = [this, self = shared_from_this(), batch, report] {
    *report = decoder_.apply(std::move(*batch), bases_, bases_);
    if (!*report) return WorkList{};
    writer_.write_pages(sink_.records, made_).value();
    return (*report)->work;
  };
  co_await platform_.compute().run("apply", std::move(work));
  if (!*report) throw Error(report->error());
  const std::vector<hde::PageVersion> applied = co_await write_batch(guest, std::move(guard));

  std::vector<hde::PageVersion> missing;
  for (const auto& rejected : (*report)->rejected) missing.push_back(rejected.page);
  if (missing.empty())
    session_->release(chunk);
  else
    repairs_.expect(chunk, missing);
  release_repaired(applied);
  co_return missing;
}

Task<void> ApplyStage::apply_looked_up(IncomingGuest& guest, std::shared_ptr<const lookup::Resolution> found) {
  auto guard = co_await decoding_.lock();
  if (has_ram_ended_) co_return;
  begin_batch();
  std::function<WorkList()> work = [this, self = shared_from_this(), found] {
    for (const lookup::LocalPage& page : found->pages)
      if (decoder_.note_held({page.address, found->version}, page.hash).value())
        bases_.held_page(page.address, found->version, page.content, page.is_base);
    writer_.write_pages(sink_.records, made_).value();
    return WorkList{{WorkKind::copy, 0, Bytes(made_.size())}};
  };
  co_await platform_.compute().run("apply", std::move(work));
  const std::vector<hde::PageVersion> applied = co_await write_batch(guest, std::move(guard));
  release_repaired(applied);
}

Task<void> ApplyStage::apply_extents(amst::Sequence chunk, WorkList work) {
  std::function<WorkList()> job = [list = std::move(work)] { return list; };
  const auto guard = co_await decoding_.lock();
  co_await platform_.compute().run("apply", std::move(job));
  session_->release(chunk);
}

// Returns the pages that were applied.
Task<std::vector<hde::PageVersion>> ApplyStage::write_batch(IncomingGuest& guest, platform::Mutex::Guard decoding) {
  const auto output = co_await output_.lock();
  writing_.swap(made_);
  std::vector<hde::PageVersion> applied = sink_.applied;
  { const platform::Mutex::Guard released(std::move(decoding)); }  // the next batch is decoded meanwhile
  if (!writing_.empty()) co_await guest.write(writing_);
  co_return applied;
}

void ApplyStage::release_repaired(const std::vector<hde::PageVersion>& applied) {
  for (const amst::Sequence chunk : repairs_.applied(applied)) session_->release(chunk);
}

Task<void> ApplyStage::write_opaque(IncomingGuest& guest, OpaquePiece piece, Slice contents) {
  const auto decoding = co_await decoding_.lock();
  const auto output = co_await output_.lock();
  ByteVector stream;
  if (piece.part == qemu_stream::Part::tail && piece.ram_ended && !std::exchange(has_ram_ended_, true))
    writer_.finish_ram({}, stream).value();
  writer_.write_opaque(piece.part, contents.bytes(), stream).value();
  if (!takes_pages_ && writer_.ready()) declare_blocks(guest);
  takes_pages_ = writer_.ready();
  opaque_written_.at(static_cast<std::size_t>(piece.part)) += contents.size();
  if (!stream.empty()) co_await guest.write(stream);
}

void ApplyStage::declare_blocks(const IncomingGuest& guest) {
  std::uint32_t index = 0;
  for (const auto& block : writer_.layout().blocks) {
    decoder_.declare_block(index++, block.pages()).value();
    sink_.begins_blank.push_back(guest.begins_blank(block.name));
  }
}

}  // namespace dwcp::migration
