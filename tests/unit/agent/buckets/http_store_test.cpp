// The store against a scripted transport, without sockets.
#include "agent/buckets/http_store.hpp"

#include <gmock/gmock.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <deque>

#include "tests/unit/agent/buckets/fake_environment.hpp"

namespace dwcp::agent::buckets {
namespace {

using archive::PutMode;
using testing::ElementsAre;

HttpResponse reply(long status, const std::string& body = "") {
  const ByteSpan bytes = as_bytes(body);
  return {status, ByteVector(bytes.begin(), bytes.end())};
}

HttpResponse rejected(long status, const std::string& code, const std::string& message = "") {
  return reply(status, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>");
}

// The last response repeats.
class ScriptedTransport final : public Transport {
 public:
  Task<HttpResponse> send(std::function<HttpRequest()> make) override {
    const HttpRequest request = make();
    urls.push_back(request.url);
    users.push_back(request.user);
    HttpResponse response = responses.front();
    if (responses.size() > 1) responses.pop_front();
    after_request();
    co_return response;
  }

  std::deque<HttpResponse> responses;
  std::vector<std::string> urls, users;
  std::function<void()> after_request = [] {};
};

class BucketStore : public testing::Test {
 protected:
  BucketStore() { set_user("first"); }

  void set_user(const std::string& user) {
    environment->files["/f"] = "AWS_SECRET_ACCESS_KEY=s\nAWS_ACCESS_KEY_ID=" + user;
  }
  Requests requests(const std::string& endpoint = "https://store.test") const {
    return {configured("s3://box/dwcp", "/f", endpoint), environment, server};
  }
  template <class T>
  static T run(Task<T> task) {
    asio::io_context context;
    std::future<T> result = asio::co_spawn(context, std::move(task), asio::use_future);
    context.run();
    return result.get();
  }
  template <class T>
  static Failure failure_of(Task<T> task) {
    try {
      run(std::move(task));
    } catch (const Error& error) {
      EXPECT_EQ(dynamic_cast<const archive::Unavailable*>(&error) != nullptr, error.code() == Errc::unreachable);
      return {error.code(), error.detail()};
    }
    return {};
  }
  std::string text_of(const std::string& key, archive::ByteRange range = {}) const {
    const std::optional<Slice> object = run(store->get(key, range));
    return object ? std::string(as_text(object->bytes())) : "missing";
  }

  const std::shared_ptr<FakeEnvironment> environment = std::make_shared<FakeEnvironment>();
  const std::shared_ptr<ScriptedTransport> server = std::make_shared<ScriptedTransport>();
  std::shared_ptr<archive::Store> store = make_http_store(requests());
  const HttpResponse empty_listing = reply(200, "<ListBucketResult/>");
};

TEST_F(BucketStore, EachCauseHasItsErrorAndItsAdvice) {
  struct Case {
    HttpResponse response;
    Errc code;
    const char* advice;
  };
  const std::vector<Case> cases{
      {rejected(503, "SlowDown"), Errc::unreachable, "SlowDown"},
      {reply(522), Errc::unreachable, "522"},
      {rejected(200, "InternalError"), Errc::unreachable, "InternalError"},
      {rejected(400, "ExpiredToken"), Errc::unreachable, "renew"},
      {rejected(307, "TemporaryRedirect"), Errc::unreachable, "redirect"},
      {rejected(403, "QuotaExceeded"), Errc::storage_full, "--keep"},
      {reply(507), Errc::storage_full, "--keep"},
      {rejected(409, "BlobImmutableDueToPolicy"), Errc::already_exists, "retention"},
      {rejected(403, "AccessDenied", "Access Denied because object protected by object lock."), Errc::already_exists,
       "retention"},
      {rejected(403, "InvalidObjectState"), Errc::storage_failed, "lifecycle"},
      {rejected(403, "RequestTimeTooSkewed"), Errc::refused, "clock"},
      {rejected(403, "AccessDenied"), Errc::refused, "may write"},
      {rejected(501, "NotImplemented"), Errc::bad_configuration, "upgrade"},
      {rejected(403, "SecondLevelDomainForbidden"), Errc::bad_configuration, "https://box.HOST"},
      {reply(400, "<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu-west-3</Region></Error>"),
       Errc::bad_configuration, "region eu-west-3"},
      {rejected(400, "Novel"), Errc::bad_configuration, "documentation"}};
  for (const Case& one : cases) {
    server->responses = {one.response};
    const Failure failure = failure_of(store->put("dwcp/k", {}, PutMode::overwrite));
    EXPECT_EQ(failure.code, one.code) << failure.detail;
    EXPECT_THAT(failure.detail, testing::HasSubstr(one.advice));
    EXPECT_THAT(failure.detail, testing::Not(testing::HasSubstr("bucket exists")));
  }
}

TEST_F(BucketStore, ACreateFindsAnObjectThatExists) {
  for (const HttpResponse& response :
       {reply(412), rejected(409, "BlobAlreadyExists"), rejected(403, "RetentionPolicyNotMet")}) {
    server->responses = {response};
    EXPECT_FALSE(run(store->put("dwcp/k", {}, PutMode::create)));
  }
}

TEST_F(BucketStore, OnlyTheProvidersCodeMeansThatAnObjectIsMissing) {
  server->responses = {rejected(404, "NoSuchKey")};
  EXPECT_EQ(text_of("dwcp/k"), "missing");
  for (const HttpResponse& response : {reply(404, "<html/>"), rejected(404, "NoSuchBucket")}) {
    server->responses = {response};
    EXPECT_EQ(failure_of(store->get("dwcp/k", {})).code, Errc::bad_configuration);
  }
}

TEST_F(BucketStore, OneRejectionDoesNotEndADownload) {
  for (const HttpResponse& response : {reply(404), reply(400), reply(301), rejected(403, "AccessDenied")}) {
    server->responses = {response, reply(200, "abcdef")};
    EXPECT_EQ(text_of("dwcp/k", {2, 3}), "cde");
  }
}

TEST_F(BucketStore, RotatedCredentialsAreUsedAtOnce) {
  server->responses = {rejected(403, "InvalidAccessKeyId"), reply(200)};
  server->after_request = [this] { set_user("second"); };
  EXPECT_TRUE(run(store->put("dwcp/k", {}, PutMode::create)));
  EXPECT_THAT(server->users, ElementsAre("first", "second"));

  environment->files["/f"].clear();  // while it is rewritten
  EXPECT_EQ(failure_of(store->get("dwcp/k", {})).code, Errc::unreachable);
  store = make_http_store(requests());
  EXPECT_EQ(failure_of(store->get("dwcp/k", {})).code, Errc::bad_configuration);
}

TEST_F(BucketStore, ARedirectIsNamedWithoutItsQueryAndNotFollowed) {
  HttpResponse redirect = reply(308);
  redirect.location = "https://elsewhere.test/k?sig=hidden";
  server->responses = {redirect};
  EXPECT_THAT(failure_of(store->get("dwcp/k", {})).detail,
              testing::AllOf(testing::HasSubstr("elsewhere.test"), testing::Not(testing::HasSubstr("hidden"))));
  EXPECT_THAT(server->urls, testing::Each("https://store.test/box/dwcp/k"));
}

TEST_F(BucketStore, AVirtualHostIsDetectedOnceAndBeforeAnyWrite) {
  store = make_http_store(requests("https://box.store.test"));
  server->responses = {reply(503), rejected(404, "NoSuchKey"), empty_listing, reply(200)};
  EXPECT_EQ(failure_of(store->remove("dwcp/k")).code, Errc::unreachable);
  run(store->remove("dwcp/k"));
  run(store->remove("dwcp/l"));
  const std::string query = "?delimiter=%2F&list-type=2&prefix=dwcp%2F", host = "https://box.store.test/";
  EXPECT_THAT(server->urls, ElementsAre(host + "box/" + query, host + "box/" + query, host + query, host + "dwcp/k",
                                        host + "dwcp/l"));
}

TEST_F(BucketStore, APathStyleServerMayBeNamedLikeItsBucket) {
  store = make_http_store(requests("https://box.store.test"));
  server->responses = {empty_listing, reply(204)};
  run(store->remove("dwcp/k"));
  EXPECT_EQ(server->urls.back(), "https://box.store.test/box/dwcp/k");
}

TEST_F(BucketStore, AListingOfOneLevelHasDirectories) {
  for (const char* xml :
       {"<ListBucketResult><Contents><Key>dwcp/b</Key></Contents><CommonPrefixes><Prefix>dwcp/a/</Prefix>"
        "</CommonPrefixes></ListBucketResult>",
        "<EnumerationResults><Blobs><BlobPrefix><Name>dwcp/a/</Name></BlobPrefix><Blob><Name>dwcp/b</Name>"
        "</Blob></Blobs></EnumerationResults>"}) {
    server->responses = {reply(200, xml)};
    EXPECT_THAT(run(store->list_level("dwcp/", "")).keys, ElementsAre("dwcp/a/", "dwcp/b"));
  }
  server->responses = {reply(200, "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>")};
  EXPECT_EQ(failure_of(store->list("dwcp/", "")).code, Errc::unreachable);
}

TEST_F(BucketStore, ThePastIgnoresLaterVersionsAndDeleteMarkers) {
  const auto entry = [](const std::string& kind, const std::string& key, const std::string& second) {
    return "<" + kind + "><Key>dwcp/" + key + "</Key><VersionId>v" + second +
           "</VersionId><LastModified>1970-01-01T00:00:" + second + ".000Z</LastModified></" + kind + ">";
  };
  store = make_past_store(requests(), std::chrono::sys_seconds(std::chrono::seconds(30)));
  server->responses = {
      reply(200,
            "<ListVersionsResult><IsTruncated>true</IsTruncated><NextKeyMarker>dwcp/a</NextKeyMarker>"
            "<NextVersionIdMarker>v40</NextVersionIdMarker>" +
                entry("DeleteMarker", "a", "50") + entry("Version", "a", "40") + "</ListVersionsResult>"),
      reply(200, "<ListVersionsResult>" + entry("Version", "a", "30") + entry("Version", "a", "10") +
                     entry("DeleteMarker", "b", "20") + entry("Version", "b", "10") + entry("Version", "c", "31") +
                     "</ListVersionsResult>"),
      reply(200, "old")};
  EXPECT_THAT(run(store->list("dwcp/", "")).keys, ElementsAre("dwcp/a"));
  EXPECT_THAT(server->urls.back(), testing::HasSubstr("key-marker=dwcp%2Fa&prefix=dwcp%2F&version-id-marker=v40"));
  EXPECT_EQ(text_of("dwcp/a"), "old");
  EXPECT_EQ(server->urls.back(), "https://store.test/box/dwcp/a?versionId=v30");
  EXPECT_EQ(text_of("dwcp/b"), "missing");
  EXPECT_THROW(run(store->remove("dwcp/a")), Error);
}

}  // namespace
}  // namespace dwcp::agent::buckets
