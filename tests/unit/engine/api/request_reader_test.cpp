// Requests out of bytes: whole, in pieces, one behind another, too long, and none at all.
#include "engine/api/request_reader.hpp"
#include "engine/base/percent.hpp"

#include <gmock/gmock.h>

#include "engine/api/target.hpp"

namespace dwcp::api {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

const std::string sample_request =
    "POST /v1/migrations?here HTTP/1.1\r\nHost: dwcp\r\nContent-Type: application/json\r\nContent-Length: 17\r\n\r\n"
    "{\"guest\":\"web-1\"}";

unsigned refusal_of(const std::string& bytes) {
  RequestReader reader;
  reader.feed(bytes);
  try {
    reader.next();
  } catch (const BadRequest& bad) {
    EXPECT_FALSE(bad.detail.empty());
    return bad.status;
  }
  return 0;
}

TEST(RequestReader, ReadsARequestInPiecesOfAnySize) {
  for (std::size_t piece = 1; piece <= sample_request.size(); ++piece) {
    RequestReader reader;
    std::optional<Request> request;
    for (std::size_t at = 0; at < sample_request.size(); at += piece) {
      ASSERT_FALSE(request);
      reader.feed(std::string_view(sample_request).substr(at, piece));
      request = reader.next();
    }
    ASSERT_TRUE(request) << piece;
    EXPECT_EQ(request->method, "POST");
    EXPECT_THAT(request->path, ElementsAre("v1", "migrations"));
    EXPECT_TRUE(request->query.contains("here"));
    EXPECT_EQ(request->body, "{\"guest\":\"web-1\"}");
    EXPECT_EQ(find(request->headers, "content-type"), "application/json");
    EXPECT_TRUE(request->keep_alive);
    EXPECT_FALSE(reader.has_begun());
  }
}

TEST(RequestReader, ReadsRequestsThatCameTogether) {
  RequestReader reader;
  reader.feed(sample_request + "\r\n" + sample_request + "GET /livez HTTP/1.0\r\n\r\n");
  EXPECT_EQ(reader.next()->method, "POST");
  EXPECT_EQ(reader.next()->method, "POST");
  const auto last = reader.next();
  EXPECT_THAT(last->path, ElementsAre("livez"));
  EXPECT_FALSE(last->keep_alive);
  EXPECT_FALSE(reader.next());
}

TEST(RequestReader, PutsChunksTogether) {
  RequestReader reader;
  reader.feed("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n2\r\nde\r\n0\r\n\r\n");
  EXPECT_EQ(reader.next()->body, "abcde");
}

TEST(RequestReader, ReadsAnEmptyChunkedBodyByteByByte) {
  for (const std::string body : {"0\r\n\r\n", "00\r\n\r\n", "0\r\nA: b\r\n\r\n"}) {
    RequestReader reader;
    for (const char byte : "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n" + body) {
      EXPECT_FALSE(reader.next());
      EXPECT_FALSE(reader.next());
      reader.feed({&byte, 1});
    }
    EXPECT_EQ(reader.next().value().body, "");
  }
}

TEST(RequestReader, RefusesEndlessChunkExtensionsAndTrailers) {
  const std::string head = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";
  for (const char* start : {"1;", "0\r\nA: "})
    EXPECT_EQ(refusal_of(head + start + std::string(RequestReader::head_max + RequestReader::body_max, 'a')), 431u);
  EXPECT_EQ(refusal_of(head + "0\r\nA: " + std::string(RequestReader::body_max, 'a') + "\r\n\r\n"), 431u);
}

TEST(RequestReader, AcceptsChunkExtensionsAndTrailersWithinThePublishedLimits) {
  const std::string filler(60'000, 'a');
  for (const std::string& body : {"1;" + filler + "\r\nx\r\n0\r\n\r\n", "1\r\nx\r\n0\r\nA: " + filler + "\r\n\r\n"}) {
    RequestReader reader;
    reader.feed("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n");
    for (std::size_t at = 0; at < body.size(); at += 1000) {
      EXPECT_FALSE(reader.next());
      reader.feed(std::string_view(body).substr(at, 1000));
    }
    EXPECT_EQ(reader.next().value().body, "x");
  }
}

TEST(RequestReader, SaysOnceThatABodyMayCome) {
  RequestReader reader;
  reader.feed("POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n");
  EXPECT_FALSE(reader.next());
  EXPECT_TRUE(reader.wants_continue());
  EXPECT_FALSE(reader.wants_continue());
  reader.feed("ab");
  EXPECT_EQ(reader.next()->body, "ab");
}

TEST(RequestReader, RefusesWhatIsTooLongOrNoRequest) {
  EXPECT_EQ(refusal_of("GET /" + std::string(RequestReader::head_max, 'a')), 431u);
  EXPECT_EQ(refusal_of("POST / HTTP/1.1\r\nContent-Length: 65537\r\n\r\n"), 413u);
  EXPECT_EQ(refusal_of("GET / HTTP/2.0\r\n\r\n"), 505u);
  EXPECT_EQ(refusal_of("GET cluster HTTP/1.1\r\n\r\n"), 400u);
  EXPECT_EQ(refusal_of("GET /%zz HTTP/1.1\r\n\r\n"), 400u);
  EXPECT_EQ(refusal_of("\x16\x03\x01\x02"), 400u);
  EXPECT_EQ(refusal_of("POST / HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab"), 400u);
}

TEST(Target, IsDecodedPieceByPiece) {
  const Target target = parse_target("/v1/guests/a%2Fb%20c?here&x=1%262").value();
  EXPECT_THAT(target.path, ElementsAre("v1", "guests", "a/b c"));
  EXPECT_EQ(target.query, (std::map<std::string, std::string>{{"here", ""}, {"x", "1&2"}}));
  EXPECT_THAT(parse_target("/v1/").value().path, ElementsAre("v1", ""));
  EXPECT_TRUE(parse_target("/").value().path.empty());
  for (const char* wrong : {"", "v1", "/%", "/%4", "/%4g", "/?%4"}) EXPECT_FALSE(parse_target(wrong)) << wrong;
}

TEST(Target, ASegmentThatWasEncodedIsReadAsItWas) {
  std::string all;
  for (int byte = 0; byte < 256; ++byte) all += static_cast<char>(byte);
  EXPECT_THAT(parse_target("/" + percent_encoded(all)).value().path, ElementsAre(all));
}

}  // namespace
}  // namespace dwcp::api
