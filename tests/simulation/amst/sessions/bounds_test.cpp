// What parsers take of a peer: each bound from both sides, and the words for what is beyond it (docs/wire.md).
#include "engine/amst/wire_error.hpp"
#include "engine/base/checksum.hpp"
#include "tests/simulation/amst/sessions/played_peer.hpp"

namespace dwcp::amst::test {
namespace {

template <class T>
std::string verdict(const Result<T>& result) {
  return result.has_error() ? result.error().message() : "taken";
}

// A handshake as a wrong but careful peer would send it: changed, and with a right checksum again.
ByteVector resized(ByteVector whole, int more) {
  whole.resize(static_cast<std::size_t>(static_cast<int>(whole.size()) - 4 + more));
  return FieldWriter().put_bytes(whole).put(crc32c(whole)).take();
}
ByteVector with_byte(ByteVector whole, std::size_t at, std::uint8_t value) {
  whole[at] = std::byte{value};
  return resized(std::move(whole), 0);
}

wire::Terms some_terms() { return {5, Bytes(100), Bytes(300), 2s, 3s, Identity(NodeId("node"), "cluster")}; }
wire::Hello some_hello() { return {{}, Role::data, 63, 1, {}, {}, some_terms()}; }
wire::Welcome some_welcome() { return {1, {}, {}, some_terms()}; }

TEST(Bounds, OfTerms) {
  const std::string chunks = " B; expected 1 B to 64 MiB", beat = "a heartbeat outside 1 ms to 24 h",
                    patience = "a resume timeout outside 0 to 24 h",
                    names = "cluster and node names must have 1 to 255 bytes";
  using Terms = wire::Terms;
  const struct {
    void (*set)(Terms&, int beyond);
    std::string why;
  } cases[] = {
      {[](Terms& t, int n) { t.chunk_max = Bytes(n ? 0 : 1); }, "a chunk_max of 0" + chunks},
      {[](Terms& t, int n) { t.chunk_max = MiB(64) + Bytes(n ? 1 : 0), t.receive_window = GiB(1); },
       "a chunk_max of 67108865" + chunks},
      {[](Terms& t, int n) { t.receive_window = Bytes(n ? 199 : 200); },
       "a receive window of 199 B; expected at least two chunks"},
      {[](Terms& t, int n) { t.heartbeat = 1ms - Duration(n); }, beat},
      {[](Terms& t, int n) { t.heartbeat = 24h + Duration(n); }, beat},
      {[](Terms& t, int n) { t.resume_timeout = Duration(-n); }, patience},
      {[](Terms& t, int n) { t.resume_timeout = 24h + Duration(n); }, patience},
      {[](Terms& t, int n) { t.identity.cluster.assign(n ? 0 : 1, 'c'); }, names},
      {[](Terms& t, int n) { t.identity.cluster.assign(n ? 256 : 255, 'c'); }, names},
      {[](Terms& t, int n) { t.identity.node.text.assign(n ? 0 : 1, 'n'); }, names},
      {[](Terms& t, int n) { t.identity.node.text.assign(n ? 256 : 255, 'n'); }, names},
  };
  for (const auto& c : cases)
    for (const int beyond : {0, 1}) {
      wire::Hello hello = some_hello();
      wire::Welcome welcome = some_welcome();
      c.set(hello.terms, beyond);
      welcome.terms = hello.terms;
      const std::string expected = beyond ? "bad value: " + c.why : "taken";
      EXPECT_EQ(wire::check(hello.terms).detail, beyond ? c.why : "");
      EXPECT_EQ(verdict(wire::parse_hello(wire::write(hello))), expected) << c.why;
      EXPECT_EQ(verdict(wire::parse_reply(wire::write(welcome))), expected) << c.why;
    }
}

TEST(Bounds, OfVersions) {
  EXPECT_EQ(wire::common_version({1, 5}, {2, 3}).value(), 3);
  EXPECT_EQ(wire::common_version({3, 5}, {1, 3}).value(), 3);
  EXPECT_EQ(verdict(wire::common_version({4, 5}, {1, 3})),
            "no common protocol version: this node speaks protocol versions 4 to 5, its peer 1 to 3; upgrade the older "
            "one");
  EXPECT_TRUE(wire::common_version({1, 5}, {3, 2}).has_error());
  for (const std::uint16_t version : {std::uint16_t{0}, std::uint16_t{2}}) {
    wire::Welcome welcome = some_welcome();
    welcome.version = version;
    EXPECT_EQ(verdict(wire::parse_reply(wire::write(welcome))),
              "protocol error: a welcome to version " + std::to_string(version) + ", which was not offered");
  }
}

TEST(Bounds, OfTheLengthOfAHandshake) {
  const auto of_length = [](std::uint32_t length) {
    wire::PrefixBytes prefix{};
    std::ranges::copy(as_bytes("DWCPAMRE"), prefix.begin());
    store_le(&prefix[12], length);
    return verdict(wire::parse_reply_prefix(prefix));
  };
  EXPECT_EQ(of_length(3), "protocol error: a handshake of 3 bytes; the maximum is 4096");
  EXPECT_EQ(of_length(4), "taken");
  EXPECT_EQ(of_length(4096), "taken");
  EXPECT_EQ(of_length(4097), "protocol error: a handshake of 4097 bytes; the maximum is 4096");
  EXPECT_EQ(verdict(wire::parse_reply(ByteVector(19))), "protocol error: a truncated handshake");
  EXPECT_EQ(verdict(wire::parse_reply(ByteVector(20))), "checksum mismatch: of a handshake");
  const Failure reason(Errc::refused, "no");
  for (const int more : {-1, 1}) {
    EXPECT_EQ(verdict(wire::parse_hello(resized(wire::write(some_hello()), more))),
              "protocol error: a hello of wrong length");
    EXPECT_EQ(verdict(wire::parse_reply(resized(wire::write(some_welcome()), more))),
              "protocol error: a welcome of wrong length");
    EXPECT_EQ(verdict(wire::parse_reply(resized(wire::write_refusal(reason), more))),
              "protocol error: a refusal of wrong length");
    EXPECT_EQ(verdict(wire::parse_queue_pair(resized(wire::write_no_queue_pair(reason), more))),
              "protocol error: a missing queue pair of wrong length");
  }
}

TEST(Bounds, OfRolesAndIndexes) {
  const ByteVector good = wire::write(some_hello());
  const std::string unknown = "protocol error: a hello with a role or flags that are unknown to this version";
  EXPECT_EQ(verdict(wire::parse_hello(with_byte(good, 16, 2))), "taken");
  EXPECT_EQ(verdict(wire::parse_hello(with_byte(good, 16, 3))), unknown);
  EXPECT_EQ(verdict(wire::parse_hello(with_byte(good, 17, 1))), unknown);
  EXPECT_EQ(verdict(wire::parse_hello(with_byte(good, 18, 64))), "protocol error: stream index 64; expected 0 to 63");
  EXPECT_THAT(verdict(wire::parse_hello(with_byte(good, 16, 0))), StartsWith("protocol error: stream index 63"));
}

TEST(Bounds, OfQueuePairs) {
  const auto offer = [](std::uint32_t slots, std::uint32_t size, std::size_t address = 1) {
    return verdict(wire::parse_queue_pair(wire::write(wire::QueuePairOffer{slots, size, ByteVector(address)})));
  };
  EXPECT_EQ(offer(4, 4096), "taken");
  EXPECT_EQ(offer(1024, 1 << 20, 128), "taken");
  EXPECT_EQ(offer(1025, 4096),
            "protocol error: a queue pair with 1025 slots of 4096 bytes; expected 4 to 1,024 slots of 4 KiB to 1 MiB");
  EXPECT_NE(offer(4, 4095), "taken");
  EXPECT_NE(offer(4, (1 << 20) + 1), "taken");
}

TEST(Bounds, OfFrameHeaders) {
  const auto of = [](FrameType type, std::uint64_t sequence, std::uint32_t length) {
    const wire::FrameRules rules{type == FrameType::chunk, 100, 7};
    return verdict(wire::parse_header(wire::write_header({type, {}, length, sequence, 7}), rules));
  };
  EXPECT_EQ(of(FrameType::chunk, sequence_max, 100), "taken");
  EXPECT_EQ(of(FrameType::chunk, 1, 101), "frame too large: 101 bytes; the maximum is 100");
  EXPECT_EQ(of(FrameType::chunk, 1, 0), "protocol error: an empty chunk");
  EXPECT_EQ(of(FrameType::chunk, 0, 1), "protocol error: sequence 0 in a frame of type 1");
  EXPECT_EQ(of(FrameType::message, sequence_max + 1, 1),
            "protocol error: sequence 9223372036854775808 in a frame of type 2");
  EXPECT_EQ(of(FrameType::heartbeat, 1, 8), "protocol error: sequence 1 in a frame of type 6");
  EXPECT_EQ(of(FrameType{0}, 0, 0), "protocol error: frame type 0 is unknown to this version");
  EXPECT_EQ(of(FrameType{11}, 0, 0), "protocol error: frame type 11 is unknown to this version");
  for (const std::size_t at : {1u, 2u}) {
    wire::HeaderBytes bytes = wire::write_header({FrameType::heartbeat, {}, 8, 0, 7});
    bytes[at] = std::byte{1};
    store_le(&bytes[20], wire::header_checksum(bytes));
    EXPECT_EQ(verdict(wire::parse_header(bytes, {false, 100, 7})),
              "protocol error: a control frame with chunk flags or a channel");
  }
}

TEST(Bounds, OfBodies) {
  const auto ranges = [](std::size_t received, std::size_t released) {
    return wire::write(wire::Acknowledge{0, 0, std::vector(received, Range{1, 1}), std::vector(released, Range{1, 1})});
  };
  const auto streams = [](std::size_t count) {
    return wire::write(wire::Synchronised{std::vector<std::uint32_t>(count, 1)});
  };
  const auto longer = [](const ByteVector& body) { return FieldWriter().put_bytes(body).put(std::uint8_t{0}).take(); };
  const std::string acknowledgement = "protocol error: an acknowledgement of wrong length",
                    list = "protocol error: a list of streams of wrong length";
  EXPECT_EQ(verdict(wire::parse_acknowledge(ranges(2000, 48))), "taken");
  EXPECT_EQ(verdict(wire::parse_acknowledge(ranges(2000, 49))), acknowledgement);
  EXPECT_EQ(verdict(wire::parse_acknowledge(longer(ranges(1, 1)))), acknowledgement);
  EXPECT_EQ(verdict(wire::parse_acknowledge(wire::write(wire::Acknowledge{0, 0, {}, {{1, sequence_max + 1}}}))),
            "protocol error: an acknowledged range that is empty or out of bounds");
  EXPECT_EQ(verdict(wire::parse_synchronised(streams(128))), "taken");
  EXPECT_EQ(verdict(wire::parse_synchronised(streams(129))), list);
  EXPECT_EQ(verdict(wire::parse_synchronised(longer(streams(1)))), list);
  EXPECT_EQ(verdict(wire::parse_abort(longer(wire::write(Failure(Errc::cancelled, "no"))))),
            "protocol error: a reason of wrong length");
}

TEST(Bounds, OfWordsAndCodes) {
  EXPECT_EQ(wire::printable("a\x1f \x7f~\xc3\xa4"), "a? ?~\xc3\xa4");
  const Failure wordy(Errc::cancelled, std::string(5000, 'w'));
  EXPECT_EQ(wire::printable(wordy.detail).size(), 1000u);
  EXPECT_EQ(wire::write(wordy).size(), 4u + 2 + 1000);
  EXPECT_EQ(verdict(wire::parse_reply(wire::write_refusal(wordy))),
            "cancelled: the peer says: " + std::string(1000, 'w'));
  EXPECT_EQ(wire::code_number({asio::error::eof, ""}), 503u) << "internal";
  EXPECT_EQ(wire::known_code(999), Errc::refused);
  wire::Hello hello = some_hello();
  hello.terms.identity = Identity(NodeId("no\nde"), "clu\x1bster");
  const Identity shown = wire::parse_hello(wire::write(hello)).value().terms.identity;
  EXPECT_EQ(shown.node.text + " " + shown.cluster, "no?de clu?ster");
}

// Both sides of a test are of one build, and would agree on any order of the fields.
TEST(Layout, OfHandshakesAndBodiesIsAsDocumented) {
  using std::uint16_t, std::uint32_t, std::uint64_t;
  const auto whole = [](std::string_view magic, uint16_t a, uint16_t b, const ByteVector& body) {
    FieldWriter out;
    out.put_bytes(as_bytes(magic)).put(a).put(b).put(static_cast<uint32_t>(body.size() + 4)).put_bytes(body);
    return resized(out.put(uint32_t{0}).take(), 0);
  };
  FieldWriter fields;
  for (const uint64_t number : {5u, 100u, 300u, 2'000'000'000u, 3'000'000'000u}) fields.put(number);
  const ByteVector terms = fields.put_text("cluster").put_text("node").take();
  const SessionId id{std::byte{0x01}, std::byte{0x2f}, std::byte{0xa0}, std::byte{0x04}, std::byte{0x05}};
  const Token secret{std::byte{9}};
  const ByteVector rest = FieldWriter().put_bytes(id).put_bytes(secret).put_bytes(terms).take();
  const ByteVector hello = wire::write(wire::Hello{{1, 4}, Role::data, 6, 8, id, secret, some_terms()});
  EXPECT_EQ(hello, whole("DWCPAMST", 1, 4,
                         FieldWriter().put(uint16_t{1}).put(uint16_t{6}).put(uint32_t{8}).put_bytes(rest).take()));
  EXPECT_EQ(wire::write(wire::parse_hello(hello).value()), hello);
  EXPECT_EQ(wire::write(wire::Welcome{1, id, secret, some_terms()}), whole("DWCPAMRE", 1, 0, rest));
  EXPECT_EQ(wire::write_refusal({Errc::refused, "no"}),
            whole("DWCPAMRE", 0, 202, FieldWriter().put(uint16_t{1}).put(uint16_t{1}).put_text("no").take()));
  EXPECT_EQ(wire::write(wire::QueuePairOffer{4, 4096, rest}),
            whole("DWCPAMQP", 0, 0, FieldWriter().put(uint32_t{4}).put(uint32_t{4096}).put_bytes(rest).take()));
  FieldWriter acknowledgement;
  acknowledgement.put(uint64_t{7}).put(uint64_t{6}).put(uint32_t{2}).put(uint32_t{1});
  for (const uint64_t number : {1u, 3u, 5u, 8u, 1u, 2u}) acknowledgement.put(number);
  EXPECT_EQ(wire::write(wire::Acknowledge{7, 6, {{1, 3}, {5, 8}}, {{1, 2}}}), acknowledgement.take());
  EXPECT_EQ(tag_of(id), 0x04a02f01u);
  EXPECT_EQ(text_of(id), "012fa00405" + std::string(22, '0'));
}

}  // namespace
}  // namespace dwcp::amst::test
