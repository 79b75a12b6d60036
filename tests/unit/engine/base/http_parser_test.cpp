#include "engine/base/http_parser.hpp"

#include <gmock/gmock.h>

#include "engine/base/error.hpp"

namespace dwcp {
namespace {

constexpr std::string_view chunked_head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

TEST(HttpParser, ReadsLinesOfAResponseThatIsLongerThanItsLimit) {
  HttpParser parser(12);
  std::vector<std::string> lines;
  for (const char c : std::string(chunked_head) + "6\r\none\ntw\r\n6\r\no\nthre\r\n2\r\ne\n\r\n") {
    EXPECT_FALSE(parser.feed({&c, 1}));
    while (auto line = parser.take_line()) lines.push_back(*line);
  }
  EXPECT_THAT(lines, testing::ElementsAre("one", "two", "three"));
  EXPECT_TRUE(parser.feed("0\r\n\r\n"));
}

TEST(HttpParser, ReadsACompleteResponse) {
  HttpParser parser(2);
  EXPECT_EQ(parser.status(), 0U);
  EXPECT_FALSE(parser.feed("HTTP/1.1 503 Service Unavailable\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{"));
  EXPECT_EQ(parser.status(), 503U);
  EXPECT_TRUE(parser.feed("}"));
  EXPECT_FALSE(parser.keeps_alive());
  EXPECT_THAT(parser.headers(), testing::Contains(testing::Pair("Connection", "close")));
  EXPECT_EQ(parser.take_body(), "{}");
}

TEST(HttpParser, ReadsAnEmptyChunkedBodyByteByByte) {
  for (const std::string body : {"0\r\n\r\n", "00\r\n\r\n", "0\r\nA: b\r\n\r\n"}) {
    HttpParser parser(100);
    for (const char byte : std::string(chunked_head) + body) {
      EXPECT_FALSE(parser.feed(""));
      parser.feed({&byte, 1});
    }
    EXPECT_TRUE(parser.is_complete());
  }
}

TEST(HttpParser, RefusesOtherProtocols) { EXPECT_THROW(HttpParser(100).feed("SSH-2.0-OpenSSH_9.2\r\n\r\n"), Error); }

TEST(HttpParser, RefusesAnAnnouncedLengthBeforeItAllocates) {
  for (const char* body : {"", "x"})
    EXPECT_THROW(HttpParser(100).feed(std::string("HTTP/1.1 200 OK\r\nContent-Length: 900000000000000\r\n\r\n") + body),
                 Error);
}

TEST(HttpParser, RefusesChunksThatNobodyTakes) {
  HttpParser parser(10);
  parser.feed(chunked_head);
  parser.feed("6\r\nabcdef\r\n");
  EXPECT_THROW(parser.feed("6\r\nabcdef\r\n"), Error);
}

}  // namespace
}  // namespace dwcp
