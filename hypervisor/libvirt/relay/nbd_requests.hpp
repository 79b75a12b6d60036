// Finds the requests for zeros in what a client writes to a server of network block devices. Of foreign bytes. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/base/bytes.hpp"

namespace dwcp::libvirt {

// A request to make a part of the disk read as zeros.
struct NbdZeros {
  std::size_t at = 0;  // where the request begins
  std::uint64_t from = 0, length = 0;
};

class NbdRequests {
 public:
  static constexpr std::size_t piece_max = 8192;  // what is looked at in one piece; more is passed over

  // Reads on at `at`, and moves it behind what was read. Nothing: at the end of `bytes`, or before a piece that is not
  // whole yet, and has to be given again with what follows. What is not understood is passed over, to the stream's end.
  std::optional<NbdZeros> next(ByteSpan bytes, std::size_t& at);
  // The same for any request: where its header begins. `at` is then the start of its payload.
  std::optional<std::size_t> next_request(ByteSpan bytes, std::size_t& at);
  // The disk that the client asked for; empty before.
  const std::string& disk() const { return disk_; }

 private:
  std::size_t size_of_piece(ByteSpan begin) const;
  void take_option(ByteSpan piece);

  bool greeted_ = false;
  std::uint64_t pass_over_ = 0;  // bytes that belong to the last piece, or all that follow
  std::string disk_;
};

// The device alias of the disk that QEMU exports under `name` during a migration.
std::string alias_of_export(const std::string& name);

// Turns the request at `at` into one to discard that part: of the same size, and with an answer of the same kind.
void make_discard(MutableByteSpan bytes, std::size_t at);

}  // namespace dwcp::libvirt
