// What carries a session's bytes over TCP: in plain text, and under TLS.
#include "engine/amst/chunk_reader.hpp"
#include "engine/amst/handshake.hpp"
#include "engine/amst/rdma_transport.hpp"
#include "engine/amst/tls_transport.hpp"
#include "engine/security/authority.hpp"
#include "tests/simulation/amst/sessions/played_peer.hpp"

namespace dwcp::amst::test {
namespace {

class Carrying : public PlayedPeer {
 protected:
  std::shared_ptr<Line> line() { return std::make_shared<Line>(host_.control(), place("10.0.0.1"), place("10.0.0.2")); }
  Self proven(const std::string& name) {
    const auto issued =
        security::Authority::load(root_).value().issue(security::PeerName("test", NodeId(name)), validity_, entropy_);
    auto loaded = security::Credentials::load({issued.certificate, issued.key, root_.certificate}, sim::first_day);
    return Self(Identity(NodeId(name), "test"), std::make_shared<security::CredentialStore>(std::move(loaded.value())));
  }
  Call<std::shared_ptr<Transport>> start_securing(const std::shared_ptr<Line>& on, security::Side side, Self who) {
    return start(secure(host_, Line::stream_of(on), side, std::make_shared<const Self>(std::move(who))));
  }
  // What each has written gets to the other, until neither writes more.
  void relay(Line& one, Line& other) {
    while (!one.written.empty() || !other.written.empty()) {
      say(other, std::exchange(one.written, {}));
      say(one, std::exchange(other.written, {}));
    }
  }
  void shake_hands() {
    const auto dialing = start_securing(ours_, security::Side::dialing, proven("here"));
    const auto accepting = start_securing(theirs_, security::Side::accepting, proven("there"));
    relay(*ours_, *theirs_);
    writer_ = dialing.take();
    reader_ = accepting.take();
  }
  void write(const ByteVector& bytes) { EXPECT_EQ(start(write_whole(*writer_, bytes)).state(), "done"); }

