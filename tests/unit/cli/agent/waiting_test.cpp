// How long commands wait for an agent, how often they ask it, and how often they tell of it; in the tests' own time.
#include <gmock/gmock.h>

#include "cli/agent/follow.hpp"
#include "cli/agent/plan_follow.hpp"
#include "cli/agent/view.hpp"
#include "tests/unit/cli/agent/sent.hpp"
#include "tests/unit/cli/agent/stand_ins.hpp"
#include "tests/unit/cli/agent/thrown.hpp"
#include "tests/unit/cli/control_script.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::cli {
namespace {

using namespace std::chrono_literals;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using Texts = std::vector<std::string>;

Texts in_turn(std::initializer_list<std::pair<std::size_t, std::string>> times) {
  Texts all;
  for (const auto& [count, text] : times) all.insert(all.end(), count, text);
  return all;
}

class Waiting : public ::testing::Test {
 protected:
  // The exit status, or what was thrown.
  std::string end_of(Texts answers, const std::function<ExitCode()>& command) {
    std::filesystem::remove(socket_);
    time_.waits_ms.clear();
    ControlScript agent(socket_, std::move(answers), ControlScript::Speech::http);
    testing::internal::CaptureStdout();
    testing::internal::CaptureStderr();
    ExitCode code = ExitCode::usage;
    const std::string thrown = thrown_by([&] { code = command(); });
    said_ = testing::internal::GetCapturedStderr();
    shown_ = testing::internal::GetCapturedStdout();
    asked_ = agent.asked();
    return thrown == "nothing" ? std::to_string(static_cast<int>(code)) : thrown;
  }
  std::string end_of_move(Texts answers) {
    return end_of(std::move(answers), [this] { return follow_remote(socket_, Migration(moving_), {}); });
  }
  std::string end_of_plan(Texts answers) {
    return end_of(std::move(answers), [this] { return carry_out({.socket = socket_}, {.evacuate = "b"}); });
  }
  static std::string plan(const std::string& state, bool outlives = true) {
    const OrderedJson one{{"id", "5"}, {"host", "b"}, {"state", state}, {"outlives", outlives}};
    return one.dump();
  }

