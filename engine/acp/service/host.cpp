#include "engine/acp/service/host.hpp"

#include "engine/acp/core/commands.hpp"

namespace dwcp::acp {

void check(const HostConfig& config) {
  const std::size_t size = config.self.text.size();
  if (size == 0 || size > name_size_max)
    throw Error(Errc::bad_configuration, "a registry member needs a name of 1 to " + std::to_string(name_size_max) +
                                             " bytes; '" + config.self.text + "' has " + std::to_string(size));
  if (config.tick < std::chrono::milliseconds(1) || config.tick > std::chrono::seconds(10))
    throw Error(Errc::bad_configuration, "a tick of " + to_string(config.tick) + "; expected 1 ms to 10 s");
}

std::uint64_t number_from(platform::Platform& platform) {
  std::array<std::byte, 8> bytes;
  platform.entropy(bytes);
  return load_le<std::uint64_t>(bytes.data()) | 1;
}

}  // namespace dwcp::acp
