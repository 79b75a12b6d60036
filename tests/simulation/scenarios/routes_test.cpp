// Several ways between switches: the best is taken, and the next best when it is cut.
#include <gmock/gmock.h>

#include "tests/paths.hpp"
#include "tests/simulation/scenarios/run.hpp"

namespace dwcp::scenarios {
namespace {

using testing::HasSubstr;
using testing::Not;

class TwoLines : public RunTest, public testing::WithParamInterface<const char*> {
 protected:
  reports::Result run_with(std::vector<std::string> overrides) {
    overrides.push_back(std::string("fidelity=") + GetParam());
    RunOptions chosen = options(std::move(overrides));
    chosen.files = {source_path("tests/data/scenarios/backup-line.yaml")};
    EXPECT_EQ(run_scenarios(chosen), RunOutcome::passed);
    return reports::parse_result(content_of(latest("test/backup-line") / "result.json")).value();
  }
  std::string what_happened() const { return content_of(latest("test/backup-line") / "events.jsonl"); }
};

TEST_P(TwoLines, TheFasterIsTaken) {
  const auto r = run_with({});
  EXPECT_GT(*r.metric("link.bytes of mpls"), 1e6);
  EXPECT_EQ(r.metric("link.bytes of lte"), 0);
  EXPECT_LE(*r.metric("link.peak_bps of mpls"), 100e6);
  EXPECT_THAT(what_happened(), Not(HasSubstr("world.rerouted")));
}

TEST_P(TwoLines, TheCheaperIsTakenWhateverItsDelay) {
  const auto r = run_with({"topology.links.mpls.cost=5"});
  EXPECT_EQ(r.metric("link.bytes of mpls"), 0);
  EXPECT_GT(*r.metric("link.bytes of lte"), 1e6);
}

TEST_P(TwoLines, TheOtherCarriesOnWhenOneIsCutForGood) {
  const auto r = run_with({"faults=[{at: 500ms, cut: mpls}]", "expect=[migrations.completed == 1]"});
  EXPECT_GT(*r.metric("link.bytes of mpls"), 1e6);
  EXPECT_GT(*r.metric("link.bytes of lte"), 1e6);
  EXPECT_THAT(what_happened(), HasSubstr("\"time_ns\":1500000000,\"source\":\"world\",\"event\":\"world.rerouted\""));
}

TEST_P(TwoLines, TheFasterIsTakenAgainWhenItIsBack) {
  run_with({"topology.reroute=100ms", "vms.g.memory=192MiB", "faults=[{at: 500ms, cut: {link: mpls, for: 1s}}]",
            "expect=[migrations.completed == 1]"});
  const std::string events = what_happened();
  EXPECT_THAT(events, HasSubstr("\"time_ns\":600000000,\"source\":\"world\",\"event\":\"world.rerouted\""));
  EXPECT_THAT(events, HasSubstr("\"time_ns\":1600000000,\"source\":\"world\",\"event\":\"world.rerouted\""));
}

INSTANTIATE_TEST_SUITE_P(Fidelities, TwoLines, testing::Values("packet", "flow"),
                         [](const auto& fidelity) { return std::string(fidelity.param); });

}  // namespace
}  // namespace dwcp::scenarios
