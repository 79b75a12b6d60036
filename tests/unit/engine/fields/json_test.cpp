#include "engine/fields/json.hpp"

#include <gmock/gmock.h>

#include "engine/base/random.hpp"

namespace dwcp::fields {

enum class Colour : std::uint8_t { red, green, other };
template <>
inline constexpr std::string_view words_of<Colour> = "red|green|other";

namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;

struct Part {
  std::string name = {};
  void describe(Table& field) {
    field.request("Part", "");
    field("name", name).required().length(1, 4);
  }
};

template <bool is_request>
struct Sample {
  std::string text = {};
  unsigned count = 0;
  bool flag = false;
  Colour colour = Colour::red;
  std::optional<Duration> delay = {};
  Bytes size{0};
  std::vector<std::string> names = {};
  std::vector<Part> parts = {};

  void describe(Table& field) {
    is_request ? field.request("Sample", "") : field.response("Sample", "");
    field("text", text);
    field("count", count).range(0, 9);
    field("flag", flag);
    field("colour", colour);
    field("delay_s", delay).range(0, 60);
    field("size_bytes", size);
    field("names", names).items(0, 2);
    field("parts", parts);
  }
};
using Request = Sample<true>;
using Response = Sample<false>;

template <class Read>
Failure failure_of(Read read) {
  try {
    read();
  } catch (const Error& error) {
    return {error.code(), error.detail()};
  }
  return {};
}

TEST(Fields, ARequestOmitsWhatIsEmptyAndAResponseHasEverything) {
  EXPECT_EQ(encode(Request()), R"({"colour":"red"})");
  EXPECT_EQ(encode(Request{.delay = 0s}), R"({"colour":"red","delay_s":0.0})");
  EXPECT_EQ(encode(Response()),
            R"({"text":"","count":0,"flag":false,"colour":"red","delay_s":null,"size_bytes":0,"names":[],"parts":[]})");
}

TEST(Fields, ValuesSurviveARoundTrip) {
  const Request sent{"a\"\n€", 9, true, Colour::green, 1500ms, Bytes(~std::uint64_t{0}), {"x", ""}, {{"p"}}};
  const auto read = decode_request<Request>(encode(sent));
  EXPECT_EQ(read.text, sent.text);
  EXPECT_EQ(read.delay, sent.delay);
  EXPECT_EQ(read.size, sent.size);
  EXPECT_EQ(encode(read), encode(sent));
}

TEST(Fields, BytesThatAreNotUtf8AreReplaced) {
  EXPECT_EQ(decode_request<Request>(encode(Request{.text = "a\xff"})).text, "a\xef\xbf\xbd");
}

TEST(Fields, AnInvalidRequestNamesTheFieldItsValueAndWhatIsExpected) {
  const std::array<std::array<const char*, 4>, 8> cases{{
      {R"({"count":10})", "'count'", "10", "0 to 9"},
      {R"({"count":1.5})", "'count'", "1.5", "integer"},
      {R"({"flag":"yes"})", "'flag'", "yes", "true or false"},
      {R"({"colour":"blue"})", "'colour'", "blue", "red, green or other"},
      {R"({"delay_s":-1})", "'delay_s'", "-1", "0 to 60"},
      {R"({"names":["a","b","c"]})", "'names'", "\"c\"", "up to 2"},
      {R"({"parts":[{}]})", "'name'", "missing", "1 to 4"},
      {R"({"cuont":1})", "unknown", "cuont", "count"},
  }};
  for (const auto& one : cases) {
    const Failure failure = failure_of([&] { decode_request<Request>(one[0]); });
    EXPECT_EQ(failure.code, Errc::bad_value) << one[0];
    EXPECT_THAT(failure.detail, AllOf(HasSubstr(one[1]), HasSubstr(one[2]), HasSubstr(one[3])));
  }
}

TEST(Fields, AResponseOfAnotherVersionIsRead) {
  const auto read = decode_response<Response>(R"({"new":1,"count":99,"colour":"blue","size_bytes":-3})");
  EXPECT_EQ(read.count, 9u);
  EXPECT_EQ(read.colour, Colour::other);
  EXPECT_EQ(read.size, Bytes(0));
  EXPECT_EQ(failure_of([] { decode_response<Response>(R"({"text":1})"); }).code, Errc::protocol_error);
}

TEST(Fields, ALooseReadingTakesAWrongTypeAsMissing) {
  const auto read = decode_loosely<Response>(R"({"text":1,"count":2.5,"delay_s":"x","names":[1,"a"],"parts":[{}]})");
  EXPECT_EQ(read.text, "");
  EXPECT_EQ(read.count, 2u);
  EXPECT_EQ(read.delay, std::nullopt);
  EXPECT_THAT(read.names, testing::ElementsAre("a"));
  EXPECT_EQ(read.parts.size(), 1u);
  for (const char* none : {"", "[]", "{"}) EXPECT_FALSE(try_decode<Response>(none)) << none;
}

TEST(Fields, DeepNestingIsRefusedBeforeItIsParsed) {
  const std::string deep = R"({"names":)" + std::string(100'000, '[') + std::string(100'000, ']') + "}";
  EXPECT_EQ(failure_of([&] { decode_request<Request>(deep); }).code, Errc::bad_value);
  EXPECT_EQ(failure_of([&] { decode_loosely<Response>(deep); }).code, Errc::protocol_error);
}

TEST(Fields, AQueryHasTheSameFields) {
  EXPECT_EQ(encode_query(Request{.text = "a&b", .flag = true, .names = {"x", "y"}}),
            "text=a%26b&flag=true&colour=red&names=x,y");
  const auto read = decode_query<Request>({{"flag", ""}, {"count", "3"}, {"names", "x,y"}, {"other", "1"}});
  EXPECT_EQ(encode(read), R"({"count":3,"flag":true,"colour":"red","names":["x","y"]})");
  EXPECT_EQ(failure_of([] { decode_query<Request>({{"count", "many"}}); }).code, Errc::bad_value);
}

TEST(Fields, WhatADamagedRequestYieldsIsAValidRequest) {
  const std::string whole = encode(Request{"a", 9, true, Colour::green, 2s, Bytes(7), {"x"}, {{"p"}}});
  Random random(1);
  unsigned accepted = 0;
  for (int i = 0; i < 5000; ++i) {
    std::string text = whole;
    text[random.below(text.size())] = static_cast<char>(random.below(128));
    Request read;
    if (failure_of([&] { read = decode_request<Request>(text); }).code) continue;
    ++accepted;
    EXPECT_EQ(encode(decode_request<Request>(encode(read))), encode(read)) << text;
  }
  EXPECT_GT(accepted, 50u);
}

}  // namespace
}  // namespace dwcp::fields
