// The rules, applied to snippets that break them and to their lawful neighbours.
#include "tests/unit/tidy/rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dwcp::tidy {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

std::vector<std::string> texts(const std::vector<Violation>& violations) {
  std::vector<std::string> all;
  for (const auto& violation : violations) all.push_back(violation.text());
  return all;
}

// One source among headers that exist, as the include rules want to know.
std::vector<std::string> includes_of(std::string path, std::string_view text) {
  return texts(check_includes({
      parse_source("docs/architecture.md",
                   "| folder | what | may include |\n|---|---|---|\n| `engine/base` | | - |\n"
                   "| `engine/platform` | | `engine/base` |\n| `engine/platform/native` | | `engine/platform` |\n"
                   "| `engine/amst` | of `everything` | `engine/base`, `engine/platform` |\n"
                   "| `engine/qemu_stream` | | `engine/base` |\n| `engine/migration` | | `engine/amst` |\n"
                   "| `hypervisor/model` | | `engine/migration` |\n| `config` | | `engine/base` |\n"
                   "| `sim` | | `engine/platform` |\n| `scenarios` | | `sim`, `engine/platform/native` |\n"
                   "| `cli` | | everything |\n"),
      parse_source("engine/amst/README.md", "The public header is `session.hpp`."),
      parse_source("engine/amst/session.hpp", ""),
      parse_source("engine/amst/queue.hpp", ""),
      parse_source("engine/base/units.hpp", ""),
      parse_source("engine/platform/platform.hpp", ""),
      parse_source("engine/platform/native/tcp.hpp", ""),
      parse_source("engine/migration/agent.hpp", ""),
      parse_source("hypervisor/model/guest.hpp", ""),
      parse_source("engine/qemu_stream/reader.hpp", ""),
      parse_source("config/table.hpp", ""),
      parse_source("sim/world.hpp", ""),
      parse_source(std::move(path), text),
  }));
}

TEST(IncludeRule, EngineNeverIncludesTheSimulatorLibvirtOrPython) {
  EXPECT_THAT(includes_of("engine/amst/x.cpp", "\n#include <ns3/packet.h>"),
              ElementsAre(AllOf(HasSubstr("engine/amst/x.cpp:2: include: engine/ includes <ns3/packet.h>"),
                                HasSubstr("only through the Platform"))));
  EXPECT_THAT(includes_of("engine/hde/x.cpp", "#include <libvirt/libvirt.h>"), testing::SizeIs(1));
  EXPECT_THAT(includes_of("engine/node/x.cpp", "#  include <Python.h>"), testing::SizeIs(1));
  EXPECT_THAT(includes_of("sim/x.cpp", "#include <ns3/packet.h>"), IsEmpty());
}

TEST(IncludeRule, TheNodePassesTypedValuesAndNoJson) {
  EXPECT_THAT(includes_of("engine/node/messages/control_reply.cpp", "#include <nlohmann/json.hpp>"),
              testing::SizeIs(1));
  EXPECT_THAT(includes_of("engine/fields/json_reader.cpp", "#include <nlohmann/json.hpp>"), IsEmpty());
}

TEST(IncludeRule, ADirectoryOfALayeredComponentIncludesOnlyEarlierOnes) {
  const auto violations = [](const std::string& from, const std::string& to) {
    return check_includes(
               {parse_source("docs/architecture.md", "Layers inside `engine/node`: `low`, `high`.\n"),
                parse_source("engine/node/" + from + "/a.cpp", "#include \"engine/node/" + to + "/b.hpp\"\n"),
                parse_source("engine/node/" + to + "/b.hpp", "")})
        .size();
  };
  EXPECT_EQ(violations("high", "low"), 0u);
  EXPECT_EQ(violations("low", "low"), 0u);
  EXPECT_EQ(violations("low", "high"), 1u);
  EXPECT_EQ(violations("unlisted", "low"), 1u);
  EXPECT_EQ(violations("high", "unlisted"), 1u);
}

TEST(IncludeRule, AFolderIncludesThoseThatItsRowNames) {
  EXPECT_THAT(
      includes_of("engine/base/x.cpp", "#include \"engine/platform/platform.hpp\""),
      ElementsAre(HasSubstr("engine/base includes \"engine/platform/platform.hpp\"; it may include nothing else")));
  EXPECT_THAT(includes_of("engine/amst/x.cpp", "#include \"sim/world.hpp\""),
              ElementsAre(HasSubstr("it may include engine/base, engine/platform (docs/architecture.md)")));
  EXPECT_THAT(includes_of("engine/qemu_stream/x.cpp", "#include \"hypervisor/model/guest.hpp\""), testing::SizeIs(1));
  EXPECT_THAT(includes_of("sim/x.cpp", "#include \"engine/qemu_stream/reader.hpp\""), testing::SizeIs(1));
  EXPECT_THAT(includes_of("engine/amst/x.cpp", "#include \"engine/base/units.hpp\"\n#include <vector>"), IsEmpty());
  EXPECT_THAT(includes_of("scenarios/runner/x.cpp", "#include \"sim/world.hpp\""), IsEmpty());
  EXPECT_THAT(includes_of("cli/x.cpp", "#include \"engine/amst/queue.hpp\""), IsEmpty());
}

