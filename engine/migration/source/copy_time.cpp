#include "engine/migration/source/copy_time.hpp"

#include <algorithm>

namespace dwcp::migration {
namespace {

// Bits of a server's memory per CPU second at the source, under TLS.
constexpr double core_encodes = 1.75e9, core_looks_up = 6.7e9, core_relays = 8e9, core_relays_compressed = 2e9;
// Encoding keeps the transport's core busy with the raw stream. A compressed stream leaves most of it to the
// hypervisor.
constexpr double transport_core_spare = 0.75;
constexpr double storage_reads = 6e9;  // bits per second at the destination
constexpr double compressed_share = 1.0 / 3;
constexpr double link_rate_min = 1e3;

Duration per_gibibyte(double seconds_per_bit) {
  return from_seconds(seconds_per_bit * 8 * static_cast<double>(GiB(1).value));
}

}  // namespace

CopyTimes predict_copy_times(const CopyConditions& conditions) {
  const double link = std::max(static_cast<double>(conditions.link.value), link_rate_min);
  const std::size_t whole_cores = conditions.idle_cores / conditions.migrations;
  const double cores = whole_cores > 0 ? static_cast<double>(whole_cores)
                                       : conditions.idle_cores / static_cast<double>(conditions.migrations);
  const auto encoded = [&](double found) {
    const double cpu = (1 - found) / core_encodes + found / core_looks_up;
    return std::max({(1 - found) * compressed_share / link, cpu / std::min<double>(cores, encoding_cores_max),
                     found / storage_reads});
  };
  const double relay_cores = std::min<double>(cores, compressing_cores_max);
  const double compressing_cores = std::min<double>(
      cores + transport_core_spare / static_cast<double>(conditions.migrations), compressing_cores_max);
  const double plain = std::max(1 / link, 1 / (core_relays * relay_cores));
  const double compressed = std::max(compressed_share / link, 1 / (core_relays_compressed * compressing_cores));
  return {.encoded = per_gibibyte(encoded(0)),
          .with_lookups = per_gibibyte(encoded(conditions.on_disk)),
          .pass_through = per_gibibyte(std::min(plain, compressed))};
}

}  // namespace dwcp::migration
