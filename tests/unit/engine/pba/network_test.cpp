// The network against PyTorch: bench/peers/prediction/train --vector tests/unit/engine/pba/network wrote both files.
#include "engine/pba/network.hpp"

#include <gmock/gmock.h>

#include <fstream>
#include <sstream>

#include "engine/pba/series_forecast.hpp"
#include "tests/paths.hpp"
#include "tests/unit/engine/pba/made_up.hpp"

namespace dwcp::pba {
namespace {

using namespace std::chrono_literals;

std::string text_of(const std::string& name) {
  std::ifstream file(source_path("tests/unit/engine/pba/network/") + name);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

TEST(Network, says_what_pytorch_says) {
  const Network network = Network::read(text_of("weights.txt")).value();
  Network::Memory memory;
  std::istringstream steps(text_of("steps.txt"));
  int count = 0;
  for (double seconds = 0; steps >> seconds; ++count) {
    std::array<Network::Forecasts, Network::horizons> said;
    for (auto& one : said)
      for (double& value : one) steps >> value;
    const auto forecasts = network.step(memory, said, seconds);
    for (const double forecast : forecasts) {
      double expected = 0;
      ASSERT_TRUE(steps >> expected);
      EXPECT_NEAR(forecast, expected, 1e-5 * expected) << "step " << count;
    }
  }
  EXPECT_EQ(count, 8);
}

TEST(Network, what_is_no_network_is_refused) {
  const std::string good = text_of("weights.txt");
  const auto refusal = [](const std::string& text) {
    const auto network = Network::read(text);
    return network ? "none" : network.error().detail;
  };
  EXPECT_EQ(refusal(good), "none");
  EXPECT_THAT(refusal(""), testing::HasSubstr("begin with 'dwcp-network'"));
  EXPECT_THAT(refusal("dwcp-network 2 10 3"), testing::HasSubstr("unsupported version"));
  EXPECT_THAT(refusal("dwcp-network 1 9 3"), testing::HasSubstr("different models"));
  EXPECT_THAT(refusal("dwcp-network 1 10 4000000000"), testing::HasSubstr("1 to 64 cells"));
  EXPECT_THAT(refusal(good.substr(0, good.size() / 2)), testing::HasSubstr("truncated"));
  EXPECT_THAT(refusal(good + "1"), testing::HasSubstr("too many weights"));
  EXPECT_THAT(refusal("dwcp-network 1 10 3 nan"), testing::HasSubstr("non-numeric"));
}

// One with any weights says nonsense, which the others make good.
TEST(Network, a_bad_one_does_no_harm) {
  const auto network = std::make_shared<const Network>(Network::read(text_of("weights.txt")).value());
  SeriesForecast with(Of::moment, network), without(Of::moment);
  const auto line = made_up_line("evening", 3);
  double error_with = 0, error_without = 0;
  for (std::size_t i = 0; i + 5 < line.size(); ++i) {
    const TimePoint from = TimePoint(1h) + i * 1s;
    with.add({from, from + 1s, line[i]});
    without.add({from, from + 1s, line[i]});
    error_with += std::abs(with.ahead(1).quantiles().p50 - line[i + 5]);
    error_without += std::abs(without.ahead(1).quantiles().p50 - line[i + 5]);
  }
  EXPECT_NE(error_with, error_without);
  EXPECT_LT(error_with, 1.05 * error_without);
}

}  // namespace
}  // namespace dwcp::pba
