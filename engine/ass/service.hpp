// Soft state of a cluster: which hosts are there, and what each says of itself. Every host runs one Service; they speak
// by datagrams, and each knows all the others within seconds. Nothing here is a decision: it may be stale, and says how
// stale.
//
//   ass::Service soft(platform, {.name = "host-a", .listen = at, .credentials = store});
//   soft.join(endpoints_of_some_others);
//   scope.spawn(soft.run());
//   soft.publish("guests", bytes);
//   for (const ass::Member& member : soft.members()) ...
//
// Everything on Platform::control().
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "engine/ass/member.hpp"
#include "engine/platform/platform.hpp"
#include "engine/security/credentials.hpp"

namespace dwcp::ass {

struct Config {
  std::string cluster = "default";
  std::string name;           // of this host, unique in the cluster; with credentials it is the certificate's
  platform::Endpoint listen;  // for datagrams
  // Where the others reach it; none: at the addresses from which it reaches them.
  std::vector<platform::Endpoint> endpoints = {};
  // Null: plain text. Datagrams and records are then signed by nobody, and those that are signed are not taken.
  std::shared_ptr<security::CredentialStore> credentials = {};
};

class Service {
 public:
  // What changed: a section of the host, or, with an empty one, its state or its endpoints. What it refers to may be
  // asked for at once.
  using OnChange = std::function<void(const std::string& host, const std::string& section)>;

  // The platform outlives the service. Throws Error(bad_configuration).
  Service(platform::Platform& platform, Config config);
  ~Service();
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;

  // Serves until it is cancelled, or until leave() is done. Once in a service's life. Throws when `listen` cannot be
  // had.
  Task<void> run();

  // Tells the others. The same bytes again cost nothing; what changes several times within a third of a second is told
  // once. Throws Error(out_of_budget) when a name, the bytes or the number of sections are beyond their bounds.
  void publish(std::string_view section, ByteVector bytes);

  // All that are known, this host too, by name. Of the dead, those of the last three days.
  std::vector<Member> members() const;
  std::optional<Member> member(std::string_view name) const;
  // None: the host is not known, or has no such section.
  std::optional<Section> section(std::string_view host, std::string_view name) const;
  void on_change(OnChange callback);

  // Where some hosts of the cluster listen: they are called until they are members. May be called again, with others.
  void join(std::vector<platform::Endpoint> endpoints);
  // Tells the others that this host goes, and ends run(). They take it for dead at once.
  Task<void> leave();

 private:
  struct Inside;
  const std::shared_ptr<Inside> inside_;  // shared with the tasks of run()
};

}  // namespace dwcp::ass
