// What people read of an agent's answers, word for word: the files of views/, each a list of cases.
//
//   < JSON         what the agent says, in as many lines as it takes
//   + JSON         the same with these changes, by JSON pointer
//   $ VIEW WORD... how it is shown: colour, width=N, rows=N, guest=NAME, with=TEXT for only the lines that have it
//   | TEXT         what is read; ^ is the escape character
//
// The lines with | are snapshots.
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "cli/agent/cluster_view.hpp"
#include "cli/agent/forecast_view.hpp"
#include "cli/agent/plan_scenario.hpp"
#include "cli/agent/plan_view.hpp"
#include "cli/agent/view.hpp"
#include "reports/terminal.hpp"
#include "tests/snapshot.hpp"
#include "tests/unit/cli/agent/sent.hpp"

namespace dwcp::cli {
namespace {

class Views : public ::testing::Test {
 protected:
  void compare(const std::string& name) {
    const std::string path = "tests/unit/cli/agent/views/" + name + ".txt";
    std::ifstream file(source_path(path));
    std::string now, said, changes;
    bool goes_on = false;
    for (std::string line; std::getline(file, line); goes_on = line.starts_with('<')) {
      if (!line.starts_with('|')) now += line + "\n";
      if (line.starts_with('<')) said = (goes_on ? said : "") + line.substr(1);
      if (line.starts_with('+')) changes += line.substr(1);
      if (line.starts_with('$')) now += read_of(line.substr(1), changed(said, std::exchange(changes, {})));
    }
    ASSERT_NE(now, "") << path;
    EXPECT_SNAPSHOT_FILE(path, now);
  }

 private:
  using Options = std::map<std::string, std::string>;

  static OrderedJson changed(const std::string& text, const std::string& changes) {
    OrderedJson said = OrderedJson::parse(text);
    const OrderedJson all = OrderedJson::parse(changes.empty() ? "{}" : changes);
    for (const auto& change : all.items()) said[OrderedJson::json_pointer(change.key())] = change.value();
    return said;
  }

  std::string read_of(const std::string& order, const OrderedJson& said) {
    std::istringstream words(order);
    std::string view, read;
    words >> view;
    Options options{{"width", "80"}, {"rows", "0"}};
    for (std::string word; words >> word;) options[word.substr(0, word.find('='))] = word.substr(word.find('=') + 1);
    std::istringstream lines(render(view, said, options));
    for (std::string line; std::getline(lines, line);) {
      std::ranges::replace(line, '\x1b', '^');
      if (line.find(options["with"]) != std::string::npos) read += "|" + line + (line.ends_with(' ') ? "|\n" : "\n");
    }
    return read;
  }

  std::string render(const std::string& view, const OrderedJson& said, Options& options) {
    const reports::Style style{options.contains("colour"), static_cast<unsigned>(std::stoul(options["width"]))};
    if (view == "cluster") return render_cluster(sent(said), style, std::stoul(options["rows"]));
    if (view == "guests") return render_guests(only_guest(sent(said), options["guest"]), style);
    if (view == "status") return render_status(sent(said), style);
    if (view == "line") return progress_line(sent(said), style);
    if (view == "words") return progress_words(sent(said));
    if (view == "report") return reports::render_migration(migration_result(said.dump()), style);
    if (view == "forecast") return render_forecast(sent(said), style);
    if (view == "plan") return render_plan(sent(said), style);
    if (view == "news") return news_.of(sent(said), style);
    if (view == "end") return render_end(sent(said));
    if (view != "scenario") throw std::runtime_error("there is no view '" + view + "'");
    LiveCluster live;
    live.state = fields::decode_loosely<api::v1::State>(said.dump());
    live.plan = fields::decode_loosely<node::Plan>(said.at("plan").dump());
    live.rules = fields::decode_loosely<api::v1::List<api::v1::Rule>>(said.dump()).items;
    live.within_s = said.value("within_s", 0.0);
    for (const auto& one : said.at("forecasts").items())
      live.forecasts[one.key()] = fields::decode_loosely<api::v1::Forecast>(one.value().dump());
    return scenario_of(live);
  }

  PlanNews news_;
};

TEST_F(Views, OfACluster) { compare("cluster"); }
TEST_F(Views, OfAHostAndItsMigrations) { compare("host"); }
TEST_F(Views, OfAForecast) { compare("forecast"); }
TEST_F(Views, OfAPlan) { compare("plan"); }
TEST_F(Views, OfAPlanAsAScenario) { compare("scenario"); }

}  // namespace
}  // namespace dwcp::cli
