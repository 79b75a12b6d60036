#include "hypervisor/libvirt/daemon/post_copy.hpp"

#include <nlohmann/json.hpp>

#include "hypervisor/libvirt/daemon/backups.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"

namespace dwcp::libvirt {
namespace {

nlohmann::json status_in(const std::string& reply) {
  const auto parsed = nlohmann::json::parse(reply, nullptr, false);
  const nlohmann::json::json_pointer status("/return/status");
  return parsed.contains(status) ? parsed.at(status) : nlohmann::json();
}

}  // namespace

PostCopyState parse_post_copy_state(const std::string& migration_reply, const std::string& run_state_reply) {
  const nlohmann::json migration = status_in(migration_reply), run_state = status_in(run_state_reply);
  if (migration == "postcopy-active") return PostCopyState::sending;
  if (migration != "completed") return PostCopyState::other;
  if (run_state == "postmigrate") return PostCopyState::delivered;
  return run_state == "finish-migrate" ? PostCopyState::sending : PostCopyState::other;
}

PostCopyState remove_if_delivered(virConnectPtr connection, const VmId& vm) {
  if (!info_of(connection, vm).owes_pages) return PostCopyState::other;
  const Domain domain = must_find(connection, vm);
  const std::string action = "reading the migration status of guest '" + vm.text + "'";
  const std::string migration = monitor_command(domain.get(), R"({"execute":"query-migrate"})", action);
  const std::string run_state = monitor_command(domain.get(), R"({"execute":"query-status"})", action);
  const PostCopyState state = parse_post_copy_state(migration, run_state);
  if (state != PostCopyState::delivered) return state;
  end_guest(connection, vm);
  remove_guest(connection, vm);
  return state;
}

}  // namespace dwcp::libvirt
