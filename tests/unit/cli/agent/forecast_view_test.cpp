#include "cli/agent/forecast_view.hpp"

#include <gmock/gmock.h>

#include <sstream>

#include "cli/agent/view.hpp"
#include "reports/terminal.hpp"
#include "tests/unit/cli/agent/sent.hpp"

namespace dwcp::cli {
namespace {

using testing::HasSubstr;
using ForecastText = nlohmann::ordered_json;

const ForecastText known =
    ForecastText::parse(R"({"guest":"web-1","from":"host-a","to":"host-b","ends":"yes","fits":"no",
  "total_time_s":{"least":660,"likely":840,"most":1140},"downtime_s":{"least":0.04,"likely":0.08,"most":0.25},
  "bytes_wire":{"least":1073741824,"likely":2147483648,"most":3221225472},"throttle_percent":20,"downtime_max_s":0.3,"time_max_s":600,
  "remedies":[],"unknown":[],"made_of":[{"what":"memory","says":"4 GiB"},{"what":"path","says":"20 Mbit/s"}],
  "text":"it takes 14 min; it has 10 min, which is too little"})");

TEST(ForecastView, ShowsTheFiguresWithTheirIntervals) {
  const std::string text = render_forecast(sent(known), {.colour = false, .width = 80});
  for (const char* part :
       {"web-1  host-a → host-b  ✗ takes too long", "14 min   11 min to 19 min", "limit 10 min", "40 ms to 250 ms",
        "1 GiB to 3 GiB", "20 %", "too little.", "memory: 4 GiB · path: 20 Mbit/s"})
    EXPECT_THAT(text, HasSubstr(part));
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) EXPECT_LE(reports::columns(line), 80u) << line;
}

TEST(ForecastView, SaysWhatIsNotKnownAndOutlivesOtherAnswers) {
  ForecastText unknown = known;
  for (const char* key : {"ends", "fits", "total_time_s", "downtime_s", "bytes_wire"}) unknown[key] = nullptr;
  unknown["text"] = "not known: the path";
  const std::string text = render_forecast(sent(unknown), {});
  EXPECT_THAT(text, HasSubstr("? unknown"));
  EXPECT_THAT(text, HasSubstr("not known: the path."));
  EXPECT_NE(render_forecast(sent(ForecastText::parse(R"({"ends":7,"total_time_s":"x"})")), {}), "");
}

TEST(ForecastView, AReportSaysWhetherItCameSo) {
  ForecastText report =
      ForecastText::parse(R"({"outcome":"completed","total_time_s":5,"downtime_s":0.3,"bytes_wire":1048576,
    "forecast":{"before":{"ends":"yes","after_s":0,"total_time_s":{"least":4,"likely":5,"most":6},
    "downtime_s":{"least":0.1,"likely":0.15,"most":0.2},"bytes_wire":{"least":1000,"likely":1048576,"most":2097152}}}})");
  EXPECT_THAT(reports::render_migration(migration_result(report.dump()), {}),
              HasSubstr("4–6 s ✓ · downtime 100–200 ms (more) · 1000 B–2 MiB ✓"));
  for (const char* none : {"null", "{}", "[]", R"({"ends":7})", R"({"ends":"yes","after_s":"x"})"}) {
    report["forecast"]["before"] = ForecastText::parse(none);
    EXPECT_FALSE(migration_result(report.dump()).foretold) << none;
  }
}

}  // namespace
}  // namespace dwcp::cli
