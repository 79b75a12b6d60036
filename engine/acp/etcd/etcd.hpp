// Decisions by an etcd that is there already (3.4 or later), over its JSON gateway. Where hosts of dwcp decide
// themselves: engine/acp/service.
//
//   acp::Etcd decisions(platform, {.endpoints = {"https://10.0.0.1:2379", ...}, .cluster = "paris", .authorities =
//   pem}); scope.spawn(decisions.run());
#pragma once

#include <memory>

#include "engine/acp/core/decisions.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::acp {

// Where a name is. Throws Error(not_found).
using FindAddress = std::function<Task<std::vector<platform::Endpoint>>(std::string host, std::uint16_t port)>;

struct EtcdConfig {
  std::vector<std::string> endpoints;  // "https://etcd-1.example:2379", or http://; of one etcd, asked in this order
  std::string cluster = "default";     // its entries are below /dwcp/CLUSTER/
  // PEM texts. Of https:// the authority of its certificates is needed; a certificate where etcd asks for one.
  std::string authorities = {}, certificate = {}, key = {};
  // Where etcd has users. Its gateway knows none by their certificates.
  std::string user = {}, password = {};
  FindAddress find = {};                        // none: endpoints are addresses
  Duration patience = std::chrono::seconds(3);  // with each endpoint that says nothing
};

class Etcd final : public Decisions {
 public:
  // The platform outlives it. Throws Error(bad_configuration).
  Etcd(platform::Platform& platform, EtcdConfig config);
  ~Etcd() override;
  Etcd(const Etcd&) = delete;
  Etcd& operator=(const Etcd&) = delete;

  // Follows what others decide, until cancelled. decide() and refresh() work without it; then known() is as old as the
  // last one of them.
  Task<void> run();

  // Beside what Decisions say: Error(untrusted), Error(refused) and Error(storage_full) for an etcd that lets nobody
  // in, or writes nothing; what an operator can do about it is in their words.
  Task<Answer> decide(Command command) override;
  Task<void> refresh() override;
  const Registry& known() const override;

  // etcd's active alarms with their remedies; empty: none. Under NOSPACE, refresh() succeeds and decide() fails.
  // Each call adds an entry to etcd's log. Throws as refresh().
  Task<std::string> alarms();

 private:
  struct Inside;
  std::unique_ptr<Inside> inside_;
};

}  // namespace dwcp::acp
