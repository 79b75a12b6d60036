// A data stream by RDMA over a queue pair that the test plays: how it joins, and the rules of its messages.
#include "engine/amst/rdma_joining.hpp"
#include "engine/amst/rdma_transport.hpp"
#include "tests/simulation/amst/sessions/played_peer.hpp"

namespace dwcp::amst::test {
namespace {

class ByRdma : public PlayedPeer {
 protected:
  ByRdma() {
    host_.rdma = true;
    terms_.features |= wire::feature_rdma;
  }
  ~ByRdma() override { transport_.reset(); }

  static ByteVector offer(std::uint32_t slots, std::uint32_t slot_size, std::string_view address = "peer") {
    return wire::write(wire::QueuePairOffer{slots, slot_size, bytes_of(address)});
  }
  // The accepting side's, up to the peer's offer.
  Call<std::shared_ptr<Transport>> start_joining(const ByteVector& offered) {
    transport_.reset();
    tcp_ = std::make_shared<Line>(host_.control(), place("10.0.0.1"), place("10.0.0.2"));
    tcp_->say(offered);
    return start(accept_rdma(host_, over_tcp(Line::stream_of(tcp_))));
  }
  void join(std::uint32_t slots = 4, std::uint32_t slot_size = 4096) {
    const auto joining = start_joining(offer(slots, slot_size));
    arrives(MessageKind::probe);
    transport_ = joining.take();
    completes();
    posted();
    heard(*tcp_);
  }
  Pair& pair() { return *host_.pairs.at(host_.pairs.size() - 1); }
  std::string posted() { return std::exchange(pair().posted, {}); }
  void arrives(MessageKind kind, std::uint32_t number = 0) {
    pair().events.arrived(immediate_of(kind, number));
    pass();
  }
  void arrives(std::size_t slot, std::string_view text) {
    std::ranges::copy(as_bytes(text), pair().exposed().subspan(slot * 4096).begin());
    arrives(MessageKind::data, static_cast<std::uint32_t>(text.size()));
  }
  void completes(int writes = 1) {
    for (int i = 0; i < writes; ++i) pair().events.written();
    pass();
  }
  void fails(const std::string& why) {
    pair().events.failed({Errc::unreachable, why});
    pass();
  }
  Call<std::size_t> write(std::size_t size) {
    return start(transport_->write_some(platform::WriteBuffers(asio::buffer(source_, size))));
  }
  Call<std::size_t> start_reading(std::size_t room = 100) {
    return start(transport_->read_some(platform::ReadBuffers(asio::buffer(buffer_, room))));
  }
  // The text, or why there is none.
  std::string read(std::size_t room = 100) {
    const auto reading = start_reading(room);
    return reading.state() == "done" ? std::string(buffer_.data(), reading.take()) : reading.state();
  }
  // A dialing host, up to the hello of its first data stream.
  Line& dial_a_stream() {
    connecting_ = start_connecting();
    control_ = &last_dialed();
    say(*control_, wire::write(welcome()));
    synchronise({});
    return last_dialed();
  }

