// XDR (RFC 4506), the encoding of libvirt's RPC: big-endian words of four bytes. A string is its length, its bytes, and
// zeros up to a whole word. Pure; the input is untrusted.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "engine/base/bytes.hpp"

namespace dwcp::libvirt {

constexpr std::size_t rpc_header_size = 28;  // with the length word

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
  std::string name, text;  // the text of one that is a text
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
    else
      call.skip(type >= wide_first && type <= wide_last ? 8 : 4);
    all.push_back(std::move(one));
  }
  if (count > longest) call.skip(~std::size_t{0});
  return all;
}

}  // namespace dwcp::libvirt
