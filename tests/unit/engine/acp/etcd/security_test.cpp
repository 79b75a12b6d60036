// An etcd that wants certificates, or a user.
#include <gmock/gmock.h>

#include "tests/unit/engine/acp/etcd/servers.hpp"

namespace dwcp::acp::test {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

class EtcdSecurity : public WithEtcd {
 protected:
  // What refresh() says; empty: it is let in.
  Task<std::string> refusal(EtcdConfig config) {
    std::string why;
    try {
      Etcd decisions(platform_, config);
      co_await until_there(platform_, decisions);
    } catch (const Error& error) {
      why = error.code().message() + ": " + error.detail();
    }
    co_return why;
  }

  // Files NAME.crt and NAME.key, by an authority ca.crt.
  static void make_certificates(const std::filesystem::path& in) {
    const std::string quiet = " >>" + (in / "log").string() + " 2>&1", go = "cd " + in.string() + " && ";
    const std::string key = "openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes ";
    const auto shell = [&](const std::string& command) {
      ASSERT_EQ(std::system((go + command + quiet).c_str()), 0) << command;
    };
    shell(key + "-x509 -days 2 -subj /CN=authority -keyout ca.key -out ca.crt");
    shell(key + "-x509 -days 2 -subj /CN=stranger -keyout other.key -out other.crt");
    std::ofstream(in / "ext") << "subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth,clientAuth\n";
    for (const std::string name : {"server", "client"}) {
      shell(key + "-subj /CN=" + name + " -keyout " + name + ".key -out " + name + ".csr");
      shell("openssl x509 -req -days 2 -in " + name +
            ".csr -CA ca.crt -CAkey ca.key -CAcreateserial -extfile ext -out " + name + ".crt");
    }
  }
  static std::string text_of(const std::filesystem::path& file) {
    std::ifstream in(file);
    return {std::istreambuf_iterator<char>(in), {}};
  }
};

TEST_F(EtcdSecurity, CertificatesAreShownAndLookedAt) {
  const platform::native::TemporaryFolder folder;
  const auto& at = folder.path();
  make_certificates(at);
  const Servers servers(1,
                        {"--cert-file", at / "server.crt", "--key-file", at / "server.key", "--client-cert-auth",
                         "--trusted-ca-file", at / "ca.crt"},
                        "https://");
  run([&]() -> Task<void> {
    EtcdConfig config;
    config.endpoints = servers.urls();
    config.authorities = text_of(at / "ca.crt");
    config.certificate = text_of(at / "client.crt");
    config.key = text_of(at / "client.key");
    const std::string good = co_await refusal(config);
    EXPECT_EQ(good, "");

    EtcdConfig wrong_authority = config;
    wrong_authority.authorities = text_of(at / "other.crt");
    const std::string distrusted = co_await refusal(wrong_authority);
    EXPECT_THAT(distrusted, AllOf(HasSubstr("not trusted"), HasSubstr("the CA that issued it")));

    EtcdConfig stranger = config;
    stranger.certificate = text_of(at / "other.crt");
    stranger.key = text_of(at / "other.key");
    const std::string refused = co_await refusal(stranger);
    EXPECT_THAT(refused, HasSubstr("certificate"));
  });
}

TEST_F(EtcdSecurity, AFailedHandshakeLeadsToTheNextEndpoint) {
  const auto& at = folder_.path();
  make_certificates(at);
  const Servers good(1, {"--cert-file", at / "server.crt", "--key-file", at / "server.key"}, "https://");
  const Servers bad(1, {"--cert-file", at / "other.crt", "--key-file", at / "other.key"}, "https://");
  run([&]() -> Task<void> {
    EtcdConfig config;
    config.endpoints = bad.urls();
    config.authorities = text_of(at / "ca.crt");
    const std::string alone = co_await refusal(config);
    EXPECT_THAT(alone, HasSubstr("not trusted"));
    config.endpoints.push_back(good.url(0));
    const std::string together = co_await refusal(config);
    EXPECT_EQ(together, "");
  });
}

TEST_F(EtcdSecurity, TheTokenFollowsChangesToAuthentication) {
  const std::string key = folder_.path() / "jwt.key";
  ASSERT_EQ(std::system(("openssl ecparam -name prime256v1 -genkey -noout -out " + key).c_str()), 0);
  const Servers servers(1, {"--auth-token", "jwt,sign-method=ES256,priv-key=" + key, "--bcrypt-cost", "4"});
  const std::vector<std::pair<std::string, std::string>> steps{
      {"/v3/auth/user/add", R"({"name":"root","password":"secret"})"},
      {"/v3/auth/role/add", R"({"name":"root"})"},
      {"/v3/auth/user/grant", R"({"user":"root","role":"root"})"},
      {"/v3/auth/enable", "{}"},
      {"/v3/auth/role/add", R"({"name":"unrelated"})"},
      {"/v3/auth/disable", "{}"}};
  const EtcdConfig config{.endpoints = servers.urls(), .user = "root", .password = "secret"};
  run([&]() -> Task<void> {
    Etcd decisions(platform_, config);
    co_await until_there(platform_, decisions);
    for (const auto& [path, body] : steps) {
      etcd::Client administrator(platform_, config);
      co_await administrator.ask(path, body);
      const ErrorCode error = co_await platform::native::error_of(decisions.refresh());
      EXPECT_FALSE(error) << "after " << path << ": " << error.message();
    }
  });
}

TEST_F(EtcdSecurity, UsersAreNamedAndMayWriteWhereTheyAreLetTo) {
  const Servers servers(1);
  run([&]() -> Task<void> {
    EtcdConfig config;
    config.endpoints = servers.urls();
    Etcd first(platform_, config);
    co_await until_there(platform_, first);
    etcd::Client client(platform_, config);
    const std::vector<std::pair<std::string, std::string>> set_up{
        {"/v3/auth/user/add", R"({"name":"root","password":"secret"})"},
        {"/v3/auth/role/add", R"({"name":"root"})"},
        {"/v3/auth/user/grant", R"({"user":"root","role":"root"})"},
        {"/v3/auth/user/add", R"({"name":"dwcp","password":"right"})"},
        {"/v3/auth/enable", "{}"}};
    for (const auto& [path, body] : set_up) co_await client.ask(path, body);

    const std::string nobody = co_await refusal(config);
    EXPECT_THAT(nobody, AllOf(HasSubstr("not trusted"), HasSubstr("user and password")));
    config.user = "dwcp";
    config.password = "wrong";
    const std::string wrong = co_await refusal(config);
    EXPECT_THAT(wrong, AllOf(HasSubstr("not trusted"), HasSubstr("'dwcp'")));
    config.password = "right";
    const std::string not_let = co_await refusal(config);
    EXPECT_THAT(not_let, HasSubstr("role grant-permission ROLE --prefix=true readwrite /dwcp/default/"));
    config.user = "root";
    config.password = "secret";
    const std::string good = co_await refusal(config);
    EXPECT_EQ(good, "");
  });
}

TEST_F(EtcdSecurity, WhatCannotWorkIsSaidAtOnce) {
  const auto objection = [&](EtcdConfig config) -> std::string {
    try {
      const Etcd decisions(platform_, std::move(config));
    } catch (const Error& error) {
      return error.detail();
    }
    return "";
  };
  EXPECT_THAT(objection({}), HasSubstr("no endpoints"));
  EXPECT_THAT(objection({.endpoints = {"https://10.0.0.1"}}), HasSubstr("no CA certificate"));
  EXPECT_THAT(objection({.endpoints = {"http://etcd-1"}}), HasSubstr("use an IP address"));
  EXPECT_THAT(objection({.endpoints = {"http://10.0.0.1"}, .cluster = "a/b"}), HasSubstr("'a/b'"));
  EXPECT_THAT(objection({.endpoints = {"https://10.0.0.1"}, .authorities = "no PEM"}), HasSubstr("(PEM)"));
}

}  // namespace
}  // namespace dwcp::acp::test
