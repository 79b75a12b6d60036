// What the agent says of a migration, and the exit status that scripts get of it.
#include <gmock/gmock.h>
#include <stdlib.h>

#include "tests/paths.hpp"
#include "tests/unit/cli/control_script.hpp"
#include "tests/unit/cli/transfer/process.hpp"

namespace dwcp::cli {
namespace {

using testing::HasSubstr;

constexpr const char* accepted =
    R"({"dwcp":1,"id":1,"ok":true,"job":{"id":7,"vm":"web-1","to":"host-b","state":"running"}})"
    "\n";

std::string ended(const std::string& report, int job = 7) {
  return R"({"dwcp":1,"event":"ended","job":{"id":)" + std::to_string(job) +
         R"(,"vm":"web-1","to":"host-b","state":"ended")" + report + "}}\n";
}
std::string ended_as(const std::string& outcome, int job = 7) {
  return ended(R"(,"report":{"vm":"web-1","from":"host-a","to":"host-b","outcome":")" + outcome +
                   R"(","reason":"host-b said so"})",
               job);
}
std::string refused_with(int code) {
  return R"({"dwcp":1,"id":1,"ok":false,"error":{"code":)" + std::to_string(code) +
         R"(,"detail":"host-b said so","text":"host-b said so"}})"
         "\n";
}

class Outcomes : public ::testing::Test {
 protected:
  Outcomes() {
    std::string pattern = (std::filesystem::temp_directory_path() / "dwcp-outcomes-XXXXXX").string();
    if (::mkdtemp(pattern.data()) == nullptr) throw std::runtime_error("mkdtemp " + pattern);
    folder_ = pattern;
  }
  ~Outcomes() override {
    std::error_code ignored;
    std::filesystem::remove_all(folder_, ignored);
  }
  // The exit status of `dwcp ARGUMENTS...`, whose agent answers so.
  int status_of(std::vector<std::string> arguments, std::vector<std::string> answers,
                ControlScript::Speech speech = ControlScript::Speech::control) {
    const std::filesystem::path socket = folder_ / "control.sock";
    int status = -1;
    {
      ControlScript agent(socket, std::move(answers), speech);
      arguments.insert(arguments.begin(), program_path());
      arguments.insert(arguments.end(), {"--socket", socket.string()});
      Process program(folder_, "program", arguments);
      status = program.wait();
      shown_ = program.output();
      said_ = program.diagnostics();
      asked_ = agent.asked();
    }
    std::filesystem::remove(socket);
    return status;
  }

  std::filesystem::path folder_;
  std::string shown_, said_;  // on standard output, and beside it
  std::vector<std::string> asked_;
};

TEST_F(Outcomes, MigrateSucceedsOnlyWhenTheGuestRunsThere) {
  const struct {
    const char* what;
    std::vector<std::string> answers;
    int status;
  } cases[] = {
      {"it runs there", {accepted + ended_as("completed")}, 0},
      {"the destination refused, and it runs on here", {accepted + ended_as("rolled_back")}, 1},
      {"an error before it began", {accepted + ended_as("failed")}, 1},
      {"handed over, and not confirmed", {accepted + ended_as("undecided")}, 1},
      {"called off", {accepted + ended_as("cancelled")}, 105},
      {"an outcome of a later agent", {accepted + ended_as("teleported")}, 1},
      {"an end that tells no outcome", {accepted + ended("")}, 1},
      {"another migration's end, and no more", {accepted + ended_as("completed", 8)}, 1},
      {"the agent ends meanwhile", {accepted}, 1},
      {"the agent ends at once", {""}, 1},
      {"refused by the peer", {refused_with(202)}, 1},
      {"no such VM", {refused_with(104)}, 2},
      {"a code of a later agent", {refused_with(999)}, 1},
      {"no answer at all", {"[]\n"}, 1},
  };
  for (const auto& c : cases)
    EXPECT_EQ(status_of({"migrate", "web-1", "--to", "host-b", "--quiet"}, c.answers), c.status)
        << c.what << ": " << said_;
}

TEST_F(Outcomes, WhatTheOptionsSayIsAskedFor) {
  const std::vector<std::string> answers{accepted + ended_as("completed")};
  EXPECT_EQ(status_of({"migrate",      "web-1",   "--to",           "host-b", "--post-copy",   "--copy-storage",
                       "--copy-disk",  "vda",     "--copy-disk",    "vdb",    "--keep-disk",   "vdc",
                       "--overwrite",  "--eject", "--max-downtime", "40ms",   "--timeout",     "10min",
                       "--on-timeout", "pause",   "--throttle-max", "20",     "--sync-writes", "--quiet"},
                      answers),
            0)
      << said_;
  EXPECT_THAT(asked_,
              testing::ElementsAre(
                  R"({"dwcp":1,"id":1,"do":"migrate","vm":"web-1","to":"host-b","post_copy":true,"copy_storage":true,)"
                  R"("downtime_max_s":0.04,"timeout_s":600.0,"on_timeout":"pause","throttle_max_percent":20,)"
                  R"("copy_disks":["vda","vdb"],"keep_disks":["vdc"],"overwrite":true,"eject":true,"sync_writes":true,)"
                  R"("follow":true})"));
  EXPECT_EQ(status_of({"migrate", "web-1", "--to", "host-b", "--quiet"}, answers), 0);
  EXPECT_THAT(asked_,
              testing::ElementsAre(R"({"dwcp":1,"id":1,"do":"migrate","vm":"web-1","to":"host-b","follow":true})"));
}

