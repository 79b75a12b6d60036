#include "engine/node/rollout/store.hpp"

#include "engine/node/registry/registry.hpp"

namespace dwcp::node {
namespace {

constexpr const char* rollout_key = "rollout";
constexpr unsigned write_attempts = 4 * RolloutSpec::at_once_max;  // the hosts of a batch report together

void log_changes(platform::Platform& platform, const Rollout& before, const Rollout& after) {
  const std::uint64_t id = after.id;
  if (before.state != after.state)
    platform.record("rollout.state", {{"id", id},
                                      {"state", enum_name(Rollout::state_names, after.state)},
                                      {"reason", after.reason.empty() ? after.cause : after.reason}});
  else if (before.reason != after.reason && !after.reason.empty())
    platform.record("rollout.waiting", {{"id", id}, {"reason", after.reason}});
  if (before.coordinator != after.coordinator)
    platform.record("rollout.coordinator", {{"id", id}, {"host", after.coordinator}});
  if (before.step == after.step && !before.batch.empty()) return;
  for (const std::string& host : after.batch_names())
    platform.record("rollout.step", {{"id", id}, {"host", host}, {"step", enum_name(Rollout::step_names, after.step)}});
}

}  // namespace

Version rollout_revision(Node& node) {
  // Among several trust domains, another party could write the record and so run this host's hooks.
  if (node.registry().is_byzantine()) return Version(0);
  const acp::Setting* setting = node.registry().known().setting(rollout_key);
  return setting ? setting->version : Version(0);
}

Rollout stored_rollout(Node& node) {
  if (rollout_revision(node) == Version(0)) return {};
  return decode_rollout(node.registry().known().setting(rollout_key)->value).value();
}

Task<Rollout> update_rollout(Node& node, RolloutEdit edit) {
  for (unsigned attempt = 1;; ++attempt) {
    co_await node.registry().refresh();
    const Rollout before = stored_rollout(node);
    Rollout after = before;
    edit(after);
    acp::Order set = acp::Set{rollout_key, encode_rollout(after), rollout_revision(node)};
    try {
      co_await node.registry().order(std::move(set));
    } catch (const Error& error) {
      if (error.code() != Errc::ownership_conflict || attempt == write_attempts) throw;
      continue;
    }
    log_changes(node.platform(), before, after);
    co_await node.registry().refresh();
    co_return after;
  }
}

}  // namespace dwcp::node
