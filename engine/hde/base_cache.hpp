// A bounded BaseSource for receivers that cannot read the destination's memory (an incoming QEMU takes a stream and
// gives nothing back). What it has dropped is asked of the sender in full, so a small budget costs bytes, never safety.
#pragma once

#include <memory>

#include "engine/hde/decoder.hpp"

namespace dwcp::hde {

class BaseCache final : public PageSink, public BaseSource {
 public:
  // Passes every page on to `next`, and keeps contents within `budget`; `next` must outlive this object.
  BaseCache(Bytes budget, PageSink& next);
  ~BaseCache() override;
  void page(const PageKey& key, Version version, ByteSpan content) override;
  void pieced_page(const PageKey& key, Version version, ByteSpan content, const PiecedPage& pieced) override;
  // A page of Decoder::note_held(). It is kept only as a base, as the encoder keeps it.
  void held_page(const PageKey& key, Version version, ByteSpan content, bool is_base);
  void zero(const PageKey& key, Version version) override;
  bool read(const PageKey& key, MutableByteSpan content) override;
  Bytes held() const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace dwcp::hde
