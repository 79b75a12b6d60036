// What is assumed of guests whose memory content and dirty rate nobody has measured (docs/import.md).
#pragma once

#include "engine/base/units.hpp"

namespace dwcp::importer {

struct Preset {
  const char* name;
  const char* content;  // the keys of a YAML mapping
  BitRate dirty_rate;
};

// Each content has the zero pages, and the size under zstd, of one of the lab's aged guests: a Python heap, PostgreSQL
// and a file server.
constexpr Preset light_preset{"light", "zero: 2%, repetitive: 48%, low_entropy: 50%, random: 0%", BitRate(32'000'000)},
    typical_preset{"typical", "zero: 3%, repetitive: 0%, low_entropy: 95%, random: 2%", BitRate(160'000'000)},
    heavy_preset{"heavy", "zero: 2%, repetitive: 0%, low_entropy: 90%, random: 8%", BitRate(800'000'000)};
// Memory that holds compressed or encrypted data.
constexpr Preset incompressible_preset{"incompressible", "zero: 0%, repetitive: 0%, low_entropy: 0%, random: 100%",
                                       typical_preset.dirty_rate};

}  // namespace dwcp::importer
