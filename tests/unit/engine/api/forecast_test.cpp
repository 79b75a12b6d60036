// What the API says of a migration before it begins.
#include <gmock/gmock.h>

#include "engine/api/schema.hpp"
#include "tests/unit/engine/api/served_node.hpp"

namespace dwcp::api {
namespace {

using test::Json;
using testing::HasSubstr;

class ApiForecast : public test::ServedNode {
 protected:
  Json said(const std::string& query) {
    const test::Heard heard = ask("GET", "/v1/guests/web-1/forecast?to=host-b" + query);
    EXPECT_EQ(heard.status, 200u) << heard.body;
    return heard.json();
  }
};

TEST_F(ApiForecast, SaysWhatIsNotKnownAndLaterWhatIs) {
  start();
  const Json before = said("");
  for (const Key& key : schema_named("Forecast").keys) EXPECT_TRUE(before.contains(key.name)) << key.name;
  EXPECT_TRUE(before["ends"].is_null());
  EXPECT_EQ(before["unknown"].size(), 1u);
  ASSERT_EQ(ask("POST", "/v1/guests/web-1/forecast?to=host-b").status, 200u);

  const Json known = said("&downtime_max_s=0.5&timeout_s=600&throttle_max_percent=50&keep_disks=vda,vdb&encode");
  // How sure that is depends on what else this machine does.
  EXPECT_TRUE(known["ends"] == "yes" || known["ends"] == "perhaps") << known;
  EXPECT_TRUE(known["fits"] == "yes" || known["fits"] == "perhaps") << known;
  EXPECT_EQ(known["time_max_s"], 600);
  EXPECT_EQ(known["downtime_max_s"], 0.5);
  EXPECT_LT(known["total_time_s"]["least"], known["total_time_s"]["most"]);
  const Json hurried = said("&timeout_s=0.001");
  EXPECT_EQ(hurried["fits"], "no") << hurried;
  EXPECT_THAT(hurried["remedies"].dump(), HasSubstr("--timeout "));
}

TEST_F(ApiForecast, RefusesWhatNobodyCanMean) {
  start();
  const auto refusal = [this](const std::string& query) {
    const test::Heard heard = ask("GET", "/v1/guests/web-1/forecast?" + query);
    EXPECT_EQ(heard.status, 400u) << query;
    return heard.json()["detail"].get<std::string>();
  };
  EXPECT_THAT(refusal("to=host-b&downtime=3"), HasSubstr("'downtime'"));
  EXPECT_THAT(refusal("to=host-b&downtime_max_s=soon"), HasSubstr("'downtime_max_s' is \"soon\"; expected seconds"));
  EXPECT_THAT(refusal("to=host-b&post_copy=7"), HasSubstr("'post_copy' is \"7\"; expected true or false"));
  EXPECT_THAT(refusal("to=mars"), HasSubstr("'mars'"));
  EXPECT_EQ(ask("GET", "/v1/guests/web-7/forecast?to=host-b").status, 404u);
}

}  // namespace
}  // namespace dwcp::api
