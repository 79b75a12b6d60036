#include "hypervisor/libvirt/guest/held_guests.hpp"

#include <algorithm>
#include <fstream>
#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"

namespace dwcp::libvirt {
namespace {

constexpr const char* pauser_extension = ".pauser";
constexpr int paused_after_api_error = 14;  // VIR_DOMAIN_PAUSED_API_ERROR, which the headers of libvirt 9.0 lack

// Atomic, but not synchronised: the record does not outlive a reboot, and the control executor must not wait for a
// disk.
void write_run_record(const std::filesystem::path& path, int value) {
  const std::filesystem::path fresh = path.string() + ".new";
  std::ofstream file(fresh);
  file << "1 " << value << '\n';
  file.close();
  std::error_code failed;
  if (file) std::filesystem::rename(fresh, path, failed);
  if (!file || failed)
    throw Error(Errc::storage_failed, "writing " + path.string() + " failed; is its file system full?");
}

bool is_paused_by_migration(const DomainState& state) {
  return may_be_migrating(state) || state.is_paused_for(paused_after_api_error) ||
         state.is_paused_for(VIR_DOMAIN_PAUSED_UNKNOWN);
}

// After a failed migration libvirt resumes a guest that ran at its start, and so does a restarted daemon.
void undo_automatic_resume(virDomainPtr domain, const VmId& vm) {
  job_info(domain);  // waits until a restarted daemon has recovered the domain
  const DomainState state = read_state(domain);
  if (state.state == VIR_DOMAIN_RUNNING && state.reason == VIR_DOMAIN_RUNNING_MIGRATION_CANCELED)
    require(suspend_domain(domain), "pausing guest '" + vm.text + "' again");
}

}  // namespace

HeldGuests::HeldGuests(std::filesystem::path directory) : directory_(std::move(directory)) {
  std::filesystem::create_directories(directory_);
}

// A peer chooses the name. libvirt allows no slash or line break in one.
std::filesystem::path HeldGuests::file_of(const VmId& vm, const char* extension) const {
  std::string name = vm.text;
  std::ranges::replace(name, '/', '\n');
  return directory_ / (name + extension);
}

void HeldGuests::set(const VmId& vm, Hold hold) const {
  if (hold == of(vm)) return;
  if (hold == Hold::none)
    remove_file(file_of(vm));
  else
    write_run_record(file_of(vm), static_cast<int>(hold));
}

Hold HeldGuests::of(const VmId& vm) const {
  std::ifstream file(file_of(vm));
  if (!file) return Hold::none;
  unsigned version = 0, hold = 0;
  const bool valid = file >> version >> hold && version == 1 && hold <= static_cast<unsigned>(Hold::starting);
  return valid ? static_cast<Hold>(hold) : Hold::paused;  // which loses nothing
}

void HeldGuests::set_pauser(const VmId& vm, Pauser pauser) const {
  if (pauser == pauser_of(vm)) return;
  if (pauser == Pauser::agent)
    remove_file(file_of(vm, pauser_extension));
  else
    write_run_record(file_of(vm, pauser_extension), static_cast<int>(pauser));
}

Pauser HeldGuests::pauser_of(const VmId& vm) const {
  std::ifstream file(file_of(vm, pauser_extension));
  if (!file) return Pauser::agent;
  unsigned version = 0, pauser = 0;
  const bool valid = file >> version >> pauser && version == 1 && pauser <= static_cast<unsigned>(Pauser::nobody);
  return valid ? static_cast<Pauser>(pauser) : Pauser::qemu;  // libvirt's reason then decides
}

void HeldGuests::forget(const VmId& vm) const {
  set(vm, Hold::none);
  remove_file(file_of(vm, pauser_extension));
}

Start HeldGuests::restore_state(virConnectPtr connection, const VmId& vm) const {
  const Hold hold = of(vm);
  const Domain domain = look_up(connection, vm);
  if (domain && hold == Hold::paused) undo_automatic_resume(domain.get(), vm);
  const migration::GuestState state = domain ? state_of(domain.get()) : migration::GuestState::absent;
  const bool is_paused = state == migration::GuestState::paused;
  if (is_paused && hold == Hold::paused) return {};  // the file stays, because recovery may call this again
  if (is_paused && hold != Hold::none) end_guest(connection, vm);
  set(vm, Hold::none);
  if (state == migration::GuestState::running || (is_paused && hold != Hold::none)) return {};
  const Pauser pauser = pauser_of(vm);
  const bool is_ours = pauser == Pauser::agent ||
                       (is_paused && pauser == Pauser::qemu && is_paused_by_migration(read_state(domain.get())));
  return is_paused && !is_ours ? Start{} : let_run(connection, vm);
}

// Recovery may call this again, long afterwards, and must then leave the operator's pause alone.
Start HeldGuests::restore(virConnectPtr connection, const VmId& vm) const {
  Start start = restore_state(connection, vm);
  try {
    if (start.outcome == Start::Outcome::runs) set_pauser(vm, Pauser::nobody);
  } catch (const Error&) {
    // A full /run must not turn a guest that runs into a failed hand-over.
  }
  return start;
}

void HeldGuests::recover(virConnectPtr connection) const {
  for (const VmId& vm : active_guests(connection))
    if (of(vm) == Hold::starting) restore(connection, vm);
}

}  // namespace dwcp::libvirt