  const ByteVector source_ = pattern(20000);
  std::array<char, 100> buffer_{};
  std::shared_ptr<Line> tcp_;
  std::shared_ptr<Transport> transport_;
  Call<std::shared_ptr<Session>> connecting_;
};

// ---- joining

TEST_F(ByRdma, AStreamHasJoinedWhenThePeersProbeHasCome) {
  const auto joining = start_joining(offer(4, 4096));
  EXPECT_EQ(heard(*tcp_), "queue pair hhhh of 16 x 65536");
  EXPECT_EQ(pair().peer, "peer");
  EXPECT_EQ(posted(), "probe");
  EXPECT_EQ(joining.state(), "waits");
  arrives(MessageKind::probe);
  EXPECT_EQ(joining.take()->carrier(), Carrier::rdma);
  EXPECT_EQ(posted(), "closed");
  const platform::QueuePairOptions options = queue_pair_options();
  EXPECT_EQ(std::pair(options.exposed, options.own), std::pair(MiB(1), MiB(1)));
  EXPECT_EQ(std::pair(options.writes_max, options.arrivals_max), std::pair(24u, 24u)) << "slots and control messages";
}

TEST_F(ByRdma, TheRingIsTheSmallerOfBothOffers) {
  join(1024, 4096);
  EXPECT_EQ(transport_->path().congestion_window, KiB(16 * 4));
  join(4, 1 << 20);
  EXPECT_EQ(transport_->path().congestion_window, KiB(4 * 64));
}

TEST_F(ByRdma, AnAcceptorWithoutAQueuePairSaysWhy) {
  const auto expect_refusal = [this](const ByteVector& offered, const std::string& kind, const std::string& why) {
    EXPECT_EQ(start_joining(offered).state(), kind + ": " + why);
    EXPECT_EQ(heard(*tcp_), "no queue pair (" + kind + ": the peer says: " + why + "); end; closed");
  };
  expect_refusal(offer(4, 4096, "nowhere"), "unreachable", "no route to that queue pair");
  host_.rdma_at_address = false;
  expect_refusal(offer(4, 4096), "not found", "no RDMA device has the address 10.0.0.1");
  host_.rdma_refusal = {Errc::out_of_budget, "locked memory"};
  expect_refusal(offer(4, 4096), "out of budget", "locked memory");
}

TEST_F(ByRdma, JoiningEndsWithWhatGoesWrongBeforeTheProbe) {
  const auto failing = start_joining(offer(4, 4096));
  fails("no answer");
  EXPECT_EQ(failing.state(), "unreachable: no answer");
  const auto hasty = start_joining(offer(4, 4096));
  arrives(0, "data");
  EXPECT_EQ(hasty.state(), "protocol error: an RDMA message out of order");
}

TEST_F(ByRdma, ADialerWithoutAQueuePairGoesOnByTcpOnTheSameConnection) {
  host_.rdma_at_address = false;
  EXPECT_EQ(heard(dial_a_stream()), "hello data 0 as 2");
  say(last_dialed(), wire::write(welcome()));
  EXPECT_EQ(connecting_.take()->stats().rdma_failures, 0u);
  EXPECT_THAT(told("amst.rdma_absent"),
              ElementsAre(HasSubstr("reason=not found: no RDMA device has the address 10.0.0.1")));
  host_.rdma_refusal = {Errc::out_of_budget, "locked memory"};
  EXPECT_EQ(heard(dial_a_stream()), "hello data 0 as 2");
  say(last_dialed(), wire::write(welcome()));
  EXPECT_EQ(connecting_.take()->stats().rdma_failures, 1u);
  EXPECT_THAT(told("amst.rdma_failed"),
              ElementsAre("peer=there path=0 reason=out of budget: locked memory again_in_ns=30000000000"));
}

TEST_F(ByRdma, WhereOnlyRdmaFailsTheDialerTakesTcpOnTheSamePath) {
  paths_.push_back(place("10.0.1.2"));
  const std::pair<ByteVector, std::string> cases[] = {
      {wire::write_no_queue_pair({Errc::out_of_budget, "no"}), "out of budget: the peer says: no"},
      {{}, "End of file: while the queue pairs were connected"}};
  for (const auto& [answer, why] : cases) {
    Line& line = dial_a_stream();
    say(line, wire::write(welcome()));
    EXPECT_EQ(heard(line), "hello rdma 0 as 2; queue pair hhhh of 16 x 65536");
    say(line, answer);
    hang_up(line);
    EXPECT_EQ(heard(line) + ", " + posted(), "closed, closed");
    EXPECT_THAT(told("amst.rdma_failed").back(), HasSubstr("reason=" + why + " again"));
    pass(100ms);
    EXPECT_EQ(heard(last_dialed()), "hello data 0 as 3");
    EXPECT_EQ(host_.dials.back().to, paths_[0]);
    say(last_dialed(), wire::write(welcome()));
    EXPECT_EQ(connecting_.take()->state(), State::connected);
  }
}

TEST_F(ByRdma, WhereTcpFailsTheDialerTakesAnotherPath) {
  paths_.push_back(place("10.0.1.2"));
  hang_up(dial_a_stream());
  pass(100ms);
  EXPECT_EQ(heard(last_dialed()), "hello rdma 0 as 3");
  EXPECT_EQ(host_.dials.back().to, paths_[1]);
}

TEST_F(ByRdma, ASessionThatEndsWhileAStreamJoinsBlamesNoAdapter) {
  say(dial_a_stream(), wire::write(welcome()));
  say(FrameType::abort, wire::write(Failure(Errc::cancelled, "enough")));
  EXPECT_EQ(connecting_.state(), "cancelled: the peer says: enough");
  EXPECT_EQ(told("amst.rdma_failed").size(), 0u);
}

TEST_F(ByRdma, AStreamChangesOverAgainOnlyWhenTheOneBeforeHasFinished) {
  Line& by_rdma = dial_a_stream();
  say(by_rdma, wire::write(welcome()));
  say(by_rdma, offer(4, 4096));
  EXPECT_EQ(connecting_.state(), "waits");
  arrives(MessageKind::probe);
  session_ = connecting_.take();
  session_->set_rdma(false);
  pass();
  EXPECT_EQ(heard(last_dialed()), "hello data 0 as 3");
  say(last_dialed(), wire::write(welcome()));
  session_->set_rdma(true);
  pass(1s);
  EXPECT_EQ(heard(last_dialed()), "");
  EXPECT_EQ(posted(), "probe; end");
  arrives(MessageKind::end);
  EXPECT_EQ(heard(last_dialed()), "hello rdma 0 as 4");
}

// ---- messages

TEST_F(ByRdma, BuffersFillSlotsAndAWriterWaitsForCreditAndForItsOwnMemory) {
  join();
  const std::array pieces{asio::buffer(source_, 100), asio::buffer(asio::buffer(source_) + 100, 4000)};
  EXPECT_EQ(start(transport_->write_some(platform::WriteBuffers(pieces))).take(), 4100u);
  EXPECT_EQ(pair().carried, pattern(4100));
  EXPECT_EQ(write(0).take(), 0u);
  EXPECT_EQ(write(20000).take(), 8192u);
  EXPECT_EQ(posted(), "data 4096 at 0; data 4 at 4096; data 4096 at 8192; data 4096 at 12288");
  const auto first = write(1);
  completes();
  EXPECT_EQ(first.state(), "waits");
  arrives(MessageKind::credits, 2);
  EXPECT_EQ(posted(), "data 1 at 0");
  const auto second = write(2);
  EXPECT_EQ(second.state(), "waits");
  completes();
  EXPECT_EQ(posted(), "data 2 at 4096");
}

TEST_F(ByRdma, MessagesAreReadInPiecesOfAnySizeAndTheirSlotsGivenBackByTheQuarter) {
  join(8);
  const auto waiting = start_reading();
  arrives(0, "one");
  EXPECT_EQ(waiting.take(), 3u);
  arrives(1, "second");
  arrives(2, "third");
  arrives(3, "last");
  EXPECT_EQ(posted(), "");
  EXPECT_EQ(read(4), "seco");
  EXPECT_EQ(posted(), "credits 2");
  EXPECT_EQ(read(), "nd");
  EXPECT_EQ(read(2), "th");
  EXPECT_EQ(read(), "ird");
  EXPECT_EQ(read(4), "last");
  EXPECT_EQ(posted(), "credits 2");
}

TEST_F(ByRdma, CreditsAndTheEndWaitWhileEightOfTheirSortAreUnderWay) {
  join();
  for (std::size_t i = 0; i < 10; ++i) {
    if (i == 8) posted();
    arrives(i % 4, "m");
    EXPECT_EQ(read(), "m");
  }
  transport_->shutdown_send();
  EXPECT_EQ(posted(), "");
  completes();
  EXPECT_EQ(posted(), "credits 2");
  completes();
  EXPECT_EQ(posted(), "end");
  completes(8);
  EXPECT_EQ(posted(), "");
}

TEST_F(ByRdma, EachDirectionEndsByItself) {
  join();
  write(1);
  arrives(0, "last");
  arrives(MessageKind::end);
  arrives(MessageKind::credits, 1);
  EXPECT_EQ(read(), "last");
  EXPECT_EQ(read(), "End of file");
  EXPECT_EQ(write(2).state(), "done");
  transport_->shutdown_send();
  EXPECT_EQ(write(3).state(), ErrorCode(asio::error::shut_down).message());
  EXPECT_EQ(posted(), "data 1 at 0; credits 1; data 2 at 4096; end");
}

TEST_F(ByRdma, WhatBreaksTheRulesOrTheTcpConnectionEndsTheStream) {
  const std::string out_of_turn = "protocol error: an RDMA message out of order";
  const std::pair<std::function<void()>, std::string> cases[] = {
      {[&] { arrives(MessageKind::probe); }, out_of_turn},
      {[&] {
         arrives(MessageKind::end);
         arrives(0, "more");
       },
       out_of_turn},
      {[&] { arrives(MessageKind::data, 4097); }, "protocol error: an RDMA message of 4097 bytes; expected 1 to 4096"},
      {[&] { arrives(MessageKind::credits, 5); },
       "protocol error: the peer releases 5 slots of its memory; 4 are in use"},
      {[&] { say(*tcp_, as_bytes("x")); }, "unreachable: unexpected data on the TCP connection of a queue pair"},
      {[&] { hang_up(*tcp_); }, "unreachable: the peer's end of the queue pair's TCP connection: End of file"},
  };
  for (const auto& [happen, why] : cases) {
    join();
    write(20000);
    const auto writing = write(1);
    const auto reading = start_reading();
    happen();
    EXPECT_THAT(writing.state(), StartsWith(why));
    EXPECT_NE(reading.state(), "waits") << why;
  }
}

TEST_F(ByRdma, WhatCameBeforeAFailureIsReadAndTheFirstReasonStays) {
  join();
  arrives(0, "before");
  fails("the adapter");
  hang_up(*tcp_);
  EXPECT_EQ(read(), "before");
  EXPECT_EQ(read(), "unreachable: the adapter");
  transport_->shutdown_send();
  EXPECT_EQ(posted(), "");
}

TEST_F(ByRdma, ClosingEndsBothConnectionsAndEveryWait) {
  join();
  write(20000);
  posted();
  const auto writing = write(1);
  const auto reading = start_reading();
  transport_->close();
  transport_->close();
  transport_->shutdown_send();
  EXPECT_EQ(heard(*tcp_) + ", " + posted(), "closed, closed");
  EXPECT_EQ(writing.state(), ErrorCode(asio::error::operation_aborted).message());
  EXPECT_EQ(reading.state(), writing.state());
}

TEST_F(ByRdma, ThePathIsThatOfTcpUntilDataWasWrittenAndThenSmoothed) {
  const auto joining = start_joining(offer(4, 4096));
  tcp_->sample.rtt_smoothed = 9ms;
  tcp_->sample.rtt_min = 8ms;
  arrives(MessageKind::probe);
  transport_ = joining.take();
  const auto figures = [this] {
    const PathSample path = transport_->path();
    return dwcp::to_string(path.rtt_smoothed) + ", least " + dwcp::to_string(path.rtt_min) + ", " +
           std::to_string((path.delivery_rate.value + 500) / 1000) + " kbit/s, " +
           std::to_string(path.delivered.value) + " + " + std::to_string(path.unacknowledged.value);
  };
  pass(1ms);
  completes();  // the probe, which is no sample
  write(1000);
  EXPECT_EQ(figures(), "9 ms, least 8 ms, 0 kbit/s, 0 + 1000");
  pass(16ms);
  completes();
  EXPECT_EQ(figures(), "16 ms, least 16 ms, 500 kbit/s, 1000 + 0");
  write(1300);
  pass(8ms);
  completes();
  EXPECT_EQ(figures(), "15 ms, least 8 ms, 600 kbit/s, 2300 + 0");
  write(575);
  pass(23ms);
  completes();
  EXPECT_EQ(figures(), "16 ms, least 8 ms, 550 kbit/s, 2875 + 0");
  write(1);
  completes();  // in no time, which is none either
  EXPECT_EQ(figures(), "16 ms, least 8 ms, 550 kbit/s, 2876 + 0");
}

}  // namespace
}  // namespace dwcp::amst::test
