#include "scenarios/format/load.hpp"

#include <set>
#include <span>

#include "engine/base/printable.hpp"
#include "scenarios/format/clock_times.hpp"
#include "scenarios/format/expand.hpp"
#include "scenarios/format/fidelity.hpp"
#include "scenarios/format/guest_files.hpp"
#include "scenarios/format/ineffective_keys.hpp"
#include "scenarios/format/known_names.hpp"
#include "scenarios/format/names.hpp"
#include "scenarios/format/operations.hpp"
#include "scenarios/format/replicated_vms.hpp"
#include "scenarios/format/table.hpp"
#include "scenarios/format/world_hash.hpp"

namespace dwcp::scenarios {

namespace {

// Names for links that have none.
void name_links(Topology& topology) {
  std::set<std::string> taken;
  for (const Link& link : topology.links) taken.insert(link.name);
  for (Link& link : topology.links) {
    if (!link.name.empty()) continue;
    const std::string base = link.between.front() + "--" + link.between.back();
    link.name = base;
    for (int number = 2; !taken.insert(link.name).second; ++number) link.name = base + "-" + std::to_string(number);
  }
}

// What is wrong with any configuration is wrong with a scenario.
Failure scenario_failure(const Failure& failure) {
  const bool is_document = failure.code == make_error_code(Errc::bad_configuration);
  return {is_document ? make_error_code(Errc::bad_scenario) : failure.code, failure.detail};
}

// What the mode says of the engine, where the file does not.
void apply_mode(Json& root) {
  const auto mode = root.value("mode", "auto");
  if (mode == word_of(Mode::automatic)) return;
  const bool datacenter = mode == word_of(Mode::datacenter);
  Json& engine = root["engine"];
  engine.emplace("streams", datacenter ? 4 : 8);
  engine.emplace("congestion", datacenter ? "cubic" : "bbr");
}

void apply_host_profile(Json& topology) {
  const Json profile = topology.value("host_profile", Json::object());
  for (const auto& [key, value] : profile.items()) {
    if (topology.contains("fabric")) topology["fabric"]["host"].emplace(key, value);
    if (topology.contains("hosts"))
      for (Json& host : topology["hosts"]) host.emplace(key, value);
  }
}

// Rounds down, so that VMs whose decimal sizes add up to their host's memory still fit.
void round_to_pages(Vm& vm) {
  if (vm.memory > page_size) vm.memory.value -= vm.memory.value % page_size.value;
}

void infer_pattern(Dirtying& dirty, const Json& keys) {
  if (keys.contains("pattern")) return;
  if (dirty.trace)
    dirty.pattern = DirtyPattern::trace;
  else if (dirty.rate.value > 0)
    dirty.pattern = keys.contains("exponent") ? DirtyPattern::zipf
                    : keys.contains("burst")  ? DirtyPattern::bursty
                                              : DirtyPattern::constant;
}

void load_traces(Scenario& scenario, const Document& document, std::vector<Problem>& problems,
                 std::set<Problem>& warnings) {
  for (Link& link : scenario.topology.links) {
    if (!link.trace) continue;
    const Position where = document.position("/topology/links/" + std::to_string(*link.entry) + "/trace");
    auto trace = load_rate_trace(scenario.file.parent_path() / *link.trace, link.rate);
    if (!trace) {
      problems.push_back({where, "trace: " + trace.error().detail});
      continue;
    }
    if (trace->left_out > 0)
      warnings.insert({where, "trace: '" + *link.trace + "', line " + std::to_string(trace->first_left_out) +
                                  ": a row without a time or a rate is skipped (" + std::to_string(trace->left_out) +
                                  " in all); complete or remove it"});
    link.samples = std::move(trace->samples);
    // Samples are two numbers without a gap.
    if (!scenario.hash.empty()) scenario.hash = joined_hash(scenario.hash, std::as_bytes(std::span(link.samples)));
  }
}

Result<Scenario> read_valid(const Document& document, const std::filesystem::path& file) {
  Json root = without_times_of_day(document.root, scenario_shape());
  apply_mode(root);
  apply_host_profile(root["topology"]);
  Scenario scenario = table_of<Scenario>().read(root);
  scenario.file = file;
  scenario.hash = document.hash;
  scenario.overrides = document.overrides;
  scenario.about = one_line(std::move(scenario.about));
  for (auto& [name, vm] : scenario.vms) {
    round_to_pages(vm);
    infer_pattern(vm.dirty, root["vms"][name]["dirty"]);
  }
  for (std::size_t i = 0; i < scenario.topology.links.size(); ++i) scenario.topology.links[i].entry = i;
  std::vector<Problem> problems = wrong_names(scenario, document);
  for (std::size_t i = 0; i < scenario.expect.size(); ++i) {
    Expectation& expectation = scenario.expect[i];
    auto threshold = parse_threshold(expectation.that);
    if (threshold)
      expectation.threshold = *threshold;
    else
      problems.push_back({document.position("/expect/" + std::to_string(i)), "expect: " + threshold.error().detail});
  }
  std::set<Problem> warnings;
  load_traces(scenario, document, problems, warnings);
  for (Problem& problem : problems_of_guest_files(scenario.vms, document, file.parent_path()))
    problems.push_back(std::move(problem));
  for (const std::string& name : expand_fabric(scenario.topology))
    problems.push_back({document.position("/topology/fabric"),
                        "generated host '" + name + "' is also defined in 'hosts'; rename it there"});
  const auto duplicates = expand_vms(scenario);
  if (!duplicates) return to_failure({{document.position("/vms"), duplicates.error().detail}});
  for (const std::string& name : *duplicates)
    problems.push_back(
        {document.position("/vms"), "two VMs are named '" + name + "'; one is generated by a host pattern or 'count'"});
  if (const auto expanded = expand_links(scenario.topology); !expanded)
    return to_failure({{document.position("/topology/links"), expanded.error().detail}});
  name_links(scenario.topology);
  if (!root.contains("fidelity") && is_large(scenario)) {
    scenario.fidelity = Fidelity::fleet;
    if (!impossibilities(scenario, document).empty()) scenario.fidelity = Fidelity::packet;  // RDMA needs it
    scenario.fidelity_by_size = scenario.fidelity == Fidelity::fleet;
  }
  for (const auto& more : {unknown_names(scenario, document), impossibilities(scenario, document),
                           problems_of_operations(scenario, document), problems_of_replication(scenario, document)})
    problems.insert(problems.end(), more.begin(), more.end());
  if (!problems.empty()) return to_failure(std::move(problems));
  expand_evacuations(scenario);
  for (Problem& warning : ineffective_keys(scenario, document)) warnings.insert(std::move(warning));
  for (const Problem& warning : warnings)
    scenario.warnings.push_back(printable(to_string(warning.where) + ": " + warning.text));
  return scenario;
}

}  // namespace

Result<Scenario> read_scenario(const Document& document, const std::filesystem::path& file) {
  auto problems = problems_of(document, scenario_shape());
  auto scenario = problems.empty() ? read_valid(document, file) : Result<Scenario>(to_failure(std::move(problems)));
  if (!scenario) return scenario_failure(scenario.error());
  return scenario;
}

Result<Document> load_scenario_document(const std::filesystem::path& file, const std::vector<std::string>& overrides) {
  auto document = load_document(file);
  if (!document) return scenario_failure(document.error());
  document->hash = world_hash(document->root);
  if (auto applied = apply_overrides(*document, overrides); !applied) return scenario_failure(applied.error());
  return document;
}

Result<Scenario> load_scenario(const std::filesystem::path& file, const std::vector<std::string>& overrides) {
  const auto document = load_scenario_document(file, overrides);
  if (!document) return document.error();
  return read_scenario(*document, file);
}

}  // namespace dwcp::scenarios
