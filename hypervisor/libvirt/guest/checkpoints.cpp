#include "hypervisor/libvirt/guest/checkpoints.hpp"

#include <fstream>
#include <nlohmann/json.hpp>
#include "hypervisor/libvirt/daemon/backups.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"

namespace dwcp::libvirt {
namespace {

struct StoredCheckpoints {
  VmId vm;
  std::vector<std::string> checkpoints;
};

std::optional<StoredCheckpoints> read_checkpoints(const std::filesystem::path& path) {
  std::ifstream file(path);
  try {
    const auto json = nlohmann::json::parse(file);
    if (json.at("format") != 1) return {};
    return StoredCheckpoints{VmId(json.at("vm").get<std::string>()),
                             json.at("checkpoints").get<std::vector<std::string>>()};
  } catch (const nlohmann::json::exception&) {
    return {};  // missing, or the temporary file of replace_file()
  }
}

}  // namespace

PendingCheckpoints::PendingCheckpoints(std::filesystem::path directory) : directory_(std::move(directory)) {
  std::filesystem::create_directories(directory_);
}

void PendingCheckpoints::expect(const VmId& vm, const std::string& uuid,
                                const std::vector<std::string>& checkpoints) const {
  forget(vm);
  if (checkpoints.empty()) return;
  const nlohmann::json record{{"format", 1}, {"vm", vm.text}, {"checkpoints", checkpoints}};
  replace_file(directory_ / uuid, record.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

void PendingCheckpoints::settle(virConnectPtr connection, const VmId& vm) const {
  const Domain domain = look_up(connection, vm);
  if (!domain) return;
  const std::filesystem::path path = directory_ / uuid_of(domain.get());
  const auto stored = read_checkpoints(path);
  if (!stored) return;
  for (const std::string& xml : stored->checkpoints)
    require(redefine_checkpoint(domain.get(), xml), "redefining a checkpoint of guest '" + vm.text + "'");
  remove_file(path);
}

void PendingCheckpoints::forget(const VmId& vm) const {
  for (const auto& file : std::filesystem::directory_iterator(directory_))
    if (const auto stored = read_checkpoints(file.path()); stored && stored->vm == vm) remove_file(file.path());
}

std::vector<VmId> PendingCheckpoints::guests() const {
  std::vector<VmId> all;
  for (const auto& file : std::filesystem::directory_iterator(directory_))
    if (const auto stored = read_checkpoints(file.path())) all.push_back(stored->vm);
  return all;
}

}  // namespace dwcp::libvirt
