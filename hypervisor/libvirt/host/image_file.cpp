#include "hypervisor/libvirt/host/image_file.hpp"

#include <unistd.h>

#include "engine/base/error.hpp"
#include "engine/platform/native/child_process.hpp"
#include "hypervisor/libvirt/host/as_owner.hpp"

namespace dwcp::libvirt {
namespace {

constexpr std::size_t words_max = 400;  // of what qemu-img says

}  // namespace

bool can_make(const std::string& format) { return format == "raw" || format == "qcow2"; }

void make_image(const Disk& disk) {
  const std::string size = std::to_string(disk.capacity.value);
  std::vector<std::string> command = owner_launcher(disk.path, W_OK);
  command.insert(command.end(), {"qemu-img", "create", "-q", "-f", disk.format, disk.path, size});
  platform::native::ProgramResult result;
  try {
    result = platform::native::run_program({command}, STDERR_FILENO);
  } catch (const Error& error) {
    result.output = error.detail();
  }
  const std::string said = result.output.substr(0, std::min(result.output.find_last_not_of('\n') + 1, words_max));
  if (result.status != 0)
    throw Error(ErrorKind::program_failed, "disk " + disk.target + " (" + disk.path +
                                               ") is missing, and qemu-img could not create it" +
                                               (said.empty() ? "" : ": " + said));
}

}  // namespace dwcp::libvirt
