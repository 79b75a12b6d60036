// Asks one etcd, at whichever of its endpoints answers.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "engine/acp/etcd/connection.hpp"
#include "engine/acp/etcd/etcd.hpp"
#include "engine/acp/etcd/messages.hpp"

namespace dwcp::acp::etcd {

class Client {
 public:
  // Throws Error(bad_configuration).
  Client(platform::Platform& platform, EtcdConfig config);

  // Every request may reach etcd twice. Throws Error(unreachable) when no endpoint has answered: it is not known
  // whether the request had an effect. Throws Error(untrusted), Error(refused), Error(storage_full),
  // Error(version_mismatch), and Error(not_found) for a revision that etcd does not have.
  Task<std::string> ask(std::string path, std::string body);
  // Hands over line after line, until nothing comes for `silence`, or the connection ends. Throws as ask().
  Task<void> listen(std::string path, std::string body, Duration silence, std::function<void(std::string_view)> line);
  // Counts the connections that ask() has lost. After each, etcd may be one that was restored from a snapshot.
  std::uint64_t disconnects() const { return disconnects_; }

 private:
  using ConnectionPtr = std::shared_ptr<Connection>;
  struct Reply {
    unsigned status = 0;
    std::string body;
  };

  Task<ConnectionPtr> connect(std::size_t endpoint);
  Task<std::string> ask_at(std::size_t endpoint, std::string path, std::string body);
  Task<Reply> exchange(std::size_t endpoint, std::string path, std::string body);
  Task<std::string> token(std::size_t endpoint);
  std::string request(std::size_t endpoint, const std::string& path, const std::string& body) const;
  Error refusal(std::size_t endpoint, const Reply& reply) const;

  platform::Platform& platform_;
  const EtcdConfig config_;
  std::vector<Address> endpoints_;
  std::optional<TlsContext> tls_;
  std::uint64_t disconnects_ = 0;
  std::size_t preferred_ = 0;                                    // the last one that answered
  std::map<std::size_t, std::vector<ConnectionPtr>> waiting_{};  // connections that can be used again, by endpoint
  std::optional<std::string> token_;  // none: not known yet; empty: authentication is disabled
};

}  // namespace dwcp::acp::etcd
