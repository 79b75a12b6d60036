// Chooses between encoding and pass-through, and detects a choice that was wrong.
#pragma once

#include "engine/migration/source/attempt.hpp"
#include "engine/migration/source/convergence/convergence.hpp"

namespace dwcp::migration {

class Strategy {
 public:
  Strategy(Attempt& attempt, bool may_compress) : attempt_(attempt), may_compress_(may_compress) {}

  Task<void> choose();
  bool path_is_fast() const;
  // The path's rate, if it is low enough for compression to speed up pass-through.
  std::optional<BitRate> rate_worth_compressing() const;
  // The same if the relay is slower than compression.
  bool relay_limits() const;
  bool may_compress() const { return may_compress_; }
  void note_compression() { compressed_ = true; }
  // Throws if a new, encoded attempt would finish sooner.
  void leave_slow_path(const Measurement& now);
  // Whether an attempt that ended with `failure` should be repeated: encoded, or without the hypervisor's compression.
  bool begins_anew(ErrorCode failure) const;
  bool compression_failed(ErrorCode failure) const;
  bool direct_path_failed(ErrorCode failure) const;

 private:
  bool may_choose() const;
  bool line_limits() const;  // the measured rate is the link's, not a CPU's
  Task<bool> encoding_finishes_first();
  Task<unsigned> cores_of_guest();
  void check_encodable();
  void check_index_memory();

  Attempt& attempt_;
  const bool may_compress_;
  bool compressed_ = false, too_slow_ = false, probe_filled_line_ = false, disks_begun_ = false;
  bool pass_through_only_ = false;
};

}  // namespace dwcp::migration
