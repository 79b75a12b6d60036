// A source says what it offers, and its libvirt then asks for it: both are held together.
#include "hypervisor/libvirt/relay/approval.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "hypervisor/libvirt/xml/next_definition.hpp"
#include "tests/fuzz/libvirt/check.hpp"
#include "tests/paths.hpp"

namespace dwcp::libvirt {
namespace {

using ::testing::Contains;
using testing::domain_xml;
using ::testing::HasSubstr;
using ::testing::Not;
using testing::rpc_frame;

using Texts = std::vector<std::pair<std::string, std::string>>;
constexpr std::uint32_t open_call = 1, prepare_call = 303, finish_call_3 = 306, when_live = 1, with_definition = 8,
                        with_tls = 1 << 16;

void add(std::vector<std::uint32_t>& words, const std::string& text) {
  words.push_back(static_cast<std::uint32_t>(text.size()));
  for (std::size_t at = 0; at < text.size(); at += 4) {
    std::uint32_t word = 0;
    for (std::size_t i = at; i < at + 4; ++i)
      word = word << 8 | (i < text.size() ? static_cast<std::uint8_t>(text[i]) : 0);
    words.push_back(word);
  }
}

struct Call {
  std::uint32_t procedure = prepare_call;
  Texts texts;
  std::string cookie = "<qemu-migration/>";
  std::uint32_t flags = when_live | with_definition;
};
ByteVector frame_of(const Call& call) {
  std::vector<std::uint32_t> words{static_cast<std::uint32_t>(call.texts.size() + 2)};
  for (const auto& [name, text] : call.texts) {
    add(words, name);
    words.push_back(7);
    add(words, text);
  }
  add(words, "auto_converge.initial");
  words.insert(words.end(), {1, 30});
  add(words, "bandwidth");
  words.insert(words.end(), {4, 0, 100});
  add(words, call.cookie);
  words.push_back(call.flags);
  if (call.procedure == finish_call_3) words.push_back(0);
  return rpc_frame({.procedure = call.procedure}, words);
}

class Held : public ::testing::Test {
 protected:
  const Approval approval{.vm = "web-1",
                          .xml = domain_xml(),
                          .connection = "qemu:///system",
                          .stream_uri = "unix:///run/dwcp/moves/1/qemu",
                          .disks_uri = "unix:///run/dwcp/moves/1/disks",
                          .disks = {"vda"}};
  const Texts right{{"destination_xml", domain_xml()},
                    {"migrate_uri", approval.stream_uri},
                    {"disks_uri", approval.disks_uri},
                    {"migrate_disks", "vda"}};
  std::string dropped;

  std::string objection_to(const Call& call) {
    ByteVector frame = frame_of(call);
    const auto held = hold_to(approval, frame, dropped);
    return held.has_error() ? held.error().detail : "";
  }
  std::string objection_to(const std::string& name, const std::string& text) {
    Texts texts = right;
    texts.emplace_back(name, text);
    return objection_to(Call{.texts = texts});
  }
  static std::string with(std::string xml, const std::string& from, const std::string& to) {
    return xml.replace(xml.find(from), from.size(), to);
  }
};

TEST_F(Held, WhatWasOfferedPasses) {
  EXPECT_EQ(objection_to(Call{.texts = right}), "");
  Texts finish = right;
  finish.emplace_back("destination_name", "web-1");
  EXPECT_EQ(objection_to(Call{.procedure = finish_call_3, .texts = finish}), "");
  EXPECT_EQ(dropped, "");
}

TEST_F(Held, AnotherFileIsNamed) {
  const std::string other = with(domain_xml(), "/var/lib/libvirt/images/web-1.qcow2", "/etc/shadow");
  EXPECT_THAT(objection_to("destination_xml", other), HasSubstr("'/etc/shadow'"));
  EXPECT_THAT(objection_to("persistent_xml", other), HasSubstr("'/etc/shadow'"));
  EXPECT_THAT(
      objection_to("destination_xml", with(domain_xml(), "/var/lib/libvirt/images/web-1.qcow2", "&#47;etc&#47;passwd")),
      HasSubstr("'/etc/passwd'"));
}

TEST_F(Held, LessThanWasOfferedPasses) {
  EXPECT_EQ(
      objection_to("destination_xml", with(domain_xml(), "<source file='/var/lib/libvirt/images/tools.iso'/>", "")),
      "");
}

TEST_F(Held, OtherNamesUrisDisksAndParametersAreRefused) {
  EXPECT_THAT(objection_to("destination_xml", with(domain_xml(), "<name>web-1", "<name>db-1")), HasSubstr("'db-1'"));
  EXPECT_THAT(objection_to("destination_name", "db-1"), HasSubstr("expected 'web-1'"));
  EXPECT_THAT(objection_to("migrate_uri", "tcp://10.0.0.1:49152"), HasSubstr(approval.stream_uri));
  EXPECT_THAT(objection_to("disks_uri", "tcp://0.0.0.0:10809"), HasSubstr(approval.disks_uri));
  EXPECT_THAT(objection_to("migrate_disks", "vdb"), HasSubstr("disk 'vdb' was not selected for copying"));
  EXPECT_THAT(objection_to("compression", "xbzrle"), HasSubstr("expected 'zstd'"));
  EXPECT_THAT(objection_to("listen_address", "0.0.0.0"), HasSubstr("parameter 'listen_address'"));
  EXPECT_THAT(objection_to(Call{.texts = right, .flags = when_live | with_tls}), HasSubstr("migration flags 65536"));
}

TEST_F(Held, AFinishNamesItsGuest) {
  EXPECT_THAT(objection_to(Call{.procedure = finish_call_3, .texts = right}), HasSubstr("without a name"));
  EXPECT_THAT(objection_to(Call{.texts = {}}), HasSubstr("without a name"));
}

TEST_F(Held, TheDaemonIsOpenedAsItsAgentDoes) {
  const auto open = [&](const std::string& uri) {
    std::vector<std::uint32_t> words{1};
    add(words, uri);
    words.push_back(0);
    ByteVector frame = rpc_frame({.procedure = open_call}, words);
    return hold_to(approval, frame, dropped).has_error();
  };
  EXPECT_FALSE(open("qemu:///system"));
  EXPECT_TRUE(open("lxc:///system"));
  EXPECT_TRUE(open("qemu:///embed?root=/tmp"));
  EXPECT_TRUE(open(""));
}

class NextDefinition : public Held {
 protected:
  static std::string captured(const std::string& name) {
    std::ifstream file(source_path("tests/unit/hypervisor/libvirt/captured/") + name);
    std::string text;
    std::getline(file, text, '\0');
    return text;
  }
  // The call as the destination's daemon receives it.
  std::string relayed(const std::string& text, const std::string& approved_pending = "") {
    Approval approved = approval;
    approved.xml = running;
    approved.pending_xml = approved_pending;
    ByteVector frame =
        frame_of({.procedure = finish_call_3, .texts = {{"destination_name", "web-1"}}, .cookie = text + '\0'});
    EXPECT_FALSE(hold_to(approved, frame, dropped).has_error());
    std::string dropped_again;
    EXPECT_FALSE(hold_to(approved, frame, dropped_again).has_error());
    EXPECT_EQ(dropped_again, "");
    return std::string(as_text(frame));
  }

