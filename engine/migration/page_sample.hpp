// What the real codecs make of a sample of pages. Fleet simulations scale this to extents of the same content class.
#pragma once

#include <map>
#include <tuple>
#include "engine/hde/encoder.hpp"

namespace dwcp::migration {

// Results are computed on first use.
class PageSample {
 public:
  // At most hde::max_batch_pages. `bases`: the previous versions of the same pages, or empty.
  PageSample(ByteVector pages, ByteVector bases);

  std::uint64_t pages() const { return pages_.size() / page_size.value; }
  // The size of the non-zero pages among `count` of this class.
  Bytes content_of(std::uint64_t count) const { return Bytes(content_.size() * count / pages()); }
  // Of that much non-zero content.
  Bytes compressed_size(hde::Codec codec, Bytes content);
  // The same without the pages that the encoder considers incompressible.
  Bytes trial_size(hde::Codec codec, Bytes content);

  struct Encoding {
    hde::Encoded encoded;
    Bytes in_full{0}, searched{0}, matched{0};  // as in hde::Plan
    WorkList unpack, apply;                     // at the destination
  };
  // `as_delta`: the destination holds the bases.
  const Encoding& encoding(hde::Codec codec, bool windowed, bool as_delta);

 private:
  Encoding encode(hde::Codec codec, bool windowed, bool as_delta) const;

  Slice pages_, bases_;
  ByteVector content_;
  std::map<hde::Codec, double> ratios_, trial_ratios_;
  std::map<std::tuple<hde::Codec, bool, bool>, Encoding> encodings_;
};

}  // namespace dwcp::migration
