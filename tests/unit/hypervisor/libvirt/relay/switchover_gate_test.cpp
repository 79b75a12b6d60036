#include "hypervisor/libvirt/relay/switchover_gate.hpp"

#include <gtest/gtest.h>

#include "engine/base/random.hpp"

namespace dwcp::libvirt {
namespace {

using namespace std::string_literals;

const std::string ack = "\0\7\0\0"s, pong = "\0\2\0\4\0\0\0\1"s, shut = "\0\1\0\4\0\7\0\0"s;

std::string through(SwitchoverGate& gate, const std::string& bytes, std::size_t piece) {
  std::string passed;
  for (std::size_t at = 0; at < bytes.size(); at += piece)
    passed += as_text(gate.filter(as_bytes(std::string_view(bytes).substr(at, piece))));
  return passed;
}

TEST(SwitchoverGate, WithholdsOnlyTheAcknowledgementHoweverTheBytesAreCut) {
  for (std::size_t piece = 1; piece <= 20; ++piece) {
    SwitchoverGate gate(true);
    EXPECT_EQ(through(gate, ack + pong + shut, piece), pong + shut) << piece;
    EXPECT_TRUE(gate.holds());
    EXPECT_FALSE(gate.lacks_acknowledgement());
  }
}

TEST(SwitchoverGate, NoticesAQemuThatSendsNone) {
  SwitchoverGate gate(true);
  EXPECT_FALSE(gate.lacks_acknowledgement());
  EXPECT_EQ(through(gate, pong, 3), pong);
  EXPECT_TRUE(gate.lacks_acknowledgement());
  EXPECT_FALSE(gate.holds());
}

TEST(SwitchoverGate, PassesADevicesAcknowledgementOn) {
  SwitchoverGate gate(false);
  EXPECT_EQ(through(gate, pong + ack, 5), pong + ack);
  EXPECT_TRUE(gate.is_acknowledged());
  EXPECT_FALSE(gate.holds());
}

TEST(SwitchoverGate, NeverChangesOrInventsBytes) {
  Random random(1, "gate");
  for (int run = 0; run < 200; ++run) {
    std::string bytes(random.below(300), '\0');
    for (char& byte : bytes) byte = random.chance(0.6) ? '\0' : static_cast<char>(random.below(9));
    SwitchoverGate gate(false);
    EXPECT_TRUE(bytes.starts_with(through(gate, bytes, 1 + random.below(40))));
  }
}

}  // namespace
}  // namespace dwcp::libvirt
