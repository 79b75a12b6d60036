// A bug that is planted into the engine is found by exploring, within few seeds, and made small: a file of which every
// run of this program fails, and no run of the program without the bug.
#include <gmock/gmock.h>
#include <sys/wait.h>

#include <nlohmann/json.hpp>

#include "scenarios/explore/explore.hpp"
#include "scenarios/format/load.hpp"
#include "tests/paths.hpp"
#include "tests/planted/which.hpp"
#include "tests/simulation/scenarios/run.hpp"

namespace dwcp::scenarios {
namespace {

// Within a hundred seeds. The first part is enough for most bugs; later ones are not tried when an earlier one has
// found it.
constexpr std::pair<std::uint64_t, std::uint64_t> parts_of_seeds[] = {{1, 10}, {11, 50}, {51, 100}};

class PlantedBug : public RunTest {
 protected:
  // By the program, which has no bug planted.
  int run_without_bug(const std::string& file_and_options) const {
    const std::string command = program_path() + " run " + file_and_options + " --quiet --no-report --out " +
                                (out_ / "without").string() + " >/dev/null 2>&1";
    const int status = std::system(command.c_str());
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  }

  // What was found of the bug's kind of failure with these seeds; null when it was not.
  nlohmann::json find(std::pair<std::uint64_t, std::uint64_t> seeds) const {
    ExploreOptions options;
    options.file = planted_scenario;
    options.seeds = seeds;
    options.jobs = 2;
    options.out = out_ / std::to_string(seeds.first);
    options.quiet = true;
    explore(options);
    const auto folder = options.out / "explore" / load_scenario(options.file).value().name;
    const auto findings = nlohmann::json::parse(content_of(folder / "findings.json"));
    for (const auto& failure : findings["failures"])
      if (failure["kind"] == planted_kind) return failure;
    return nullptr;
  }
};

TEST_F(PlantedBug, IsFoundAndMadeSmall) {
  nlohmann::json found;
  for (const auto& seeds : parts_of_seeds)
    if (found.is_null()) found = find(seeds);
  ASSERT_FALSE(found.is_null()) << "no seed failed by " << planted_kind;
  const std::filesystem::path least = found["minimised"]["file"].get<std::string>();

  RunOptions again;
  again.files = {least};
  again.out = out_ / "with";
  again.quiet = true;
  EXPECT_NE(run_scenarios(again), RunOutcome::passed) << least;
  EXPECT_EQ(run_without_bug(least.string()), 0) << least;
  // What the failing run had is not all needed: by parts, since what a seed drew is one line in the scenario and
  // several here.
  const auto parts = [&](const char* when) {
    int sum = 0;
    for (const auto& [part, count] : found["minimised"][when].items()) sum += count.get<int>();
    return sum;
  };
  EXPECT_LT(parts("after"), parts("before"));
}

// Else the scenario, and not the bug, would be what is found.
TEST_F(PlantedBug, TheScenarioPassesWithoutIt) {
  EXPECT_EQ(run_without_bug(std::string(planted_scenario) + " --seeds 1..10 --jobs 2"), 0);
}

}  // namespace
}  // namespace dwcp::scenarios
