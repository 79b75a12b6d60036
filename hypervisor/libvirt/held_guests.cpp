#include "hypervisor/libvirt/held_guests.hpp"

#include <algorithm>
#include <fstream>
#include "hypervisor/libvirt/host_files.hpp"

namespace dwcp::libvirt {

HeldGuests::HeldGuests(std::filesystem::path directory) : directory_(std::move(directory)) {
  std::filesystem::create_directories(directory_);
}

// A peer chooses the name. libvirt allows no slash or line break in one.
std::filesystem::path HeldGuests::file_of(const VmId& vm) const {
  std::string name = vm.text;
  std::ranges::replace(name, '/', '\n');
  return directory_ / (name + ".held");
}

void HeldGuests::set(const VmId& vm, Hold hold) const {
  if (hold == of(vm)) return;
  if (hold == Hold::none)
    remove_file(file_of(vm));
  else
    replace_file(file_of(vm), "1 " + std::to_string(static_cast<int>(hold)) + "\n");
}

Hold HeldGuests::of(const VmId& vm) const {
  std::ifstream file(file_of(vm));
  if (!file) return Hold::none;
  unsigned version = 0, hold = 0;
  const bool valid = file >> version >> hold && version == 1 && hold <= static_cast<unsigned>(Hold::starting);
  return valid ? static_cast<Hold>(hold) : Hold::paused;  // which loses nothing
}

Start HeldGuests::restore(virConnectPtr connection, const VmId& vm) const {
  const Hold hold = of(vm);
  if (hold == Hold::none || info_of(connection, vm).state != migration::GuestState::paused) {
    set(vm, Hold::none);
    return let_run(connection, vm);
  }
  if (hold == Hold::paused) return {};  // the file stays, because recovery may call this again
  end_guest(connection, vm);
  set(vm, Hold::none);
  return {};
}

void HeldGuests::recover(virConnectPtr connection) const {
  for (const VmId& vm : active_guests(connection))
    if (of(vm) == Hold::starting) restore(connection, vm);
}

}  // namespace dwcp::libvirt