TEST(IncludeRule, KeysStandBesideTheirStruct) {
  EXPECT_THAT(includes_of("engine/amst/keys.cpp", "#include \"config/table.hpp\""), IsEmpty());
  EXPECT_THAT(includes_of("engine/amst/session.cpp", "#include \"config/table.hpp\""), testing::SizeIs(1));
}

TEST(IncludeRule, AComponentIsReachedThroughThePublicHeadersItsReadmeNames) {
  EXPECT_THAT(includes_of("engine/migration/x.cpp", "#include \"engine/amst/session.hpp\""), IsEmpty());
  EXPECT_THAT(
      includes_of("engine/migration/x.cpp", "#include \"engine/amst/queue.hpp\""),
      ElementsAre(AllOf(HasSubstr("is not a public header of engine/amst"), HasSubstr("engine/amst/README.md"))));
  EXPECT_THAT(includes_of("engine/amst/x.cpp", "#include \"engine/amst/queue.hpp\""), IsEmpty());
}

TEST(IncludeRule, EngineDoesNotNameTheNativePlatform) {
  EXPECT_THAT(includes_of("engine/migration/x.cpp", "#include \"engine/platform/native/tcp.hpp\""), testing::SizeIs(1));
  EXPECT_THAT(includes_of("engine/platform/x.cpp", "#include \"engine/platform/native/tcp.hpp\""), testing::SizeIs(1));
  EXPECT_THAT(includes_of("engine/platform/native/x.cpp", "#include \"engine/platform/native/tcp.hpp\""), IsEmpty());
  EXPECT_THAT(includes_of("scenarios/x.cpp", "#include \"engine/platform/native/tcp.hpp\""), IsEmpty());
}

TEST(IncludeRule, PathsAreWrittenFromTheRoot) {
  EXPECT_THAT(includes_of("engine/amst/x.cpp", "#include \"queue.hpp\""),
              ElementsAre(HasSubstr("write \"engine/amst/queue.hpp\"")));
}

TEST(IncludeRule, ACommentIsNoInclude) {
  EXPECT_THAT(includes_of("engine/amst/x.cpp", "// #include <ns3/packet.h>"), IsEmpty());
}

std::vector<std::string> world_of(std::string path, std::string_view text) {
  return texts(check_world({parse_source(std::move(path), text)}));
}

class BannedInEngine : public testing::TestWithParam<const char*> {};

