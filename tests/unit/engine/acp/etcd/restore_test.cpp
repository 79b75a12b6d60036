// An etcd that is put back to an earlier state, and one with more keys than a page holds.
#include <gmock/gmock.h>

#include "tests/unit/engine/acp/etcd/servers.hpp"

namespace dwcp::acp::test {
namespace {

class EtcdRestore : public WithEtcd {
 protected:
  void SetUp() override {
    WithEtcd::SetUp();
    if (IsSkipped()) return;
    config_.endpoints = servers_.emplace(1).urls();
    decisions_.emplace(platform_, config_);
    restart();
  }

  // Waits with a client of its own, so that the one under test does not see the outage.
  void restart(const std::string& copy_from = "", const std::string& copy_to = "") {
    if (!copy_from.empty()) {
      servers_->kill(0);
      std::filesystem::remove_all(servers_->folder() / copy_to);
      std::filesystem::copy(servers_->folder() / copy_from, servers_->folder() / copy_to,
                            std::filesystem::copy_options::recursive);
      servers_->start(0);
    }
    Etcd probe(platform_, config_);
    run([&] { return until_there(platform_, probe); });
  }
  void save() { restart("m0", "snapshot"); }
  void restore() { restart("snapshot", "m0"); }

  // Each by a new caller, whose entry cannot reveal the restore.
  Answer claim(Etcd& by, const std::string& guest, const std::string& host) {
    const Command command = Caller(NodeId(host), ++callers_).command(Claim{guest, NodeId(host), Epoch(1)});
    Answer answer;
    run([&]() -> Task<void> { answer = co_await by.decide(command); });
    return answer;
  }
  std::string owners() {
    run([&] { return decisions_->refresh(); });
    std::string all;
    for (const Guest& guest : decisions_->known().guests()) all += guest.id + "@" + guest.owner.text + " ";
    return all;
  }

  std::optional<Servers> servers_;
  EtcdConfig config_;
  std::optional<Etcd> decisions_;
  std::uint64_t callers_ = 0;
};

TEST_F(EtcdRestore, ARevisionThatFallsIsFollowed) {
  claim(*decisions_, "web", "a");
  save();
  for (const char* guest : {"db", "mail", "news"}) claim(*decisions_, guest, "a");
  const Revision before = decisions_->known().revision();
  std::set<std::string> changed;
  decisions_->on_change([&](const std::string& guest) { changed.insert(guest); });
  restore();
  EXPECT_EQ(claim(*decisions_, "db", "b").ruling, Ruling::done);
  EXPECT_EQ(owners(), "db@b web@a ");
  EXPECT_TRUE(changed.contains("mail"));
  EXPECT_GT(decisions_->known().revision(), before);
}

TEST_F(EtcdRestore, IsNoticedAfterOthersHavePassedTheOldRevision) {
  save();
  claim(*decisions_, "lost", "a");
  EXPECT_EQ(owners(), "lost@a ");
  restore();
  Etcd other(platform_, config_);
  for (const char* guest : {"db", "mail"}) claim(other, guest, "b");
  EXPECT_EQ(owners(), "db@b mail@b ");
}

TEST_F(EtcdRestore, ARevisionThatIsUsedAgainDoesNotGiveAGuestTwoOwners) {
  save();
  claim(*decisions_, "web", "a");
  restore();
  Etcd other(platform_, config_);
  claim(other, "web", "b");
  EXPECT_EQ(claim(*decisions_, "web", "a").owner, NodeId("b"));
}

TEST_F(EtcdRestore, ACompleteReadTakesSeveralPages) {
  claim(*decisions_, "web", "a");
  const auto value = decisions_->known().cell("guests/web");
  const std::size_t count = 2 * etcd::page_entries_max + 100;
  run([&]() -> Task<void> {
    etcd::Client client(platform_, config_);
    const std::string txn = "/v3/kv/txn", range = "/v3/kv/range", first_page = etcd::range_request("/dwcp/", 0);
    for (std::size_t i = 0; i < count;) {
      std::vector<etcd::Entry> batch;
      while (batch.size() < 100) batch.push_back({"/dwcp/default/guests/" + std::to_string(i++), value, 0});
      const std::string request = etcd::transaction_request({}, batch);
      co_await client.ask(txn, request);
      if (i == 100) co_await decisions_->refresh();
    }
    const std::string text = co_await client.ask(range, first_page);
    EXPECT_EQ(etcd::parse_entries(text)->entries.size(), etcd::page_entries_max);
    Etcd late(platform_, config_);
    const auto complete = co_await late.guests();
    const auto incremental = co_await decisions_->guests();
    EXPECT_EQ(complete.size(), count + 1);
    EXPECT_EQ(incremental.size(), count + 1);
  });
}

}  // namespace
}  // namespace dwcp::acp::test