  const security::Validity validity_{sim::first_day - 24h, sim::first_day + 24h};
  security::Entropy entropy_ = security::seeded_entropy(1, "certificates");
  const security::Issued root_ = security::Authority::create("test", validity_, entropy_);
  const std::shared_ptr<Line> ours_ = line(), theirs_ = line();
  std::shared_ptr<Transport> writer_, reader_;
  ByteCounter counter_{0};
};

TEST_F(Carrying, AListOfBuffersIsWrittenWholeHoweverLittleIsTakenAtOnce) {
  const ByteVector whole = pattern(700);
  std::vector<asio::const_buffer> buffers;  // more than one call takes, with empty ones within and at the end
  for (std::size_t at = 0, i = 0; at < whole.size(); at += buffers.back().size(), ++i)
    buffers.push_back(asio::buffer(asio::buffer(whole) + at, i % 8));
  buffers.resize(buffers.size() + 2);
  for (const std::size_t piece : {1u, 2u, 5u, 13u, 1000u}) {
    const auto taking = line();
    taking->piece = piece;
    const auto transport = over_tcp(Line::stream_of(taking));
    counter_ = 0;
    EXPECT_EQ(start(write_all(*transport, buffers, counter_)).state(), "done");
    EXPECT_EQ(taking->written, whole) << piece;
    EXPECT_EQ(counter_, whole.size());
    EXPECT_EQ(taking->writes.size(), piece < 1000 ? (whole.size() + piece - 1) / piece : 4) << piece;
  }
}

TEST_F(Carrying, WhatIsAskedOfATransportReachesItsConnection) {
  shake_hands();
  const auto plain = line();
  const std::pair<std::shared_ptr<Transport>, std::shared_ptr<Line>> cases[] = {
      {writer_, ours_}, {over_tcp(Line::stream_of(plain)), plain}};
  for (const auto& [transport, beneath] : cases) {
    EXPECT_EQ(transport->local(), place("10.0.0.1"));
    EXPECT_EQ(transport->remote(), place("10.0.0.2"));
    transport->set_congestion(CongestionControl::bbr);
    EXPECT_EQ(transport->path().congestion, CongestionControl::bbr);
    transport->shutdown_send();
    transport->close();
    EXPECT_EQ(beneath->ending, "end; closed");
  }
}

TEST_F(Carrying, UnderTlsAWriteIsDoneWhenAllItsRecordsHaveLeft) {
  shake_hands();
  const ByteVector whole = pattern(600'000);
  ours_->piece = 50'000;
  write(whole);
  relay(*ours_, *theirs_);
  ByteVector got(whole.size());
  EXPECT_EQ(start(read_all(*reader_, got, counter_)).state(), "done");
  EXPECT_TRUE(got == whole);
  EXPECT_EQ(counter_, whole.size());
}

TEST_F(Carrying, AReaderOfASlowPathIsWokenOnlyForAWholeRecord) {
  shake_hands();
  write(pattern(50'000));
  const ByteVector records = std::exchange(ours_->written, {});
  constexpr std::size_t record = 16384 + 22;
  ByteVector got(50'000);
  const auto reading = start(read_all(*reader_, got, counter_));
  say(*theirs_, ByteSpan(records).first(1000));
  EXPECT_EQ(theirs_->low_water, record - 1000);
  say(*theirs_, ByteSpan(records).subspan(1000, 32768));
  EXPECT_EQ(theirs_->low_water, 1u) << "much has come at once";
  say(*theirs_, ByteSpan(records).subspan(1000 + 32768));
  EXPECT_EQ(reading.state(), "done");
}

TEST_F(Carrying, AReaderIsNotWokenBeforeWhatItExpectsIsThere) {
  shake_hands();
  ByteVector got(100'000);
  reader_->expect(got.size());
  const auto reading = start(read_all(*reader_, got, counter_));
  EXPECT_EQ(theirs_->low_water, got.size() - 16384) << "most of a record may have been read";
  reader_->expect(0);
  EXPECT_EQ(theirs_->low_water, 1u);
  write(pattern(got.size()));
  relay(*ours_, *theirs_);
  EXPECT_EQ(reading.state(), "done");
}

TEST_F(Carrying, OfAChunkNoMoreIsAwaitedThanIsMissingAndLittleOnAYoungConnection) {
  constexpr std::size_t size = 300'000;
  ReceiveBudget budget(MiB(1));
  ReceiveMemory memory(MiB(1));
  const auto transport = over_tcp(Line::stream_of(theirs_));
  ChunkReader reader(*transport, {.data = true, .length_max = size, .session_tag = 7, .body_checked = false}, budget,
                     memory, counter_);
  const auto header = wire::write_header(
      {.type = wire::FrameType::chunk, .chunk = {}, .length = size, .sequence = 1, .session_tag = 7});
  wire::TrailerBytes trailer;
  store_le(trailer.data(), wire::header_checksum(header));
  const auto reading = start(reader.next());
  say(*theirs_, header);
  say(*theirs_, pattern(20'000));
  EXPECT_EQ(theirs_->low_water, 1024u);
  counter_ += MiB(100).value;
  say(*theirs_, pattern(20'000));
  EXPECT_EQ(theirs_->low_water, KiB(128).value);
  say(*theirs_, pattern(size - 40'100));
  EXPECT_EQ(theirs_->low_water, 100u);
  say(*theirs_, pattern(100));
  EXPECT_EQ(theirs_->low_water, 1u);
  say(*theirs_, trailer);
  EXPECT_EQ(reading.state(), "done");
}

// By the labels of docs/wire.md, which two sides of one build would agree on whichever they are.
TEST_F(Carrying, RdmaUnderTlsIsSealedWithTheKeyOfItsDirection) {
  shake_hands();
  const auto pair = std::make_shared<Pair>(platform::QueuePairOptions{KiB(16), KiB(16)});
  const auto by_rdma =
      std::make_shared<RdmaTransport>(host_, writer_, pair, security::Side::dialing, RdmaTransport::Ring{4, 4096});
  by_rdma->connect(as_bytes("peer"));
  const ByteVector whole = pattern(4096);
  start(write_whole(*by_rdma, whole));
  EXPECT_EQ(pair->posted, "data 4096 at 0; data 32 at 4096");
  ByteVector opened(4096);
  security::MessageOpener opener(reader_->exported("EXPORTER-dwcp-amst-rdma-dialing"));
  opened.resize(opener.open(ByteSpan(pair->carried).first(4096), 4096, opened));
  EXPECT_EQ(opened, pattern(4080));

  security::MessageSealer sealer(reader_->exported("EXPORTER-dwcp-amst-rdma-accepting"));
  const asio::const_buffer answer = asio::buffer(whole, 5);
  sealer.seal(std::span(&answer, 1), 21, pair->exposed().first(4096));
  pair->events.arrived(immediate_of(MessageKind::probe, 0));
  pair->events.arrived(21);
  pair->events.arrived(16);
  opened.resize(5);
  EXPECT_EQ(start(read_all(*by_rdma, opened, counter_)).state(), "done");
  EXPECT_EQ(opened, pattern(5));
  EXPECT_EQ(start(read_all(*by_rdma, opened, counter_)).state(),
            "protocol error: an RDMA message of 16 bytes; expected 17 to 4096");
}

TEST_F(Carrying, AHandshakeThatThePeerEndsPointsAtPlainText) {
  const std::string hint =
      "unreachable: the peer closed the connection during the TLS handshake; it may be using plain text";
  const ErrorCode other = asio::error::host_unreachable;
  const std::pair<ErrorCode, std::string> cases[] = {
      {asio::error::eof, hint}, {asio::error::connection_reset, hint}, {other, other.message()}};
  for (const auto& [end, why] : cases) {
    const auto ending = line();
    const auto dialing = start_securing(ending, security::Side::dialing, proven("here"));
    hang_up(*ending, end);
    EXPECT_EQ(dialing.state(), why);
  }
}

TEST_F(Carrying, OnlyPlainTextAsksForChecksumsAndOnlyAHostThatMayForRdma) {
  constexpr std::uint64_t always = feature_packed_pieces | feature_large_pieces | feature_disk_lookups |
                                   feature_staging | feature_switchover_check | feature_located_lookups |
                                   feature_side_sections | feature_warnings | wire::feature_probes;
  EXPECT_EQ(terms_of(config_, self_, host_).features, always | wire::feature_chunk_checksums);
  host_.rdma = true;
  EXPECT_EQ(terms_of(config_, proven("here"), host_).features, always | wire::feature_rdma);
  config_.rdma = false;
  EXPECT_EQ(terms_of(config_, proven("here"), host_).features, always);
}

TEST_F(Carrying, BothSidesOfASessionKnowWhatProtectsIt) {
  self_ = proven("there");
  listen();
  const auto accepting = start(acceptor_->accept());
  self_ = proven("here");
  const auto connecting = start_connecting();
  for (int connection = 0; connection < 2; ++connection) relay(last_dialed(), knock());
  for (const auto& session : {connecting.take(), accepting.take()}) {
    ASSERT_TRUE(session->peer().tls);
    const security::TlsAgreement& tls = *session->peer().tls;
    EXPECT_EQ(security_of(session->peer()), "TLSv1.3, " + tls.group + ", " + tls.suite);
    EXPECT_EQ(tls.peer, security::PeerName("test", session->peer().node));
  }
}

TEST_F(Carrying, WhoHasShownACertificateIsNotSentAwayAndWhoSpeaksHttpLeavesTheGreetings) {
  std::vector<std::shared_ptr<Transport>> taken;
  acceptor_.emplace(host_, paths_, proven("here"), config_, [&](auto transport) { taken.push_back(transport); });
  Self client = proven("there");
  const auto come = [&]() -> Line& {
    const auto own = line();
    const auto dialing = start_securing(own, security::Side::dialing, client);
    Line& accepted = knock();
    relay(*own, accepted);
    return accepted;
  };
  Line& for_a_session = come();
  client.tls.http = true;
  for (std::size_t i = 0; i < Limits::handshakes_max; ++i) come();
  EXPECT_EQ(taken.size(), Limits::handshakes_max);
  for (int i = 0; i < 100; ++i) knock();
  EXPECT_EQ(for_a_session.ending, "");
}

}  // namespace
}  // namespace dwcp::amst::test
