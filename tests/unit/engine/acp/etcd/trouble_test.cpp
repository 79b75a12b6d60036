// Members that die, an etcd without a majority, and what it has forgotten.
#include <gmock/gmock.h>

#include "engine/platform/scope.hpp"
#include "tests/unit/engine/acp/etcd/servers.hpp"

namespace dwcp::acp::test {
namespace {

using ::testing::HasSubstr;

class EtcdTrouble : public WithEtcd {
 protected:
  Command claim(const std::string& guest) { return caller_.command(Claim{guest, NodeId("a"), Epoch(1)}); }
  Caller caller_{NodeId("a"), 1};
};

TEST_F(EtcdTrouble, IsUnknownWithoutAMajorityAndCountsOnceAfterwards) {
  Servers servers(3);
  run([&]() -> Task<void> {
    EtcdConfig config;
    config.endpoints = servers.urls();
    Etcd decisions(platform_, config);
    co_await until_there(platform_, decisions);
    const Command first = claim("web");
    co_await decisions.decide(first);

    servers.kill(0);  // the one that was asked so far
    const Command second = claim("mail");
    for (std::optional<Answer> answer; !answer;) {  // the others may have to elect a leader
      try {
        answer = co_await decisions.decide(second);
      } catch (const Error& error) {
        EXPECT_EQ(error.code(), Errc::unreachable);
      }
    }

    servers.kill(1);
    const Command third = caller_.command(Set{"name", {}, Version(0)});
    Failure failure;
    try {
      co_await decisions.decide(third);
    } catch (const Error& error) {
      failure = Failure(error.code(), error.detail());
    }
    EXPECT_EQ(failure.code, Errc::unreachable);
    EXPECT_THAT(failure.detail, HasSubstr("a majority of its members"));

    servers.start(1);
    for (Answer answer; answer.version != Version(1);) {
      try {
        answer = co_await decisions.decide(third);
        EXPECT_EQ(answer.ruling, Ruling::done);
      } catch (const Error& error) {
        EXPECT_EQ(error.code(), Errc::unreachable);
      }
    }
    const auto guests = co_await decisions.guests();
    EXPECT_EQ(guests.size(), 2u);
  });
}

TEST_F(EtcdTrouble, TellsOfWhatItHasCompactedAndGoesOn) {
  const Servers servers(1);
  run([&]() -> Task<void> {
    EtcdConfig config;
    config.endpoints = servers.urls();
    Etcd decisions(platform_, config);
    co_await until_there(platform_, decisions);
    for (const char* guest : {"web", "mail", "db"}) {
      const Command command = claim(guest);
      co_await decisions.decide(command);
    }
    etcd::Client client(platform_, config);
    const std::string compaction = "/v3/kv/compaction", revision = R"({"revision":"4"})", watch = "/v3/watch";
    co_await client.ask(compaction, revision);
    bool compacted = false;
    co_await platform::with_deadline(
        platform_, 20s, "the end of news", [](etcd::Client& from, std::string path, bool& is_compacted) -> Task<void> {
          try {
            co_await from.listen(path, etcd::watch_request("/dwcp/", 1), 20s, [&](std::string_view line) {
              is_compacted = etcd::parse_news(line)->compacted;
              if (is_compacted) throw Error(Errc::cancelled, "that is all");
            });
          } catch (const Error&) {
          }
        }(client, watch, compacted));
    EXPECT_TRUE(compacted);
    Etcd late(platform_, config);
    const auto guests = co_await late.guests();
    EXPECT_EQ(guests.size(), 3u);
  });
}

TEST_F(EtcdTrouble, EntriesOfAnotherProgramAreNamed) {
  const Servers servers(1);
  run([&]() -> Task<void> {
    EtcdConfig config;
    config.endpoints = servers.urls();
    Etcd decisions(platform_, config);
    co_await until_there(platform_, decisions);
    etcd::Client client(platform_, config);
    const std::string path = "/v3/kv/txn";
    const std::string foreign = etcd::transaction_request({}, {{"/dwcp/default/guests/web", ByteVector(3), 0}});
    co_await client.ask(path, foreign);
    const Command command = claim("web");
    std::string why;
    try {
      co_await decisions.decide(command);
    } catch (const Error& error) {
      why = error.detail();
    }
    EXPECT_THAT(why, HasSubstr("/dwcp/default/guests/web"));
  });
}

// A real etcd answers so only when 5000 entries wait to be applied.
Task<void> rate_limit_everything(platform::Platform& platform, platform::Listener& listener, int& requests) {
  const std::string body = R"({"message":"etcdserver: too many requests","code":8})";
  const std::string reply =
      "HTTP/1.1 429 Too Many Requests\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
  platform::Stream stream = co_await listener.accept(platform.control());
  const auto connection = etcd::in_plain_text(std::move(stream));
  for (ByteVector buffer(4096);;) {
    const std::size_t count = co_await connection->read_some(buffer);
    if (count == 0) co_return;
    ++requests;
    co_await connection->write(reply);
  }
}

TEST_F(EtcdTrouble, ARateLimitIsRetriedAndNotTakenForAFullDatabase) {
  run([&]() -> Task<void> {
    const auto listener = platform_.listen(loopback(), {});
    int requests = 0;
    platform::Scope scope(platform_, platform_.control());
    scope.spawn(rate_limit_everything(platform_, *listener, requests));
    EtcdConfig config;
    config.endpoints.push_back("http://" + to_string(listener->local()));
    config.patience = patience;
    Failure failure;
    try {
      Etcd decisions(platform_, config);
      co_await decisions.refresh();
    } catch (const Error& error) {
      failure = Failure(error.code(), error.detail());
    }
    co_await scope.join();
    EXPECT_EQ(failure.code, Errc::unreachable);
    EXPECT_THAT(failure.detail, HasSubstr("is rate limiting requests"));
    EXPECT_EQ(requests, 4);
  });
}

TEST_F(EtcdTrouble, AFullDatabaseRaisesAnAlarmAndCanStillBeRead) {
  const Servers servers(1, {"--quota-backend-bytes", "1"});
  run([&]() -> Task<void> {
    EtcdConfig config;
    config.endpoints = servers.urls();
    Etcd decisions(platform_, config);
    co_await until_there(platform_, decisions);
    const std::string before = co_await decisions.alarms();
    EXPECT_EQ(before, "");
    const Command command = claim("web");
    const ErrorCode error = co_await platform::native::error_of(decisions.decide(command));
    EXPECT_EQ(error, Errc::storage_full);
    const std::string after = co_await decisions.alarms();
    EXPECT_THAT(after, HasSubstr("alarm NOSPACE"));
    co_await decisions.refresh();
  });
}

}  // namespace
}  // namespace dwcp::acp::test
