// The modelled libvirtd: its job locks and its workers, and guests that change while they migrate.
#include <deque>

#include "hypervisor/model/pipe_messages.hpp"
#include "tests/unit/hypervisor/model/two_model_hosts.hpp"

namespace dwcp::model {
namespace {

using platform::native::error_of;

class ModelDaemon : public platform::native::NativeTest {
 protected:
  static constexpr unsigned pool_size = 2;
  static constexpr Duration moment = std::chrono::milliseconds(60);  // several looks of a waiting call
  const VmId web_{"web"}, db_{"db"}, mail_{"mail"};
  const migration::MoveOptions staged_{.staged = true}, post_copy_{.movement = migration::Movement::post_copy};

  struct Move {
    explicit Move(platform::Platform& platform) : pipes(platform) {}
    PipesBetween pipes;
    std::unique_ptr<migration::IncomingGuest> in;
    std::unique_ptr<migration::OutgoingGuest> out;
  };

  ModelDaemon() {
    for (const VmId& vm : {web_, db_, mail_}) a_.boot(vm);
  }

  Task<Move*> begin(VmId vm, migration::MoveOptions options) {
    Move& move = moves_.emplace_back(platform_);
    const migration::GuestOffer offer = co_await on_a_->describe(vm, options);
    move.in = co_await on_b_->start_incoming(vm, offer, move.pipes.right());
    move.out = co_await on_a_->start_outgoing(vm, options, move.pipes.left());
    co_return &move;
  }
  // Copies what the stream has now; the guests write nothing.
  static Task<void> copy_memory(Move& move) {
    ByteVector buffer(MiB(64).value);
    const std::size_t count = co_await move.out->read_some(buffer);
    co_await move.in->write(ByteSpan(buffer).first(count));
  }
  static Task<void> load(Move& move) {
    co_await move.out->allow_switchover(TwoModelHosts::at_once);
    co_await copy_memory(move);
    co_await move.in->finish();
  }
  Task<void> commit(VmId vm) {
    co_await on_b_->resume(vm);
    co_await on_a_->discard(vm);
  }
  static Task<void> note_end(Task<ErrorCode> call, std::optional<ErrorCode>& result) {
    result = co_await std::move(call);
  }

  Catalogue catalogue() const {
    const auto blueprint = Blueprint::make({.memory = MiB(1), .device_state = KiB(4)}).value();
    return {{web_, blueprint}, {db_, blueprint}, {mail_, blueprint}};
  }