  const std::string running = captured("running.xml"), cookie = captured("cookie.xml");
  const std::string pending = pending_changes(running, captured("inactive.xml"));
};

TEST_F(NextDefinition, OnlyFurtherResourcesArePending) {
  EXPECT_THAT(named_resources(pending), ::testing::ElementsAre("/var/lib/libvirt/images/data.raw", "br0"));
  EXPECT_EQ(pending_changes(running, running), "");
}

TEST_F(NextDefinition, ABackingFileThatBecomesTheDiskIsPending) {
  const std::string overlay = with(running, "<backingStore/>", "<backingStore><source file='/base'/></backingStore>");
  EXPECT_THAT(pending_changes(overlay, with(running, "/var/lib/libvirt/images/root.raw", "/base")), HasSubstr("/base"));
}

TEST_F(NextDefinition, ApprovedChangesPassUnchanged) {
  EXPECT_THAT(relayed(cookie, pending), HasSubstr(cookie));
  EXPECT_EQ(dropped, "");
}

TEST_F(NextDefinition, AnUnconfirmedDiskIsRemovedAndOtherChangesStay) {
  for (const std::string& approved : {without_disks(pending, {"vdb"}), std::string()}) {
    const std::string call = relayed(cookie, approved);
    EXPECT_EQ(dropped, "disk vdb (/var/lib/libvirt/images/data.raw)");
    EXPECT_THAT(call, Not(HasSubstr("data.raw")));
    for (const char* kept : {">262144</memory>", "br0", "root.raw"}) EXPECT_THAT(call, HasSubstr(kept));
  }
}

TEST_F(NextDefinition, AnUnconfirmedMediumLeavesAnEmptyDrive) {
  const std::string drive = "<disk device='cdrom'><source file='/cd.iso'/><target dev='hda'/></disk>";
  EXPECT_THAT(relayed(with(cookie, "</devices>", drive + "</devices>"), pending),
              ::testing::AllOf(HasSubstr("hda"), Not(HasSubstr("/cd.iso"))));
}

TEST_F(NextDefinition, AnyOtherUnconfirmedResourceRemovesTheDefinition) {
  for (const std::string& changed :
       {with(cookie, "root.raw", "other"), with(cookie, "</os>", "<nvram>/other</nvram></os>")}) {
    EXPECT_THAT(relayed(changed, pending), Not(HasSubstr("<domain")));
    EXPECT_THAT(dropped, HasSubstr("/other', and with it all pending changes"));
  }
}

TEST_F(Held, WhatCannotBeReadIsRefused) {
  ByteVector frame = frame_of({.texts = right});
  frame.resize(frame.size() - 40);
  EXPECT_TRUE(hold_to(approval, frame, dropped).has_error());
  EXPECT_THAT(objection_to("destination_xml", "<!DOCTYPE d [<!ENTITY e '/etc/shadow'>]>" + domain_xml()),
              HasSubstr("cannot be read"));
  EXPECT_THAT(objection_to(Call{.texts = right, .cookie = "<qemu-migration>"}), HasSubstr("cookie"));
}

TEST(Resources, AreFilesSourcesAndDevicesOfTheHost) {
  const auto named = named_resources(domain_xml());
  for (const char* one : {"/var/lib/libvirt/images/web-1.qcow2", "/dev/vg/data", "pool/image", "br0", "default",
                          "0x1234", "/usr/bin/qemu-system-x86_64"})
    EXPECT_THAT(named, Contains(one));
  EXPECT_THAT(named, Not(Contains("virtio")));
  EXPECT_TRUE(named_resources("no xml").empty());
}

}  // namespace
}  // namespace dwcp::libvirt
