// Spellings of units that the parsers of units.hpp accept, but that are never printed.
#pragma once

#include <array>
#include <string_view>

namespace dwcp {

struct UnitSpelling {
  std::string_view name;
  double factor;  // to bytes, bit/s or nanoseconds
};

// clang-format off
// A bare prefix is binary, as in QEMU and libvirt.
inline constexpr auto size_aliases = std::to_array<UnitSpelling>({
    {"KB", 1e3},
    {"K", 0x1p10}, {"M", 0x1p20}, {"G", 0x1p30}, {"T", 0x1p40},
    {"Ki", 0x1p10}, {"Mi", 0x1p20}, {"Gi", 0x1p30}, {"Ti", 0x1p40}});

inline constexpr auto rate_aliases = std::to_array<UnitSpelling>({
    {"bps", 1}, {"kbps", 1e3}, {"Kbps", 1e3}, {"Mbps", 1e6}, {"mbps", 1e6}, {"Gbps", 1e9}, {"gbps", 1e9}, {"Tbps", 1e12},
    {"kb/s", 1e3}, {"Kb/s", 1e3}, {"Mb/s", 1e6}, {"Gb/s", 1e9}, {"Tb/s", 1e12},
    {"Kbit/s", 1e3}, {"MBit/s", 1e6}, {"GBit/s", 1e9},
    {"kbit", 1e3}, {"Mbit", 1e6}, {"mbit", 1e6}, {"Gbit", 1e9}, {"gbit", 1e9}, {"G", 1e9}, {"GbE", 1e9},
    {"KB/s", 8e3}, {"MBps", 8e6}, {"GBps", 8e9}});

inline constexpr auto duration_aliases = std::to_array<UnitSpelling>({
    {"\u00b5s", 1e3}, {"\u03bcs", 1e3}, {"msec", 1e6},
    {"sec", 1e9}, {"second", 1e9}, {"seconds", 1e9},
    {"m", 60e9}, {"mins", 60e9}, {"minute", 60e9}, {"minutes", 60e9},
    {"hr", 3600e9}, {"hour", 3600e9}, {"hours", 3600e9},
    {"d", 86400e9}, {"day", 86400e9}, {"days", 86400e9},
    {"w", 604800e9}, {"week", 604800e9}, {"weeks", 604800e9}});
// clang-format on

}  // namespace dwcp
