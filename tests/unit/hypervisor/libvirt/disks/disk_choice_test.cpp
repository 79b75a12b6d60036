#include "hypervisor/libvirt/disks/disk_choice.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dwcp::libvirt {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

DomainFacts guest_of_all_kinds() {
  DomainFacts facts;
  facts.disks = {{.target = "vda", .path = "/images/a.raw", .format = "raw"},
                 {.target = "vdb", .path = "/dev/vg/b", .format = "raw", .file = false},
                 {.target = "vdc", .path = "/mnt/nfs/c.raw", .format = "raw", .network = "nfs"},
                 {.target = "vdd", .path = "/images/d.raw", .format = "raw", .use = DiskUse::shareable},
                 {.target = "sda", .path = "/images/cd.iso", .format = "raw", .use = DiskUse::read_only}};
  facts.remote_disks = {{.target = "vde", .kind = "rbd storage in the network"}};
  return facts;
}

std::vector<std::string> travelling(const migration::MoveOptions& options) {
  DomainFacts facts = guest_of_all_kinds();
  apply_choice(facts, options);
  return settle(facts.disks, "").copy;
}

std::string objection(const migration::DiskChoice& choice) {
  DomainFacts facts = guest_of_all_kinds();
  try {
    apply_choice(facts, {.disks = choice});
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), Errc::bad_value);
    return error.detail();
  }
  return "";
}

// Where the destination does not say what it has: what the user asked for, but nothing that it may well reach itself.
TEST(DiskChoice, WithoutAnAnswerOnlyWhatWasAskedForTravels) {
  EXPECT_THAT(travelling({}), IsEmpty());
  EXPECT_THAT(travelling({.copy_disks = true}), ElementsAre("vda", "vdb"));
  EXPECT_THAT(travelling({.copy_disks = true, .disks = {.copy = {"vdc"}, .keep = {"vdb"}}}), ElementsAre("vda", "vdc"));
  EXPECT_THAT(travelling({.disks = {.copy = {"vdb"}}}), ElementsAre("vdb"));
}

TEST(DiskChoice, ADiskThatIsNamedAndCannotBeMovedSoIsRefusedWithTheReason) {
  EXPECT_EQ(objection({.copy = {"vda", "vdc"}, .keep = {"vdb", "vde", "sda"}}), "");
  EXPECT_THAT(objection({.copy = {"vde"}}), HasSubstr("rbd storage in the network"));
  EXPECT_THAT(objection({.copy = {"vdd"}}), HasSubstr("several guests"));
  EXPECT_THAT(objection({.copy = {"sda"}}), HasSubstr("read-only"));
  EXPECT_THAT(objection({.copy = {"vda"}, .keep = {"vda"}}), HasSubstr("cannot be both copied"));
  EXPECT_THAT(objection({.keep = {"hda"}}), HasSubstr("no disk 'hda'; it has vda, vdb, vdc, vdd, sda, vde"));
}

constexpr Sight missing{.exists = false, .sharing = Sharing::apart};
constexpr Sight same{.exists = true, .sharing = Sharing::one};
constexpr Sight another{.exists = true, .sharing = Sharing::apart};
constexpr Sight unclear{.exists = true, .sharing = Sharing::unknown};

struct Judgement {
  const char* what;
  Disk disk;
  Sight sight;
  Fate fate;
  const char* why = "";
  bool copy_storage = false, eject = false;
};

class Judged : public ::testing::TestWithParam<Judgement> {};

TEST_P(Judged, AsItMust) {
  const Judgement& j = GetParam();
  const Verdict verdict = judge(j.disk, j.sight, j.copy_storage, j.eject);
  EXPECT_EQ(verdict.fate, j.fate) << j.what << ": " << verdict.why;
  EXPECT_THAT(verdict.why, HasSubstr(j.why)) << j.what;
  EXPECT_EQ(verdict.why.empty(), verdict.fate != Fate::refused) << j.what;
}

const Disk local{.target = "vda", .path = "/images/a.raw", .mark = ".dwcp-seen-0000000000000000"};
const Disk unmarked{.target = "vda", .path = "/images/a.raw"};
const Disk copied{.target = "vda", .path = "/images/a.raw", .wish = DiskWish::copy};
const Disk kept{.target = "vda", .path = "/images/a.raw", .wish = DiskWish::keep};
const Disk on_nfs{.target = "vda", .path = "/mnt/a.raw", .network = "nfs"};
const Disk shareable{.target = "vda", .path = "/images/a.raw", .use = DiskUse::shareable};
const Disk compact{.target = "sda", .path = "/images/cd.iso", .use = DiskUse::read_only, .removable = true};
const Disk read_only{.target = "vdb", .path = "/images/tools.img", .use = DiskUse::read_only};

