#include "hypervisor/libvirt/guest/guest_clock.hpp"

#include <gtest/gtest.h>

namespace dwcp::libvirt {
namespace {

std::string with_channel(const std::string& target) {
  return "<domain><devices><channel type='spicevmc'><target type='virtio' name='com.redhat.spice.0' state='connected'/>"
         "</channel><channel type='unix'>" +
         target + "</channel></devices></domain>";
}

TEST(GuestAgent, IsThereWhenItsChannelIsOpen) {
  EXPECT_EQ(agent_channel(with_channel("<target name='org.qemu.guest_agent.0' state='connected'/>")),
            AgentChannel::open);
  for (const char* state : {"", " state='disconnected'"})
    EXPECT_EQ(agent_channel(with_channel("<target name='org.qemu.guest_agent.0'" + std::string(state) + "/>")),
              AgentChannel::closed);
  EXPECT_EQ(agent_channel(with_channel("<target name='org.example.0' state='connected'/>")), AgentChannel::missing);
  EXPECT_EQ(agent_channel("no XML"), AgentChannel::missing);
}

TEST(GuestClock, IsNeverSetBack) {
  using std::chrono::milliseconds;
  EXPECT_TRUE(is_behind(milliseconds(700), milliseconds(20)));
  EXPECT_FALSE(is_behind(milliseconds(700), milliseconds(650))) << "by the time that it is set";
  EXPECT_FALSE(is_behind(milliseconds(50), milliseconds(1)));
  EXPECT_FALSE(is_behind(milliseconds(-3'600'000), milliseconds(1))) << "a guest that lives in another time";
}

}  // namespace
}  // namespace dwcp::libvirt
