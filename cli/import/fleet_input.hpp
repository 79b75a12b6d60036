// The arguments that name a fleet, for `dwcp scenario import` and `dwcp capacity`.
#pragma once

#include <filesystem>

#include "cli/command.hpp"
#include "scenarios/import/import.hpp"

namespace dwcp::cli {

struct FleetInput {
  importer::Options options;
  std::vector<std::string> paths;
  std::string socket;
  bool cluster = false, sample = true, measure = false;
};

// `also` begins the help of the paths.
void add_fleet_options(CLI::App& app, FleetInput& input, const std::string& also = "");
// `out` is a file that the command will write. Throws Error.
importer::Fleet read_fleet(const FleetInput& input, const std::filesystem::path& out);

}  // namespace dwcp::cli
