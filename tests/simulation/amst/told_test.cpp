// What both sides of a session log, for each thing that may happen to it, against the snapshot told.txt.
#include "tests/simulation/told.hpp"
#include "tests/simulation/amst/two_nodes.hpp"
#include "tests/snapshot.hpp"

namespace dwcp::amst::test {
namespace {

class SessionsTold : public ::testing::Test {
 protected:
  // Sends so many chunks, and closes; `meanwhile` is what happens to the two.
  void tell(
      const std::string& what, Stage stage, std::uint64_t chunks,
      const std::function<void(TwoNodes&)>& meanwhile = [](TwoNodes&) {}) {
    TwoNodes nodes(stage);
    std::map<std::string, std::vector<std::string>> said;
    nodes.world.set_record_sink([&said](const platform::Record& record) {
      if (!record.name.starts_with("amst.")) return;
      std::vector<std::string>& of_host = said[record.process];
      if (const std::string line = in_words(record); of_host.empty() || of_host.back() != line) of_host.push_back(line);
    });
    std::map<std::string, std::string> ends{{"left", "well"}, {"right", "well"}};
    const auto noted = [&ends](const char* side, TwoNodes::Body body) -> TwoNodes::Body {
      return [&ends, side, body](Platform& p, std::shared_ptr<Session> session) -> Task<void> {
        try {
          co_await body(p, session);
        } catch (const Error& error) {
          ends[side] = without_figures(Failure(error.code(), error.detail()).message());
        }
      };
    };
    Sink sink;
    nodes.left(noted("left", source(chunks, KiB(64))));
    nodes.right(noted("right", sink.body()));
    meanwhile(nodes);
    nodes.finish(120s);
    std::string told;
    for (const auto& [host, lines] : said)
      for (const std::string& line : lines) told += host + ": " + line + "\n";
    for (const auto& [host, end] : ends) told += host + " ends: " + end + "\n";
    all_ += "# " + what + "\n" + told + "\n";
    EXPECT_EQ(sink.repeated + sink.damaged, 0u) << what;
  }
  static void cut(TwoNodes& nodes, std::size_t link, Duration from, Duration until = 1h) {
    nodes.world.at(at_time(from), [&nodes, link] { nodes.links[link]->cut(); });
    nodes.world.at(at_time(until), [&nodes, link] { nodes.links[link]->restore(); });
  }

  std::string all_;
};

TEST_F(SessionsTold, AsItStandsInTheFile) {
  Stage one;
  one.links = {{.rate = BitRate(25'000'000), .delay = 10ms}};
  one.dialing.streams = 2;
  one.dialing.resume_timeout = 15s;
  one.dialing.stream_timeout = one.accepting.stream_timeout = 3s;
  Stage two = one;
  two.links.push_back({.rate = BitRate(12'000'000), .delay = 20ms});
  tell("all is well", one, 20);
  tell("the path is away for a while", one, 60, [](TwoNodes& nodes) { cut(nodes, 0, 1s, 9s); });
  tell("the path does not come back", one, 60, [](TwoNodes& nodes) { cut(nodes, 0, 1s); });
  tell("one of two paths does not come back", two, 120, [](TwoNodes& nodes) { cut(nodes, 1, 1s); });
  tell("one of two paths comes back", two, 600, [](TwoNodes& nodes) { cut(nodes, 1, 1s, 8s); });
  tell("the receiver's user gives up", one, 60, [](TwoNodes& nodes) {
    nodes.world.at(at_time(1s), [&nodes] {
      nodes.right_session->abort({Errc::cancelled, "its user has seen enough"});
    });
  });
  static const TestCluster cluster;
  Stage secured = one;
  secured.left = cluster.node("left");
  secured.right = cluster.node("right");
  tell("both prove who they are", secured, 20);
  Stage rdma = one;
  rdma.links = {{.rate = BitRate(1'000'000'000), .delay = 50us}};
  rdma.left_rdma = rdma.right_rdma = true;
  tell("its data goes by RDMA", rdma, 20);
  tell("RDMA is wanted no more, and then again", rdma, 2000, [](TwoNodes& nodes) {
    for (const bool wanted : {false, true})
      nodes.world.at(at_time(wanted ? 600ms : 300ms), [&nodes, wanted] { nodes.left_session->set_rdma(wanted); });
  });
  EXPECT_SNAPSHOT_FILE("tests/simulation/amst/told.txt", all_);
}

}  // namespace
}  // namespace dwcp::amst::test