TEST_P(BannedInEngine, IsFoundThereAndAllowedInNative) {
  EXPECT_THAT(world_of("engine/amst/x.cpp", GetParam()), testing::SizeIs(1));
  EXPECT_THAT(world_of("engine/platform/native/x.cpp", GetParam()), IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(All, BannedInEngine,
                         testing::Values("auto t = std::chrono::steady_clock::now();",
                                         "auto t = std::chrono::system_clock::now();", "std::random_device seed;",
                                         "#include <random>", "std::mt19937 g;", "if (std::getenv(\"X\")) f();",
                                         "std::thread t(f);", "#include <thread>", "asio::steady_timer t(e);",
                                         "asio::ip::tcp::socket s(e);", "asio::ip::udp::socket s(e);",
                                         "#include <sys/socket.h>", "#include <fstream>", "auto* f = fopen(p, m);",
                                         "std::cout << x;", "#include <boost/asio.hpp>", "asio::thread_pool p;",
                                         "co_spawn(e, f(), asio::detached);"));

TEST(WorldRule, MessageNamesPlaceTokenAndRemedy) {
  EXPECT_THAT(
      world_of("engine/hde/x.cpp", "\n\nstd::random_device d;"),
      ElementsAre(
          "engine/hde/x.cpp:3: world: 'random_device' is a source of randomness outside the Platform; draw from a "
          "stream of Platform::random(name), so that the seed decides"));
}

TEST(WorldRule, WordsWithinWordsCommentsAndLiteralsPass) {
  EXPECT_THAT(world_of("engine/amst/x.cpp", "int my_getenv_count;  // unlike getenv\nlog(\"std::thread\");"),
              IsEmpty());
}

TEST(WorldRule, SimulationHasNoClockAndNoThread) {
  EXPECT_THAT(world_of("sim/x.cpp", "std::chrono::steady_clock::now();"), testing::SizeIs(1));
  EXPECT_THAT(world_of("hypervisor/model/x.cpp", "std::random_device d;"), testing::SizeIs(1));
  EXPECT_THAT(world_of("cli/x.cpp", "std::chrono::steady_clock::now();"), IsEmpty());
}

TEST(WorldRule, OneDirectoryCallsLibvirt) {
  EXPECT_THAT(world_of("hypervisor/libvirt/checks/x.cpp", "text_of(virDomainGetXMLDesc(domain, 0));"),
              ElementsAre(HasSubstr("virDomainGetXMLDesc")));
  EXPECT_THAT(world_of("hypervisor/libvirt/daemon/x.cpp", "virDomainGetXMLDesc(domain, 0);"), IsEmpty());
  EXPECT_THAT(world_of("hypervisor/libvirt/checks/x.cpp", "void f(virDomainPtr domain) { virtual_size(); }"),
              IsEmpty());
}

TEST(WorldRule, AnExceptionIsForOneKindAndMustBeNeeded) {
  EXPECT_THAT(world_of("sim/world.cpp", "clock_gettime(c, &t);"), IsEmpty());
  EXPECT_THAT(world_of("sim/world.cpp", "clock_gettime(c, &t);\nstd::random_device d;"), testing::SizeIs(1));
  EXPECT_THAT(world_of("sim/world.cpp", "int a;"), ElementsAre(HasSubstr("no longer needs its exception")));
}

// A class of `count` variables, most of them declared in one line.
std::vector<std::string> members_of(std::string_view more, std::string path = "engine/amst/x.hpp") {
  std::string text = "namespace a {\nclass Whole : public Part<1, 2> {\n public:\n";
  for (int i = 0; i < 11; ++i) text += "  std::map<int, Slice> a = {}, b{0};\n";
  return texts(check_members({parse_source(std::move(path), text + "  int c, d, e;\n" + std::string(more) + "};\n}")}));
}

TEST(MemberRule, AClassWithTooManyVariablesIsToBeSplit) {
  EXPECT_THAT(members_of("  Bytes more{0};\n"),
              ElementsAre(HasSubstr("engine/amst/x.hpp:2: members: 'Whole' has 26 member")));
  EXPECT_THAT(members_of(""), IsEmpty());
  EXPECT_THAT(members_of("  Bytes more{0};\n", "tests/x.hpp"), IsEmpty()) << "there is no limit";
}

TEST(MemberRule, FunctionsTypesAndConstantsAreNoVariables) {
  EXPECT_THAT(members_of("  Whole(int x) : c{x}, d(x) { int y, z; }\n  Whole& operator=(const Whole&) = delete;\n"
                         "  virtual std::pair<int, int> f(int a, int b) const = 0;\n  template <class T>\n  T g();\n"
                         "  static constexpr int most = 1;\n  using Id = int;\n  friend class B;\n  struct Later;\n"
                         "  enum class Kind : char { one, two };\n  struct Inner {\n    int a, b;\n  };\n"
                         "  friend auto operator<=>(const Whole&, const Whole&) = default;\n"),
              IsEmpty());
  EXPECT_THAT(members_of("  struct {\n    int a;\n  } inner;\n"), testing::SizeIs(1)) << "a variable of its type";
  EXPECT_THAT(members_of("  std::function<void(int, int)> callback;\n"), testing::SizeIs(1));
}

std::vector<std::string> form_of(std::string path, std::string_view text) {
  return texts(check_form({parse_source(std::move(path), text)}));
}

std::string many_lines(int count) {
  std::string text;
  for (int i = 0; i < count; ++i) text += "\n";
  return text;
}

TEST(FormRule, LongFilesAreToBeSplit) {
  EXPECT_THAT(form_of("tests/x.cpp", many_lines(451)),
              ElementsAre(HasSubstr("tests/x.cpp:451: form: has 451 lines; a file")));
  EXPECT_THAT(form_of("tests/x.cpp", many_lines(450)), IsEmpty());
  EXPECT_THAT(form_of("engine/amst/x.cpp", many_lines(351)), testing::Contains(HasSubstr("at most 350 lines")));
}

TEST(FormRule, NotesToSelfAreFoundInAnyText) {
  const std::string note = std::string("// TO") + "DO: later";
  EXPECT_THAT(form_of("tests/x.cpp", "\n" + note), ElementsAre(HasSubstr("tests/x.cpp:2: form: leaves a note")));
  EXPECT_THAT(form_of("cmake/x.cmake", std::string("# FIX") + "ME"), testing::SizeIs(1));
}

TEST(FormRule, HeadersAreGuarded) {
  EXPECT_THAT(form_of("tests/x.hpp", "int a;"), ElementsAre(HasSubstr("has no #pragma once")));
  EXPECT_THAT(form_of("tests/x.hpp", "// What it is.\n#pragma once\n"), IsEmpty());
  EXPECT_THAT(form_of("tests/x.hpp", "// #pragma once\n"), testing::SizeIs(1));
}

TEST(FormRule, FoldersExplainThemselvesBriefly) {
  const Source source = parse_source("engine/amst/session.cpp", "");
  EXPECT_THAT(texts(check_form({source})), ElementsAre(HasSubstr("engine/amst: form: has sources and no README.md")));
  EXPECT_THAT(check_form({source, parse_source("engine/amst/README.md", "# amst")}), IsEmpty());
  EXPECT_THAT(texts(check_form({source, parse_source("engine/amst/README.md", many_lines(31))})),
              ElementsAre(HasSubstr("engine/amst/README.md:31: form: has 31 lines")));
}

}  // namespace
}  // namespace dwcp::tidy