TEST_F(Outcomes, WhatCannotBeIsNotEvenAsked) {
  const std::vector<std::vector<std::string>> cases{
      {"--on-timeout", "post-copy"}, {"--on-timeout", "stop"}, {"--throttle-max", "100"}, {"--max-downtime", "40"}};
  for (const auto& options : cases) {
    std::vector<std::string> arguments{"migrate", "web-1", "--to", "host-b"};
    arguments.insert(arguments.end(), options.begin(), options.end());
    EXPECT_EQ(status_of(arguments, {accepted + ended_as("completed")}), 2) << options.back();
    EXPECT_THAT(asked_, testing::IsEmpty()) << options.back();
  }
}

TEST_F(Outcomes, TheReasonIsSaid) {
  EXPECT_EQ(status_of({"migrate", "web-1", "--to", "host-b"}, {accepted + ended_as("rolled_back")}), 1);
  EXPECT_THAT(said_, HasSubstr("host-b said so"));
  EXPECT_EQ(status_of({"migrate", "web-1", "--to", "host-b", "--json"}, {accepted + ended_as("rolled_back")}), 1);
}

TEST_F(Outcomes, WhatIsDecidedForTheGuestsSakeIsSaidOnce) {
  const auto progress = [](int round) {
    return R"({"dwcp":1,"event":"progress","job":{"id":7,"vm":"web-1","to":"host-b","state":"running",)"
           R"("progress":{"phase":"copying","round":)" +
           std::to_string(round) + R"(,"note":"it keeps 80 % of its time"}}})" + "\n";
  };
  EXPECT_EQ(status_of({"migrate", "web-1", "--to", "host-b"},
                      {accepted + progress(2) + progress(3) + progress(4) + ended_as("completed")}),
            0);
  const std::size_t first = said_.find("it keeps 80 %");
  ASSERT_NE(first, std::string::npos) << said_;
  EXPECT_EQ(said_.find("it keeps 80 %", first + 1), std::string::npos) << said_;
}

TEST_F(Outcomes, DetachedIsWellOnceItIsAccepted) {
  const std::vector<std::string> detached{"migrate", "web-1", "--to", "host-b", "--detach"};
  EXPECT_EQ(status_of(detached, {accepted}), 0);
  EXPECT_EQ(status_of(detached, {refused_with(404)}), 1);
}

TEST_F(Outcomes, CancelSucceedsOnlyWhenTheGuestRunsHere) {
  const struct {
    const char* outcome;
    int status;
  } cases[] = {{"cancelled", 0}, {"rolled_back", 0}, {"completed", 1}, {"undecided", 1}, {"failed", 1}};
  for (const auto& c : cases)
    EXPECT_EQ(status_of({"cancel", "web-1"}, {accepted, accepted + ended_as(c.outcome)}), c.status) << c.outcome;
}

TEST_F(Outcomes, EvacuateSucceedsOnlyWhenNobodyIsLeft) {
  const auto plan = [](const std::string& state, const std::string& stay) {
    return R"({"id":"5","kind":"evacuate","host":"host-a","state":"ended","moves":[{"uuid":"1","guest":"web-1",)"
           R"("from":"host-a","to":"host-b","state":")" +
           state + R"("}],"stay":[)" + stay + "]}";
  };
  const struct {
    const char* what;
    std::string plan;
    int status;
    const char* shown;
  } cases[] = {
      {"all have gone", plan("completed", ""), 0, "host-a is drained"},
      {"one has no place to go", plan("completed", R"({"uuid":"2","guest":"db-1","reason":"no room"})"), 1,
       "is not fully drained"},
      {"one came back", plan("failed", ""), 1, "is not fully drained"},
  };
  for (const auto& c : cases) {
    EXPECT_EQ(status_of({"evacuate", "host-a"}, {c.plan, c.plan}, ControlScript::Speech::http), c.status)
        << c.what << ": " << said_;
    EXPECT_THAT(shown_, HasSubstr(c.shown)) << c.what;
  }
}

}  // namespace
}  // namespace dwcp::cli
