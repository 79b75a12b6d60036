#include "reports/run_folders.hpp"

#include <algorithm>
#include <climits>
#include <fstream>
#include <iomanip>
#include <map>
#include <sstream>
#include <tuple>

namespace dwcp::reports {
namespace {

constexpr const char* result_file = "result.json";
constexpr std::size_t seed_digits = 20;  // of 2^64

// "20260131-235959-1" is of the time "20260131-235959"; of another name, nothing.
std::string time_of(const std::filesystem::path& folder) {
  constexpr std::string_view shape = "dddddddd-dddddd-";
  const std::string name = folder.filename().string();
  if (name.size() <= shape.size()) return {};
  for (std::size_t i = 0; i < shape.size(); ++i)
    if (shape[i] == 'd' ? name[i] < '0' || name[i] > '9' : name[i] != shape[i]) return {};
  return name.substr(0, shape.size() - 1);
}

std::vector<std::filesystem::path> folders_below(const std::filesystem::path& top) {
  std::vector<std::filesystem::path> folders;
  std::error_code error;
  std::filesystem::recursive_directory_iterator at(top, std::filesystem::directory_options::skip_permission_denied,
                                                   error);
  for (; !error && at != std::filesystem::recursive_directory_iterator(); at.increment(error)) {
    if (at->path().filename() != result_file || folders.size() == runs_found_max) continue;
    folders.push_back(at->path().parent_path());
  }
  if (error) throw Error(Errc::not_found, "'" + top.string() + "' cannot be searched: " + error.message());
  std::ranges::sort(folders);
  return folders;
}

// Beside a link that was not copied; the link itself where there is no run.
std::filesystem::path newest_in(const std::filesystem::path& link) {
  const auto folder = link.has_parent_path() ? link.parent_path() : std::filesystem::path(".");
  std::string newest_name;  // with the seed in as many digits as the largest has
  std::filesystem::path newest = link;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    const std::string time = time_of(at->path());
    if (time.empty() || !std::filesystem::exists(at->path() / result_file)) continue;
    const std::string seed = at->path().filename().string().substr(time.size() + 1);
    std::string name = time + std::string(seed_digits - std::min(seed.size(), seed_digits), '0') + seed;
    if (name <= newest_name) continue;
    newest_name = std::move(name);
    newest = at->path();
  }
  return newest;
}

auto place_of(const FinishedRun& run) { return std::tie(run.result.scenario, run.result.swept, run.result.seed); }

}  // namespace

FinishedRun read_run(const std::filesystem::path& folder) {
  const auto file = folder / result_file;
  std::ifstream in(file, std::ios::binary);
  if (!in) throw Error(Errc::not_found, "'" + file.string() + "' cannot be read");
  std::ostringstream text;
  text << in.rdbuf();
  auto result = parse_result(text.str());
  if (!result) throw Error(Errc::bad_value, "'" + file.string() + "': " + result.error().detail);
  return {folder, std::move(*result)};
}

std::filesystem::path folder_at(const std::filesystem::path& path) {
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) return path;
  // A link that was copied as a file has its target's name in it, or nothing.
  std::string name;
  std::ifstream(path) >> std::setw(NAME_MAX) >> name;
  if (!time_of(name).empty()) {
    const auto folder = path.parent_path() / name;
    if (std::filesystem::is_directory(folder, error)) return folder;
  }
  return path.filename() == "latest" ? newest_in(path) : path;
}

FoundRuns find_runs(const std::filesystem::path& folder) {
  // By scenario and point, then by time.
  std::map<std::pair<std::string, std::map<std::string, std::string>>, std::map<std::string, std::vector<FinishedRun>>>
      all;
  for (const auto& one : folders_below(folder)) {
    FinishedRun run = read_run(one);
    const std::pair point(run.result.scenario, run.result.swept);
    all[point][time_of(one)].push_back(std::move(run));
  }
  if (all.empty())
    throw Error(Errc::not_found, "there is no result.json in '" + folder.string() +
                                     "' or its subdirectories; dwcp run writes one to each run's directory");
  FoundRuns found;
  for (auto& [point, by_time] : all) {
    auto& newest = by_time.rbegin()->second;
    for (const auto& [time, runs] : by_time) found.older += &runs == &newest ? 0 : runs.size();
    std::ranges::move(newest, std::back_inserter(found.runs));
  }
  std::ranges::stable_sort(found.runs, [](const auto& a, const auto& b) { return place_of(a) < place_of(b); });
  return found;
}

}  // namespace dwcp::reports