  const platform::native::TemporaryFolder folder_;
  const std::string socket_ = (folder_.path() / "agent").string();
  const std::string moving_ = R"({"id":"7","guest":"g","from":"c","to":"d","state":"running"})";
  const std::string moved_ = R"({"id":"7","state":"ended","outcome":"completed"})";
  const std::string look_ = "GET /v1/migrations/7", no_answer_ = "[]";
  const std::string silent_ = "the agent of b, which runs the plan, does not answer";
  OwnTime time_;
  std::string shown_, said_;
  Texts asked_;
};

TEST_F(Waiting, AfterTenLooksWithoutNewsWhoMovesTheGuestIsLookedAt) {
  for (const std::string host :
       {R"({"state":"alive","known_s_ago":99})", R"({"state":"suspect"})", R"({"state":"suspect","known_s_ago":"?"})",
        R"({"state":"dead","known_s_ago":9.9})", R"({"state":"suspect","known_s_ago":59.9})"}) {
    EXPECT_EQ(end_of_move(in_turn({{10, moving_}, {1, host}, {10, moving_}, {1, host}, {1, moved_}})), "0") << host;
    EXPECT_EQ(asked_, in_turn({{10, look_}, {1, "GET /v1/hosts/c"}, {10, look_}, {1, "GET /v1/hosts/c"}, {1, look_}}));
    EXPECT_EQ(time_.waits_ms, std::vector<int>(21, 300));
  }
  for (const std::string host : {R"({"state":"dead","known_s_ago":10})", R"({"state":"suspect","known_s_ago":60})"})
    EXPECT_EQ(end_of_move(in_turn({{10, moving_}, {1, host}, {1, moved_}})),
              "unreachable: the agent of c, which migrates the guest, does not answer. The guest keeps running; the "
              "migration is resolved when the agent is back");
}

TEST_F(Waiting, NewsOfAMigrationShowThatItsHostAnswers) {
  const std::string further = R"({"id":"7","guest":"g","from":"c","to":"d","state":"running","progress":{}})";
  EXPECT_EQ(end_of_move(in_turn({{9, moving_}, {10, further}, {1, moved_}})), "0");
  EXPECT_THAT(asked_, Each(look_));
  EXPECT_EQ(said_, "g runs on c, which migrates it\ndwcp: g → d: starting, 0 %\n");
}

TEST_F(Waiting, CtrlCLeavesAnotherHostsMigrationRunning) {
  time_.interrupted_at = 2;
  EXPECT_EQ(end_of_move({moving_, moved_}),
            "cancelled: the migration of g continues; dwcp status g --watch follows it, dwcp cancel g cancels it");
  EXPECT_THAT(asked_, ElementsAre(look_));
  EXPECT_EQ(said_, "g runs on c, which migrates it\n");
  EXPECT_EQ(shown_, "");
}

TEST_F(Waiting, APlanThatOutlivesItsAgentIsWaitedFor) {
  EXPECT_EQ(end_of_plan(in_turn({{2, plan("running")}, {60, no_answer_}, {1, plan("ended")}})), "0");
  EXPECT_EQ(said_, "dwcp: " + silent_ + "; another agent will resume the plan shortly\n");
  std::vector<int> waits(61, 1000);
  waits.front() = 300;
  EXPECT_EQ(time_.waits_ms, waits);
}

TEST_F(Waiting, APlanIsGivenUpAfterAMinuteOrAtOnceWhereNobodyTakesItOver) {
  const std::string lost = "protocol error: " + silent_ + " (the agent at " + socket_ +
                           " did not return a JSON object). Guests keep running; migrations in progress are "
                           "resolved when the agent is back. Then repeat the command";
  EXPECT_EQ(end_of_plan(in_turn({{2, plan("running")}, {61, no_answer_}, {1, plan("ended")}})), lost);
  EXPECT_EQ(end_of_plan(in_turn({{2, plan("running", false)}, {1, no_answer_}, {1, plan("ended")}})), lost);
  EXPECT_EQ(said_, "");
}

TEST_F(Waiting, CtrlCLeavesAPlanRunning) {
  for (const std::size_t wait : {1u, 2u}) {  // for the next look, and for another agent
    time_.interrupted_at = wait;
    EXPECT_EQ(end_of_plan(in_turn({{2, plan("running")}, {1, no_answer_}, {1, plan("ended")}})), "105");
    EXPECT_EQ(asked_.size(), 1 + wait);
    EXPECT_THAT(said_, HasSubstr("dwcp: the plan continues; dwcp status --watch follows it, dwcp cancel VM cancels "
                                 "one migration\n"));
  }
}

TEST_F(Waiting, AClientOfTheControlProtocolSleepsUntilCtrlC) {
  ControlScript agent(socket_, {});
  ControlClient client(socket_);
  time_.interrupted_at = 2;
  EXPECT_TRUE(client.sleep(1500ms));
  EXPECT_FALSE(client.sleep(2s));
  EXPECT_TRUE(client.sleep(1ms));
  EXPECT_THAT(time_.waits_ms, ElementsAre(1500, 2000, 1));
}

TEST_F(Waiting, ALogHearsOfAPhaseAtOnceOfTheWayEverySecondAndElseEveryTen) {
  const struct {
    std::chrono::milliseconds after;
    const char* state;
    const char* phase;
    unsigned percent;
    const char* note;
    const char* told;
  } steps[] = {
      {0ms, "waiting", "", 0, "", "dwcp: g → b: queued\n"},
      {0ms, "running", "", 0, "", "dwcp: g → b: starting, 0 %\n"},
      {0ms, "running", "copying", 1, "", "dwcp: g → b: round 0, 1.0 %\n"},
      {9999ms, "running", "copying", 8, "", ""},
      {1ms, "running", "copying", 9, "", "dwcp: g → b: round 0, 9.0 %\n"},
      {999ms, "running", "copying", 11, "", ""},
      {1ms, "running", "copying", 12, "", "dwcp: g → b: round 0, 12.0 %\n"},
      {5s, "running", "copying", 19, "slowed", "dwcp: g: slowed\n"},
      {0ms, "running", "copying", 19, "", ""},
      {0ms, "running", "copying", 19, "slowed", ""},
      {0ms, "running", "switching_over", 19, "paused", "dwcp: g: paused\ndwcp: g → b: switching over, 19.0 %\n"},
  };
  testing::internal::CaptureStderr();  // no terminal, wherever this runs
  MigrationProgress progress(false);
  testing::internal::GetCapturedStderr();
  for (const auto& step : steps) {
    OwnTime::pass(step.after);
    const OrderedJson way{{"phase", *step.phase ? step.phase : "starting"},
                          {"bytes_sent", step.percent},
                          {"bytes_remaining", 100 - step.percent},
                          {"note", step.note}};
    testing::internal::CaptureStderr();
    progress.show(sent({{"vm", "g"}, {"to", "b"}, {"state", step.state}, {"progress", way}}));
    progress.clear();
    EXPECT_EQ(testing::internal::GetCapturedStderr(), step.told) << "step " << &step - steps;
  }
}

}  // namespace
}  // namespace dwcp::cli
