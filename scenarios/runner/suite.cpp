// Suites: folders of scenario files.
#include <algorithm>

#include "scenarios/runner/runner.hpp"

namespace dwcp::scenarios {
namespace {

constexpr const char* included_only = "common";

std::vector<std::filesystem::path> scenario_files_in(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> files;
  std::error_code error;  // a folder that cannot be read holds none
  for (const auto& entry : std::filesystem::directory_iterator(folder, error))
    if (entry.path().extension() == ".yaml") files.push_back(entry.path());
  std::ranges::sort(files);
  return files;
}

// The folder itself, then that of its name which was installed with this program: share/dwcp/ beside a folder above it.
std::vector<std::filesystem::path> places_of(const std::filesystem::path& library) {
  std::vector<std::filesystem::path> places{library};
  if (library.is_absolute()) return places;
  std::error_code error;
  for (auto above = std::filesystem::read_symlink("/proc/self/exe", error); above.has_relative_path();) {
    above = above.parent_path();
    if (auto installed = above / "share/dwcp" / library; std::filesystem::is_directory(installed, error))
      places.push_back(std::move(installed));
  }
  return places;
}

}  // namespace

std::vector<std::string> suites_of(const std::filesystem::path& library) {
  std::vector<std::string> suites;
  std::error_code error;
  for (const auto& place : places_of(library)) {
    for (const auto& entry : std::filesystem::directory_iterator(place, error)) {
      const std::string name = entry.path().filename().string();
      if (entry.is_directory() && name != included_only && !scenario_files_in(entry.path()).empty())
        suites.push_back(name);
    }
  }
  std::ranges::sort(suites);
  suites.erase(std::ranges::unique(suites).begin(), suites.end());
  return suites;
}

std::vector<std::filesystem::path> files_of_suite(const std::filesystem::path& library, const std::string& suite) {
  const auto suites = suites_of(library);
  if (std::ranges::find(suites, suite) != suites.end())
    for (const auto& place : places_of(library))
      if (auto files = scenario_files_in(place / suite); !files.empty()) return files;
  std::string known;
  for (const std::string& name : suites) known += (known.empty() ? "" : ", ") + name;
  throw Error(Errc::not_found,
              "there is no suite '" + suite + "' in '" + library.string() + "'; " +
                  (known.empty() ? "no suites found (set the directory with --scenarios)" : "known: " + known));
}

}  // namespace dwcp::scenarios
