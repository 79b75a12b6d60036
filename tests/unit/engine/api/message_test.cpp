// Answers as bytes, and the description of the API.
#include <gmock/gmock.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <set>

#include "engine/api/problem.hpp"
#include "engine/api/rates.hpp"
#include "engine/api/routes.hpp"
#include "engine/api/schema.hpp"
#include "tests/paths.hpp"

namespace dwcp::api {
namespace {

using Json = nlohmann::json;
using testing::HasSubstr;

TEST(Response, HasAHeadThatSaysWhatFollows) {
  Response response;
  response.status = 202;
  response.body = std::make_shared<const std::string>("{}");
  response.headers.emplace_back("Location", "/v1/migrations/a.1");
  EXPECT_EQ(
      head_of(response, true),
      "HTTP/1.1 202 Accepted\r\nContent-Type: application/json\r\nContent-Length: 2\r\nCache-Control: no-store\r\n"
      "X-Content-Type-Options: nosniff\r\nLocation: /v1/migrations/a.1\r\n\r\n");
  EXPECT_THAT(head_of(response, false), HasSubstr("\r\nConnection: close\r\n"));
}

TEST(Problem, HasTheStatusThatSuitsTheError) {
  const Response response = problem(Failure(Errc::not_found, "no host has a guest 'x'"));
  EXPECT_EQ(response.status, 404u);
  EXPECT_EQ(response.type, "application/problem+json");
  EXPECT_EQ(Json::parse(*response.body), Json({{"type", "about:blank"},
                                               {"title", "Not Found"},
                                               {"status", 404},
                                               {"detail", "no host has a guest 'x'"},
                                               {"code", 104},
                                               {"kind", ""}}));
  EXPECT_EQ(problem(Failure(Errc::ownership_conflict, "")).status, 409u);
  EXPECT_EQ(problem(Failure(asio::error::make_error_code(asio::error::connection_reset), "")).status, 500u);
}

TEST(Description, HasEveryRouteAndEverySchemaThatItNames) {
  const Json description = Json::parse(openapi("1"));
  EXPECT_EQ(description["openapi"], "3.1.0");
  for (const Route& route : routes()) {
    std::string method(route.method);
    for (char& c : method) c = static_cast<char>(std::tolower(c));
    EXPECT_TRUE(description["paths"][std::string(route.path)].contains(method)) << route.path;
  }
  const std::string text = description.dump();
  const std::string mark = "\"#/components/schemas/";
  for (std::size_t at = 0; (at = text.find(mark, at)) != std::string::npos;) {
    at += mark.size();
    const std::string name = text.substr(at, text.find('"', at) - at);
    EXPECT_TRUE(description["components"]["schemas"].contains(name)) << name;
  }
}

TEST(Documents, NameEveryRoute) {
  std::ifstream file(source_path("docs/api.md"));
  const std::string manual{std::istreambuf_iterator<char>(file), {}};
  std::set<std::string> paths;
  for (const Route& route : routes()) {
    const std::string path(route.path);
    paths.insert(path);
    const bool named = manual.find("`" + std::string(route.method) + " " + path + "`") != std::string::npos ||
                       (route.method == "GET" && manual.find(", `" + path + "`") != std::string::npos);
    EXPECT_TRUE(named) << route.method << " " << path;
  }
  // And none that is not there.
  for (std::size_t at = 0; (at = manual.find(" /v1/", at)) != std::string::npos;) {
    const std::size_t from = ++at;
    EXPECT_TRUE(paths.contains(manual.substr(from, manual.find('`', from) - from))) << manual.substr(from, 40);
  }
}

TEST(Rates, LetEachClientAskSoMuch) {
  Rates rates;
  const TimePoint now(std::chrono::hours(1));
  int taken = 0;
  for (int i = 0; i < 10'000; ++i) taken += rates.take("ann", now);
  EXPECT_EQ(taken, Rates::at_once);
  EXPECT_TRUE(rates.take("bob", now));
  taken = 0;
  for (int i = 0; i < 10'000; ++i) taken += rates.take("ann", now + std::chrono::milliseconds(500));
  EXPECT_EQ(taken, Rates::each_second / 2);
}

TEST(Routes, AreFoundByMethodAndPath) {
  const Match one = match("GET", {"v1", "guests", "web-1"});
  ASSERT_TRUE(one.route);
  EXPECT_EQ(one.route->path, "/v1/guests/{guest}");
  EXPECT_EQ(one.names.at("guest"), "web-1");
  EXPECT_EQ(match("HEAD", {"v1", "guests"}).route->path, "/v1/guests");
  EXPECT_FALSE(match("GET", {"v1", "guests", "web-1", "x"}).route);
  EXPECT_FALSE(match("GET", {"v1"}).route);
  EXPECT_FALSE(match("GET", {}).route);
  EXPECT_EQ(match("PUT", {"v1", "migrations"}).allowed, "GET, POST");
}

TEST(Routes, AreForRoles) {
  using security::Role;
  const auto caller = [](std::optional<Role> role) { return Caller{.name = "ann", .from = "", .role = role}; };
  EXPECT_TRUE(may(caller({}), Role::admin));
  EXPECT_TRUE(may(caller(Role::viewer), Role::viewer));
  EXPECT_FALSE(may(caller(Role::viewer), Role::mover));
  EXPECT_TRUE(may(caller(Role::mover), Role::mover));
  EXPECT_FALSE(may(caller(Role::mover), Role::admin));
  EXPECT_TRUE(may(caller(Role::admin), Role::admin));
  EXPECT_TRUE(may(caller(Role::host), Role::mover));
  EXPECT_TRUE(may(caller(Role::unsaid), Role::mover));
  EXPECT_FALSE(may(caller(Role::transfer), Role::viewer));
}

}  // namespace
}  // namespace dwcp::api
