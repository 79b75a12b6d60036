#include "hypervisor/libvirt/daemon/post_copy.hpp"

#include <nlohmann/json.hpp>

#include "hypervisor/libvirt/daemon/backups.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"

namespace dwcp::libvirt {

PostCopyState parse_post_copy_state(const std::string& reply) {
  const auto parsed = nlohmann::json::parse(reply, nullptr, false);
  const nlohmann::json::json_pointer status("/return/status");
  if (!parsed.contains(status)) return PostCopyState::other;
  if (parsed.at(status) == "completed") return PostCopyState::delivered;
  return parsed.at(status) == "postcopy-active" ? PostCopyState::sending : PostCopyState::other;
}

PostCopyState remove_if_delivered(virConnectPtr connection, const VmId& vm) {
  if (!info_of(connection, vm).owes_pages) return PostCopyState::other;
  const PostCopyState state =
      parse_post_copy_state(monitor_command(must_find(connection, vm).get(), R"({"execute":"query-migrate"})",
                                            "reading the migration status of guest '" + vm.text + "'"));
  if (state != PostCopyState::delivered) return state;
  end_guest(connection, vm);
  remove_guest(connection, vm);
  return state;
}

}  // namespace dwcp::libvirt