  TimePoint now_{};  // the hosts' time passes only when a test says so
  GuestHost a_{catalogue(), {.seed = 1, .workers = pool_size}, [this] { return now_; }};
  GuestHost b_{catalogue(), {.seed = 2}, [this] { return now_; }};
  std::unique_ptr<migration::Hypervisor> on_a_ = a_.attach(platform_), on_b_ = b_.attach(platform_);
  std::deque<Move> moves_;
  std::optional<ErrorCode> result_;
  platform::Scope calls_{platform_, platform_.control()};
};

TEST_F(ModelDaemon, FullPoolBlocksCallsCommandsAndSwitchoversUntilAMigrationEnds) {
  run([this]() -> Task<void> {
    Move* web = co_await begin(web_, staged_);
    Move* db = co_await begin(db_, staged_);
    EXPECT_EQ(a_.busy_workers(), pool_size);
    calls_.spawn(note_end(error_of(on_a_->find(mail_)), result_));
    EXPECT_TRUE(a_.suspend(mail_));
    co_await web->out->allow_switchover(TwoModelHosts::at_once);
    co_await copy_memory(*web);
    now_ += 2 * GuestHost::job_wait_max;
    co_await platform::sleep_for(platform_, moment);
    EXPECT_FALSE(result_);
    EXPECT_TRUE(a_.is_running(mail_));
    EXPECT_TRUE(a_.is_running(web_));

    db->out.reset();
    EXPECT_FALSE(a_.is_running(mail_));
    co_await calls_.join();
    EXPECT_EQ(result_, ErrorCode());
    co_await load(*web);
    EXPECT_EQ(a_.busy_workers(), 1U);
    co_await commit(web_);
    EXPECT_EQ(a_.busy_workers(), 0U);
  });
}

TEST_F(ModelDaemon, RestartAbortsMigrationsAndFailsWaitingCalls) {
  run([this]() -> Task<void> {
    Move* web = co_await begin(web_, staged_);
    co_await begin(db_, staged_);
    calls_.spawn(note_end(error_of(on_a_->find(mail_)), result_));
    EXPECT_TRUE(a_.suspend(mail_));
    co_await platform::sleep_for(platform_, moment);
    a_.restart_daemon();
    co_await calls_.join();
    EXPECT_EQ(result_, ErrorCode(Errc::hypervisor_failed));
    EXPECT_EQ(a_.busy_workers(), 0U);
    EXPECT_TRUE(a_.is_running(mail_));
    const ErrorCode error = co_await error_of(web->out->allow_switchover(Bytes(0)));
    EXPECT_EQ(error, Errc::hypervisor_failed);
    EXPECT_FALSE(web->out->status().guest_ended);
  });
}

TEST_F(ModelDaemon, ResumeOccupiesAWorkerUntilItGivesUpOnTheJobLock) {
  run([this]() -> Task<void> {
    Move* web = co_await begin(web_, staged_);
    EXPECT_TRUE(a_.pause_on_io_error(web_));
    EXPECT_TRUE(web->out->status().held);
    EXPECT_TRUE(a_.resume(web_));
    now_ += GuestHost::job_wait_max - Duration(1);
    EXPECT_EQ(a_.busy_workers(), 2U);
    now_ += Duration(1);
    EXPECT_EQ(a_.busy_workers(), 1U);
    web->out.reset();
    co_await on_a_->resume(web_);
    EXPECT_FALSE(a_.is_running(web_));
  });
}

TEST_F(ModelDaemon, WaitingResumeIsDroppedWhenTheGuestLeaves) {
  run([this]() -> Task<void> {
    Move* web = co_await begin(web_, staged_);
    EXPECT_TRUE(a_.suspend(web_));
    EXPECT_TRUE(a_.resume(web_));
    co_await copy_memory(*web);  // nobody has allowed the switchover
    co_await web->in->finish();
    EXPECT_FALSE(b_.resume(web_));
    co_await commit(web_);
    EXPECT_EQ(a_.busy_workers(), 0U);
    EXPECT_TRUE(b_.report(web_).suspended);
    EXPECT_FALSE(b_.is_running(web_));
  });
}

TEST_F(ModelDaemon, IncomingPostCopyAdmitsNothingUntilTheLastPage) {
  run([this]() -> Task<void> {
    Move* web = co_await begin(web_, post_copy_);
    web->pipes.hold_after(static_cast<std::uint8_t>(Saying::devices));
    EXPECT_TRUE(a_.edit(web_));
    co_await platform::sleep_for(platform_, moment);
    EXPECT_TRUE(a_.reboot(web_));
    co_await web->out->switch_to_post_copy();
    co_await web->in->finish();
    co_await on_b_->resume(web_);
    EXPECT_GT(b_.report(web_).missing_pages, 0U);
    EXPECT_EQ(b_.report(web_).definition, 1U);

    const ErrorCode error = co_await error_of(on_b_->disks(web_));
    EXPECT_EQ(error, code_of(ErrorKind::busy));
    EXPECT_TRUE(b_.suspend(web_));
    EXPECT_TRUE(b_.is_running(web_));
    web->pipes.release();
    co_await web->out->emptied();
    EXPECT_FALSE(b_.is_running(web_));
  });
}

TEST_F(ModelDaemon, RunStateAtTheSwitchoverOverridesTheOffer) {
  run([this]() -> Task<void> {
    EXPECT_TRUE(a_.suspend(web_));
    Move& web = moves_.emplace_back(platform_);
    const migration::GuestOffer offer = co_await on_a_->describe(web_, plain);
    web.in = co_await on_b_->start_incoming(web_, offer, web.pipes.right());
    EXPECT_TRUE(a_.resume(web_));
    web.out = co_await on_a_->start_outgoing(web_, plain, web.pipes.left());
    co_await load(web);
    co_await commit(web_);
    EXPECT_TRUE(b_.is_running(web_));
  });
}

TEST_F(ModelDaemon, RebootAndEditsArriveAndTheDefinitionOutlivesQemu) {
  run([this]() -> Task<void> {
    Move* web = co_await begin(web_, staged_);
    co_await copy_memory(*web);
    EXPECT_TRUE(a_.reboot(web_));
    EXPECT_EQ(web->out->status().remaining, KiB(256));
    EXPECT_TRUE(a_.edit(web_) && a_.edit(web_));
    co_await load(*web);
    EXPECT_FALSE(a_.edit(web_) || b_.edit(web_));
    EXPECT_THAT(a_.differences(web_, b_), ::testing::IsEmpty());
    co_await commit(web_);
    b_.crash(web_);
    b_.boot(web_);
    EXPECT_EQ(b_.report(web_).definition, 2U);
  });
}

TEST_F(ModelDaemon, CrashIsReportedAndFreesTheWorker) {
  run([this]() -> Task<void> {
    Move* web = co_await begin(web_, staged_);
    Move* db = co_await begin(db_, post_copy_);
    a_.crash(web_);
    EXPECT_TRUE(web->out->status().guest_ended);
    EXPECT_FALSE(db->out->status().guest_ended);
    a_.destroy(db_);
    EXPECT_TRUE(db->out->status().guest_ended);
    EXPECT_EQ(a_.busy_workers(), 0U);
  });
}

TEST_F(ModelDaemon, KilledIncomingQemuIsNoticedUnlessTheGuestHasRun) {
  run([this]() -> Task<void> {
    Move* web = co_await begin(web_, staged_);
    calls_.spawn(note_end(error_of(web->in->watch()), result_));
    co_await platform::sleep_for(platform_, moment);
    EXPECT_TRUE(b_.kill_incoming(web_));
    co_await calls_.join();
    EXPECT_EQ(result_, ErrorCode(Errc::hypervisor_failed));
    web->out.reset();

    Move* db = co_await begin(db_, plain);
    co_await load(*db);
    EXPECT_TRUE(b_.kill_incoming(db_));
    const ErrorCode error = co_await error_of(on_b_->resume(db_));
    EXPECT_EQ(error, Errc::not_found);
    co_await on_a_->resume(db_);

    Move* mail = co_await begin(mail_, plain);
    co_await load(*mail);
    co_await commit(mail_);
    EXPECT_FALSE(b_.kill_incoming(mail_));
  });
}

}  // namespace
}  // namespace dwcp::model