INSTANTIATE_TEST_SUITE_P(
    Disks, Judged,
    ::testing::Values(Judgement{"local, not there", local, missing, Fate::travels},
                      Judgement{"both see it", local, same, Fate::stays},
                      Judgement{"both see it, all local ones are to be copied", local, same, Fate::stays, "", true},
                      Judgement{"each has one", local, another, Fate::travels},
                      Judgement{"nobody knows", unmarked, unclear, Fate::refused, "--keep-disk vda"},
                      Judgement{"nobody knows, and all local ones are to be copied", unmarked, unclear, Fate::refused,
                                "--copy-disk vda", true},
                      Judgement{"named, and the same", copied, same, Fate::refused, "onto itself"},
                      Judgement{"named, and another", copied, another, Fate::travels},
                      Judgement{"named, and nobody knows", copied, unclear, Fate::travels},
                      Judgement{"kept, and the same", kept, same, Fate::stays},
                      Judgement{"kept, and nobody knows", kept, unclear, Fate::stays},
                      Judgement{"kept, and another", kept, another, Fate::refused, "different disk"},
                      Judgement{"kept, and missing", kept, missing, Fate::refused, "missing here"},
                      Judgement{"on a server that is not mounted there", on_nfs, missing, Fate::refused, "over nfs"},
                      Judgement{"the same, all are to be copied", on_nfs, missing, Fate::travels, "", true},
                      Judgement{"shared by guests", shareable, same, Fate::stays},
                      Judgement{"shared by guests, missing", shareable, missing, Fate::refused, "missing here"},
                      Judgement{"shared by guests, another", shareable, another, Fate::refused, "different disk"},
                      Judgement{"a CD image that both have", compact, another, Fate::stays},
                      Judgement{"a CD image that is missing", compact, missing, Fate::refused, "--eject"},
                      Judgement{"the same, to be taken out", compact, missing, Fate::ejected, "", false, true},
                      Judgement{"a read-only disk that is missing", read_only, missing, Fate::refused,
                                "put the same file", true, true}));

TEST(OldSource, CopiesOnlyWhereNothingLies) {
  Disk disk = local;
  EXPECT_EQ(judge_of_old_source(disk, same).fate, Fate::stays);
  EXPECT_EQ(judge_of_old_source(disk, missing).fate, Fate::refused);
  disk.travels = true;
  EXPECT_EQ(judge_of_old_source(disk, missing).fate, Fate::travels);
  for (const Sight& sight : {same, another, unclear}) {
    const Verdict verdict = judge_of_old_source(disk, sight);
    EXPECT_EQ(verdict.fate, Fate::refused);
    EXPECT_THAT(verdict.why, HasSubstr("exists here"));
  }
}

TEST(Agreement, RoundTrip) {
  const Agreement agreed{.copy = {"vda", "vdb"}, .eject = {"sda"}};
  EXPECT_EQ(parse_agreement(to_text(agreed)).value(), agreed);
}

TEST(Agreement, SaysWhetherStreamsMayBeCompressed) {
  EXPECT_TRUE(settle({}, to_text(Agreement{.zstd = true})).zstd);
  for (const char* older : {"", R"({"format":1,"copy":[],"eject":[]})"}) EXPECT_FALSE(settle({}, older).zstd);
}

TEST(Agreement, ThatIsNoneIsRefused) {
  EXPECT_TRUE(lets_writes_wait(to_text(Agreement{})));
  for (const char* older : {"", R"({"format":1,"copy":["vda"],"eject":[]})"}) EXPECT_FALSE(lets_writes_wait(older));
  for (const char* text : {"null", "{}", "[]", "{", R"({"format":2,"copy":[],"eject":[]})",
                           R"({"format":1,"copy":"vda","eject":[]})", R"({"format":1,"copy":[1],"eject":[]})"}) {
    const auto parsed = parse_agreement(text);
    ASSERT_TRUE(parsed.has_error()) << text;
    EXPECT_EQ(parsed.error().code, Errc::protocol_error);
  }
  Agreement many;
  many.copy.resize(257, "vda");
  EXPECT_TRUE(parse_agreement(to_text(many)).has_error());
}

// The destination's word is no reason to copy what would be damaged by it.
TEST(Agreement, IsHeldToWhatWasOffered) {
  DomainFacts facts = guest_of_all_kinds();
  apply_choice(facts, {.disks = {.keep = {"vdb"}}});
  facts.disks.back().removable = true;
  EXPECT_THAT(settle(facts.disks, to_text(Agreement{.copy = {"vda", "vdc"}, .eject = {"sda"}})).copy,
              ElementsAre("vda", "vdc"));
  for (const char* target : {"vdb", "vdd", "vde", "sda", "vdx"})
    EXPECT_THROW(settle(facts.disks, to_text(Agreement{.copy = {target}})), Error) << target;
  EXPECT_THROW(settle(facts.disks, to_text(Agreement{.eject = {"vda"}})), Error);
}

TEST(DiskChoice, ACopyIsWholeWhenAllThatIsWrittenTravels) {
  DomainFacts facts = guest_of_all_kinds();
  const Agreement all{.copy = {"vda", "vdb", "vdc", "vdd"}};
  EXPECT_FALSE(all_written_are_copied(facts, all)) << "vde is in the network";
  facts.remote_disks.clear();
  EXPECT_TRUE(all_written_are_copied(facts, all));
  EXPECT_FALSE(all_written_are_copied(facts, {.copy = {"vda"}}));
  EXPECT_TRUE(all_written_are_copied({}, {}));
}

}  // namespace
}  // namespace dwcp::libvirt
