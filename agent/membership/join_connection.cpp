#include "agent/membership/join_connection.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <array>
#include <memory>

#include "engine/amst/transport.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::agent {
namespace {

constexpr std::chrono::seconds patience{10};
constexpr std::size_t answer_max = 1024 * 1024;
constexpr unsigned char http_protocol[] = {8, 'h', 't', 't', 'p', '/', '1', '.', '1'};

template <auto Free>
struct Freed {
  template <class T>
  void operator()(T* object) const {
    Free(object);
  }
};

// OpenSSL's callback: the invitation is the application's data.
int use_invitation(SSL* ssl, const EVP_MD*, const unsigned char** id, std::size_t* id_size, SSL_SESSION** session) {
  const auto& invitation = *static_cast<const security::Invitation*>(SSL_get_app_data(ssl));
  *id = reinterpret_cast<const unsigned char*>(invitation.id.data());
  *id_size = invitation.id.size();
  *session = security::session_of(ssl, invitation.secret);
  return *session ? 1 : 0;
}

[[noreturn]] void refused(const platform::Endpoint& at) {
  ERR_clear_error();
  throw Error(Errc::untrusted, "the agent at " + to_string(at) +
                                   " does not know this token: a token is valid once, for an hour, on the host that "
                                   "issued it; run 'dwcp cluster invite' there for a new one");
}

[[noreturn]] void silent(const platform::Endpoint& at) {
  ERR_clear_error();
  throw Error(Errc::timed_out, "connected to " + to_string(at) + ", but got no response for " +
                                   std::to_string(patience.count()) + " s; check that this is an agent's address");
}

// Sends what OpenSSL has written, then feeds it the next bytes. Returns false at the end of the connection.
Task<bool> exchange_records(platform::Platform& platform, amst::Transport& transport, SSL* ssl, platform::Endpoint at) {
  std::array<char, 16 * 1024> buffer{};
  amst::ByteCounter sent{0};
  try {
    for (std::size_t count = 0; BIO_read_ex(SSL_get_wbio(ssl), buffer.data(), buffer.size(), &count) == 1;) {
      const std::array<asio::const_buffer, 1> records{asio::buffer(buffer, count)};
      co_await platform::with_deadline(platform, patience, "a write", amst::write_all(transport, records, sent));
    }
    const platform::ReadBuffers into(asio::buffer(buffer));
    std::size_t count = co_await platform::with_deadline(platform, patience, "a read", transport.read_some(into));
    co_return BIO_write_ex(SSL_get_rbio(ssl), buffer.data(), count, &count) == 1;
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    if (error.code() == Errc::timed_out) silent(at);
  }
  co_return false;
}

Task<std::shared_ptr<amst::Transport>> connect_to_agent(platform::Platform& platform, platform::Endpoint at) {
  try {
    const platform::StreamOptions options;
    platform::Stream stream = co_await platform::with_deadline(platform, patience, "a connection",
                                                               platform.connect(at, options, platform.control()));
    co_return amst::over_tcp(std::move(stream));
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    throw Error(Errc::unreachable, "no agent answers at " + to_string(at) + ": " + error.code().message());
  }
}

}  // namespace

Task<std::string> ask_to_join(platform::Platform& platform, platform::Endpoint at, security::Invitation invitation,
                              JoinRequest request) {
  const auto transport = co_await connect_to_agent(platform, at);
  const std::unique_ptr<SSL_CTX, Freed<SSL_CTX_free>> context(SSL_CTX_new(TLS_client_method()));
  // The suite whose hash belongs to the secret.
  if (!context || SSL_CTX_set_min_proto_version(context.get(), TLS1_3_VERSION) != 1 ||
      SSL_CTX_set_ciphersuites(context.get(), "TLS_AES_128_GCM_SHA256") != 1)
    throw Error(Errc::internal, "TLS 1.3 is not available");
  SSL_CTX_set_psk_use_session_callback(context.get(), use_invitation);
  const std::unique_ptr<SSL, Freed<SSL_free>> ssl(SSL_new(context.get()));
  // Whoever does not know the secret proves nothing, whatever certificate it may show.
  SSL_set_verify(ssl.get(), SSL_VERIFY_PEER, nullptr);
  SSL_set_app_data(ssl.get(), &invitation);
  SSL_set_alpn_protos(ssl.get(), http_protocol, sizeof http_protocol);
  SSL_set_bio(ssl.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  while (SSL_connect(ssl.get()) != 1) {
    if (!SSL_want_read(ssl.get())) refused(at);
    const bool open = co_await exchange_records(platform, *transport, ssl.get(), at);
    if (!open) refused(at);
  }
  if (SSL_session_reused(ssl.get()) != 1) refused(at);
  const std::string text = request(transport->local().address);
  std::size_t count = 0;
  if (SSL_write_ex(ssl.get(), text.data(), text.size(), &count) != 1) refused(at);
  std::string answer;
  std::array<char, 16 * 1024> buffer{};
  for (bool open = true; open && answer.size() < answer_max;) {
    if (SSL_read_ex(ssl.get(), buffer.data(), buffer.size(), &count) == 1)
      answer.append(buffer.data(), count);
    else if (SSL_want_read(ssl.get()))
      open = co_await exchange_records(platform, *transport, ssl.get(), at);
    else
      open = false;
  }
  ERR_clear_error();
  transport->close();
  co_return answer;
}

}  // namespace dwcp::agent
