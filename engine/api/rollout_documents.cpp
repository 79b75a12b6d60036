#include "engine/api/rollout_documents.hpp"

#include <charconv>
#include <sstream>

#include "engine/api/plan_request.hpp"
#include "engine/node/rollout/cluster_version.hpp"
#include "engine/node/rollout/window.hpp"

namespace dwcp::api {
namespace {

using node::enum_name;
using node::Rollout;
using node::RolloutHost;
using node::RolloutSpec;

std::vector<unsigned> read_stages(const std::string& text) {
  std::string compact = text;
  std::erase(compact, '%');
  std::ranges::replace(compact, ',', ' ');
  std::istringstream words(compact);
  std::vector<unsigned> stages;
  bool valid = true;
  for (std::string word; words >> word;) {
    unsigned value = 0;
    const char* const end = word.data() + word.size();
    valid =
        valid && std::from_chars(word.data(), end, value).ptr == end && value > (stages.empty() ? 0 : stages.back());
    stages.push_back(value);
  }
  if (valid && !stages.empty() && stages.size() <= Rollout::stages_max && stages.back() == 100) return stages;
  throw Error(Errc::bad_value,
              "'stages' is '" + text + "'; expected up to 16 rising percentages that end with 100, such as 10,50,100");
}

double rollout_number(const Json& body, const std::string& field, double usual, unsigned min, unsigned max) {
  const double value = body.value(field, usual);
  if (value >= min && value <= max) return value;
  throw Error(Errc::bad_value, "'" + field + "' is " + to_text(body[field]) + "; expected " + std::to_string(min) +
                                   " to " + std::to_string(max));
}

RolloutSpec::WaitFor read_wait_for(const std::string& text) {
  const auto& names = RolloutSpec::wait_for_names;
  const auto index = std::find(names.begin(), names.end(), text) - names.begin();
  if (index == std::ssize(names))
    throw Error(Errc::bad_value, "'wait_for' is '" + text + "'; expected reboot, restart or exit");
  return static_cast<RolloutSpec::WaitFor>(index);
}

Schema rollout_request_schema() {
  return {
      "RolloutRequest",
      "A staged rollout. Hooks are names from each host's configuration.",
      {{"hook", Kind::text, "Upgrades a drained host.", "", false, true},
       {"rollback_hook", Kind::text, "Undoes the upgrade. Without it, a bad release pauses the rollout."},
       {"check", Kind::text, "Must succeed after the host's return."},
       {"stages", Kind::text, "Cumulative percentages of the hosts; 10,50,100 by default."},
       {"hosts", Kind::texts, "The hosts to upgrade; all by default."},
       {"wait_for", Kind::text, "The machine's reboot (default), the agent's restart, or the hook's exit.",
        "reboot|restart|exit"},
       {"at_once", Kind::whole, "Hosts in maintenance together, up to 16; 1 by default."},
       {"soak_s", Kind::number, "Time between a stage and its evaluation; 300 by default."},
       {"timeout_s", Kind::number, "Time limit for a host's hook, return and check; 1800 by default."},
       {"window", Kind::text,
        "When hosts may enter maintenance, such as 'Sat,Sun 22:00-04:00 +01:00'; UTC without an offset."},
       {"trial_guest", Kind::text, "The guest for all trial migrations; a small one by default."},
       {"max_slowdown_percent", Kind::whole, "How much longer a trial migration may take than before; 40 by default."},
       {"allow_degraded", Kind::flag, "Proceed even if protected guests could not fail over meanwhile."},
       {"migration", Kind::object, "Options for every migration.", "MigrationOptions"},
       {"dry_run", Kind::flag, "Only plan."}},
      true};
}

}  // namespace

std::vector<Schema> rollout_schemas() {
  return {rollout_request_schema(),
          {"RolloutAction",
           "A command for the current rollout.",
           {{"action", Kind::text, "The command.", "pause|resume|roll_back|cancel|finalize", false, true},
            {"skip", Kind::texts, "With resume: hosts to leave as they are."},
            {"allow_degraded", Kind::flag, "With resume: proceed without failover capacity."},
            {"rollback_hook", Kind::text, "With roll_back: replaces the rollout's rollback hook."}},
           true},
          {"Rollout",
           "The current or most recent rollout.",
           {{"id", Kind::whole, "Counts from 1; 0 for a dry run."},
            {"state", Kind::text, "A completed rollout can be rolled back until it is finalized.",
             "planned|running|rolling_back|paused|completed|finalized|rolled_back|cancelled"},
            {"reason", Kind::text, "Why it is paused, what it waits for, or why a planned one cannot start."},
            {"rollback_cause", Kind::text, "Why it is rolled back."},
            {"stage", Kind::whole, "The current stage, from 1."},
            {"stages", Kind::whole, "The number of stages that have hosts."},
            {"hook", Kind::text, "As requested."},
            {"rollback_hook", Kind::text, "As requested."},
            {"window", Kind::text, "As requested."},
            {"asked_by", Kind::text, "The requester."},
            {"started_at", Kind::time, "The time of the request."},
            {"coordinator", Kind::text, "The host whose agent runs it."},
            {"cluster_version", Kind::text, "The newest release whose stored formats are enabled."},
            {"hosts", Kind::objects, "By stage.", "RolloutHost"},
            {"moves", Kind::objects, "Expected migrations, without trials; only in the response to createRollout.",
             "RolloutMove"}}},
          {"RolloutHost",
           "One host of a rollout.",
           {{"name", Kind::text, "Host name."},
            {"stage", Kind::whole, "From 1."},
            {"state", Kind::text, "Changed: a hook has started, and the checks have not passed.",
             "pending|changed|upgraded|rolled_back|skipped"},
            {"step", Kind::text, "While it is in maintenance.", "none|drain|hook|doctor|trial|release"},
            {"trial", Kind::text, "The result of its trial migration; the last three are timed.",
             "none|no_guest|passed|as_fast|slower|inconclusive"},
            {"slowdown_percent", Kind::whole, "Of a timed trial, up to 255."}}},
          {"RolloutMove",
           "A migration that a drain is expected to need.",
           {{"guest", Kind::text, "Guest name."},
            {"uuid", Kind::text, "Its UUID."},
            {"from", Kind::text, "Source host."},
            {"to", Kind::text, "Destination host."}}},
          {"Hooks", "The hooks in a host's configuration.", {{"hooks", Kind::texts, "Their names."}}}};
}

node::RolloutRequest read_rollout_request(const Json& body) {
  constexpr unsigned week_s = 7 * 24 * 3600, slowdown_max = 10'000;
  constexpr std::size_t option_size_max = 1024;
  for (const auto& [field, value] : body.items())
    if (field != "hosts" && to_text(value).size() > option_size_max)
      throw Error(Errc::bad_value,
                  "'" + field + "' is longer than the limit of " + std::to_string(option_size_max) + " bytes");
  node::RolloutRequest request;
  if (body.contains("stages")) request.stages = read_stages(body["stages"]);
  request.hosts = body.value("hosts", std::vector<std::string>());
  if (body.contains("hosts") && request.hosts.empty())
    throw Error(Errc::bad_value, "'hosts' is empty; name hosts, or leave it out for all");
  RolloutSpec& spec = request.spec;
  spec.hook = body.value("hook", "");
  if (spec.hook.empty())
    throw Error(Errc::bad_value, "'hook' is empty; expected a name from 'hooks' in the hosts' configuration");
  spec.rollback_hook = body.value("rollback_hook", "");
  spec.check = body.value("check", "");
  spec.trial_guest = body.value("trial_guest", "");
  spec.window = body.value("window", "");
  if (!spec.window.empty()) node::parse_window(spec.window).value();
  if (body.contains("wait_for")) spec.wait_for = read_wait_for(body["wait_for"]);
  spec.at_once = static_cast<unsigned>(rollout_number(body, "at_once", spec.at_once, 1, RolloutSpec::at_once_max));
  spec.max_slowdown_percent =
      static_cast<unsigned>(rollout_number(body, "max_slowdown_percent", spec.max_slowdown_percent, 1, slowdown_max));
  spec.soak = from_seconds(rollout_number(body, "soak_s", to_seconds(spec.soak), 0, week_s));
  spec.timeout = from_seconds(rollout_number(body, "timeout_s", to_seconds(spec.timeout), 1, week_s));
  spec.allow_degraded = body.value("allow_degraded", false);
  const Json migration = body.value("migration", Json::object());
  if (migration.contains("offline"))
    throw Error(Errc::bad_value, "a rollout leaves guests that are shut off on their hosts; remove 'offline'");
  if (migration.contains("switchover_in_s"))
    throw Error(Errc::bad_value, "a rollout switches guests over when it drains their host; remove 'switchover_in_s'");
  spec.migration = parse_plan_request(to_text({{"rebalance", true}, {"migration", migration}})).wish.options.migration;
  return request;
}

Json rollout_json(node::Node& node, Rollout rollout, const std::vector<node::Drain>& batches) {
  Json hosts = Json::array(), moves = Json::array();
  for (const RolloutHost& host : rollout.hosts)
    hosts.push_back({{"name", host.name},
                     {"stage", host.stage + 1U},
                     {"state", enum_name(RolloutHost::state_names, host.state)},
                     {"step", rollout.in_batch(host.name) ? enum_name(Rollout::step_names, rollout.step) : "none"},
                     {"trial", enum_name(RolloutHost::trial_names, host.trial)},
                     {"slowdown_percent", host.slowdown_percent}});
  for (const node::Drain& batch : batches)
    for (const node::PlannedMove& move : batch.moves)
      moves.push_back({{"guest", move.guest}, {"uuid", move.uuid}, {"from", move.from}, {"to", move.to}});
  return {{"id", rollout.id},
          {"state", enum_name(Rollout::state_names, rollout.state)},
          {"reason", rollout.reason},
          {"rollback_cause", rollout.cause},
          {"stage", std::min(rollout.stage + 1U, rollout.stages())},
          {"stages", rollout.stages()},
          {"hook", rollout.spec.hook},
          {"rollback_hook", rollout.spec.rollback_hook},
          {"window", rollout.spec.window},
          {"asked_by", rollout.asked_by},
          {"started_at", rollout.started_at},
          {"coordinator", rollout.coordinator},
          {"cluster_version", node::cluster_version(node).text()},
          {"hosts", std::move(hosts)},
          {"moves", std::move(moves)}};
}

}  // namespace dwcp::api
