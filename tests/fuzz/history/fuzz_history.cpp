// libFuzzer target: any bytes are rejected with a reason, or become migrations with usable figures.
#include <cmath>

#include "scenarios/calibrate/history.hpp"
#include "tests/fuzz/examples.hpp"

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  dwcp::fuzz::write_examples_if_asked(*argc, *argv, [] {
    std::vector<dwcp::ByteVector> examples;
    std::ifstream file(DWCP_SOURCE_DIR "/bench/sim/calibration/lab.jsonl");
    for (std::string line; std::getline(file, line);)
      examples.emplace_back(dwcp::as_bytes(line).begin(), dwcp::as_bytes(line).end());
    return examples;
  });
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  try {
    const auto history = dwcp::calibration::read_history({{"input", std::string(data, data + size)}}, {});
    for (const auto& past : history.migrations) {
      for (const double share : {past.filled, past.compressed, past.changed, past.loss})
        if (std::isnan(share) || share < 0 || share > 1) std::abort();
      for (const double value :
           {past.measured.total_s, past.measured.downtime_s, past.measured.transfer_s, past.rate_bps})
        if (!std::isfinite(value) || value <= 0) std::abort();
    }
  } catch (const dwcp::Error& error) {
    if (error.detail().empty()) std::abort();
  }
  return 0;
}
