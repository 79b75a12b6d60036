// From files and overrides to a scenario that can run.
#pragma once

#include "config/document.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

// All errors are Failure(bad_scenario) with every problem found, each with file, line, column, key and value; or
// not_found when the file itself is not there.

// With its includes, its hash (world_hash.hpp) and then the overrides.
Result<Document> load_scenario_document(const std::filesystem::path& file,
                                        const std::vector<std::string>& overrides = {});
Result<Scenario> load_scenario(const std::filesystem::path& file, const std::vector<std::string>& overrides = {});
Result<Scenario> read_scenario(const Document& document, const std::filesystem::path& file);

// One scenario for each combination of the values of `sweep`, in the order of its keys and lists, each with what it was
// given in Scenario::swept; just the scenario, where there is no `sweep`. A key that is overridden is not swept.
constexpr std::size_t sweep_points_max = 1000;
Result<std::vector<Scenario>> load_sweep(const std::filesystem::path& file,
                                         const std::vector<std::string>& overrides = {});
// The same for several files. It is enough if the overrides have an effect in one of them.
Result<std::vector<std::vector<Scenario>>> load_sweeps(const std::vector<std::filesystem::path>& files,
                                                       const std::vector<std::string>& overrides);

// The scenario with more overrides. Precondition: it is from load_sweep().
Result<Scenario> with_overrides(const Scenario& scenario, const std::vector<std::string>& overrides);
// The overrides of a variant in `range`, without the keys that --set or a sweep has already decided.
std::vector<std::string> overrides_of_variant(const Scenario& scenario, const std::string& variant);

// What the JSON Schema cannot say: names that nothing has, VMs that do not fit, hosts that no link reaches.
std::vector<Problem> impossibilities(const Scenario& scenario, const Document& document);

}  // namespace dwcp::scenarios
