// The encode and send stages without the rest of the pipeline: their order, and the bounds of their queues.
#include "engine/migration/source/pipeline/encode/encode_stage.hpp"
#include "tests/simulation/migration/flow/ends.hpp"

namespace dwcp::migration::flow_test {
namespace {

constexpr Bytes encoded_size = KiB(128);

hde::Encoded encoded_batch(std::uint64_t number) {
  hde::Encoded batch;
  batch.id = hde::BatchId(number);
  batch.size = encoded_size;
  const auto bytes = std::make_shared<ByteVector>(encoded_size.value, static_cast<std::byte>(number));
  batch.payload.emplace_back(bytes, ByteSpan(*bytes));
  return batch;
}

struct LastStages final : StageContext {
  explicit LastStages(Ends& ends) : StageContext(ends.at(Ends::a), ends.sessions[Ends::a], {}) {}

  SendStage sending{*this};
  EncodeStage encoding{*this, sending};
};

class StagesTest : public testing::Test, public Ends {
 protected:
  StagesTest() : Ends(slow_line) {
    connect();
    stages_ = std::make_shared<LastStages>(*this);
    start(b, receive_all());
  }
  Task<void> receive_all() {
    for (;;) {
      const amst::Delivery delivery = co_await sessions[b]->receive();
      received_[delivery.sequence] = std::to_integer<int>(delivery.payload.bytes().front());
      sessions[b]->release(delivery.sequence);
    }
  }
  Task<void> send_batch(std::uint64_t number) {
    hde::Encoded batch = encoded_batch(number);
    co_await stages_->sending.send(batch, amst::Priority::background);
  }
  void encode_batches(std::uint64_t count) {
    std::function<Task<void>(platform::Scope&)> body = [this, count](platform::Scope& scope) -> Task<void> {
      while (started_ < count) {
        while (!stages_->encoding.has_room()) co_await stages_->changed.wait();
        PlannedBatch batch{.id = hde::BatchId(++started_)};
        batch.encode = [number = started_](hde::Codec) { return encoded_batch(number); };
        stages_->encoding.start(scope, std::move(batch), amst::Priority::background, [](Bytes) {});
      }
    };
    start(a, platform::in_scope(at(a), std::move(body)));
  }
  std::vector<int> sent_order() const {
    std::vector<int> numbers;
    numbers.reserve(received_.size());
    for (const auto& [sequence, number] : received_) numbers.push_back(number);
    return numbers;
  }

  std::shared_ptr<LastStages> stages_;
  std::map<amst::Sequence, int> received_;
  std::uint64_t started_ = 0;
};

TEST_F(StagesTest, OnlyIndependentBatchesOvertake) {
  stages_->sending.keep_in_order(hde::BatchId(1));
  stages_->sending.keep_in_order(hde::BatchId(2));
  for (const std::uint64_t number : {2U, 3U, 1U}) {
    start(a, send_batch(number));
    pass(1s);
  }
  EXPECT_THAT(sent_order(), ElementsAre(3, 1, 2));
}

TEST_F(StagesTest, ABatchIsInFlightUntilItIsAcknowledged) {
  EXPECT_EQ(run(a, send_batch(1)), "");
  pass(1s);
  EXPECT_TRUE(stages_->sending.has_batches_in_flight());
  stages_->sending.acknowledge(hde::BatchId(1));
  EXPECT_FALSE(stages_->sending.has_batches_in_flight());
  EXPECT_EQ(stages_->sending.acknowledged(), encoded_size);
}

TEST_F(StagesTest, ASlowLinkHoldsEncodingBackAndLosesNothing) {
  constexpr std::uint64_t batches = 80;
  stages_->sending.keep_queue_short(50ms);
  encode_batches(batches);
  for (int step = 0; step < 100; ++step) {
    pass(10ms);
    ASSERT_LE(sessions[a]->stats().queued, stages_->sending.queue_limit());
  }
  EXPECT_FALSE(stages_->encoding.has_room());
  EXPECT_LT(started_, batches / 2);
  EXPECT_TRUE(until([this] { return received_.size() == batches; }, 30s));
  EXPECT_TRUE(stages_->encoding.is_idle());
}

}  // namespace
}  // namespace dwcp::migration::flow_test
