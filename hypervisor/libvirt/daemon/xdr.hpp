// XDR (RFC 4506), the encoding of libvirt's RPC: big-endian words of four bytes. A string is its length, its bytes, and
// zeros up to a whole word. Pure; the input is untrusted.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "engine/base/bytes.hpp"

namespace dwcp::libvirt {

constexpr std::size_t rpc_header_size = 28;  // with the length word

inline void append_xdr_word(ByteVector& bytes, std::uint32_t value) {
  bytes.resize(bytes.size() + 4);
  store_be(bytes.data() + bytes.size() - 4, value);
}

inline void append_xdr_string(ByteVector& bytes, std::string_view text) {
  append_xdr_word(bytes, static_cast<std::uint32_t>(text.size()));
  const ByteSpan content = as_bytes(text);
  bytes.insert(bytes.end(), content.begin(), content.end());
  bytes.resize(bytes.size() + (4 - text.size() % 4) % 4);
}

inline ByteVector xdr_words(std::initializer_list<std::uint32_t> values) {
  ByteVector bytes;
  for (const std::uint32_t value : values) append_xdr_word(bytes, value);
  return bytes;
}

class XdrReader {
 public:
  explicit XdrReader(MutableByteSpan bytes) : rest_(bytes) {}
  std::uint32_t word() {
    const MutableByteSpan bytes = take(4);
    return bytes.empty() ? 0 : load_be<std::uint32_t>(bytes.data());
  }
  MutableByteSpan bytes() {
    const std::size_t size = word();
    const MutableByteSpan all = take((size + 3) / 4 * 4);
    return all.empty() ? all : all.first(size);
  }
  std::string text() { return std::string(as_text(bytes())); }
  void skip(std::size_t count) { take(count); }
  bool failed() const { return failed_; }
  std::size_t left() const { return rest_.size(); }

 private:
  MutableByteSpan take(std::size_t count) {
    if (count > rest_.size()) failed_ = true;
    if (failed_) return {};
    const MutableByteSpan taken = rest_.first(count);
    rest_ = rest_.subspan(count);
    return taken;
  }
  MutableByteSpan rest_;
  bool failed_ = false;
};

struct RpcParameter {
  std::string name, text;    // the text of one that is a text
  std::uint32_t number = 0;  // of one that has 32 bits
};

inline std::vector<RpcParameter> parameters_in(XdrReader& call) {
  constexpr std::uint32_t longest = 64, wide_first = 3, wide_last = 5, text = 7;
  std::vector<RpcParameter> all;
  const std::uint32_t count = call.word();
  for (std::uint32_t i = 0; i < std::min(count, longest) && !call.failed(); ++i) {
    RpcParameter one{.name = call.text(), .text = {}};
    const std::uint32_t type = call.word();
    if (type == text)
      one.text = call.text();
    else if (type >= wide_first && type <= wide_last)
      call.skip(8);
    else
      one.number = call.word();
    all.push_back(std::move(one));
  }
  if (count > longest) call.skip(~std::size_t{0});
  return all;
}

}  // namespace dwcp::libvirt
