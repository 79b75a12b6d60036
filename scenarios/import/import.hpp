// From inventories and topologies to the text of a scenario (docs/import.md).
#pragma once

#include "scenarios/import/fleet.hpp"

namespace dwcp::importer {

constexpr Bytes source_size_max = MiB(64);

// Detects the format of each source by its content. Throws Error(bad_value).
Fleet read_sources(const std::vector<Source>& sources, const Options& options);

struct Imported {
  std::string yaml;
  std::vector<std::string> notes;  // assumptions, and what was skipped
  std::size_t hosts = 0, vms = 0, links = 0;
  Bytes memory{0};  // of all VMs
  std::vector<Ledger::Entry> ledger = {};
  std::string added_host = {};  // the first spare one
};

// The scenario has been validated. Throws Error(bad_value).
Imported write_scenario(Fleet fleet, const Options& options);

}  // namespace dwcp::importer
