// TLS as etcd's users have it: certificates of an authority of their own, for names and addresses. (Hosts of dwcp know
// each other by names that are dwcp's: engine/security.)
#include <openssl/x509v3.h>

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/ssl/impl/src.hpp>

#include "engine/acp/etcd/layered.hpp"

namespace dwcp::acp::etcd {
namespace {

namespace ssl = asio::ssl;
using TlsLayer = ssl::stream<platform::Stream>;

void take(const ErrorCode& error, const std::string& what) {
  if (error) throw Error(Errc::bad_configuration, what + " (PEM) cannot be used: " + error.message());
}

}  // namespace

template <>
void Layered<TlsLayer>::end(const ErrorCode& error) {
  if (error == asio::error::eof || error == ssl::error::stream_truncated) return;
  // TLS 1.3 judges the client's certificate after the handshake.
  if (error.category() == asio::error::get_ssl_category())
    throw Error(Errc::untrusted, "etcd refuses our certificate: " + error.message() +
                                     "; expected a certificate from a CA in its --trusted-ca-file");
  throw boost::system::system_error(error);
}

struct TlsContext::State {
  ssl::context context{ssl::context::tls_client};
};

TlsContext::TlsContext(const std::string& authorities, const std::string& certificate, const std::string& key)
    : state_(std::make_unique<State>()) {
  ssl::context& context = state_->context;
  ErrorCode error;
  SSL_CTX_set_min_proto_version(context.native_handle(), TLS1_2_VERSION);
  context.add_certificate_authority(asio::buffer(authorities), error);
  take(error, "the CA certificate for etcd");
  if (certificate.empty() != key.empty())
    throw Error(Errc::bad_configuration,
                "the client certificate for etcd and its key belong together; give both, or neither");
  if (certificate.empty()) return;
  context.use_certificate_chain(asio::buffer(certificate), error);
  take(error, "the certificate for etcd");
  context.use_private_key(asio::buffer(key), ssl::context::pem, error);
  take(error, "the key of the certificate for etcd");
}

TlsContext::~TlsContext() = default;

Task<std::shared_ptr<Connection>> TlsContext::secure(platform::Platform& platform, platform::Stream stream,
                                                     Address address) {
  const auto connection = std::make_shared<Layered<TlsLayer>>(std::move(stream), state_->context);
  TlsLayer& layer = connection->layer();
  SSL* const handle = layer.native_handle();
  X509_VERIFY_PARAM* const expected = SSL_get0_param(handle);
  X509_VERIFY_PARAM_set_time(expected, platform.wall_time().time_since_epoch().count());
  ErrorCode is_name;
  asio::ip::make_address(address.host, is_name);
  if (is_name) {
    SSL_set_tlsext_host_name(handle, address.host.c_str());
    X509_VERIFY_PARAM_set1_host(expected, address.host.c_str(), 0);
  } else {
    X509_VERIFY_PARAM_set1_ip_asc(expected, address.host.c_str());
  }
  layer.set_verify_mode(ssl::verify_peer);
  ErrorCode error;
  co_await layer.async_handshake(ssl::stream_base::client, asio::redirect_error(asio::use_awaitable, error));
  if (!error) co_return connection;
  if (error == asio::error::operation_aborted) throw boost::system::system_error(error);
  if (const long why = SSL_get_verify_result(handle); why != X509_V_OK)
    throw Error(Errc::untrusted, "the certificate of etcd at " + to_string(address) +
                                     " failed verification: " + X509_verify_cert_error_string(why) +
                                     "; configure the CA that issued it, and use a name that it contains");
  // A proxy in front of a dead member accepts the connection and closes it.
  throw Error(error.category() == asio::error::get_ssl_category() ? Errc::untrusted : Errc::unreachable,
              "TLS with etcd at " + to_string(address) + " failed: " + error.message() +
                  "; it may require a client certificate from a CA that it trusts, or use plain text (http://)");
}

}  // namespace dwcp::acp::etcd
