// The definitions of all of a host's domains, without waiting for a migration's job lock. Reading a definition takes
// the domain's job, and an incoming migration holds that for as long as it is staged. So definitions are cached until
// libvirt reports a change, and a locked domain is described by what libvirt tells without the job. Thread-safe.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "hypervisor/libvirt/daemon/events.hpp"

namespace dwcp::libvirt {

struct KnownDomain {
  std::string name;
  std::vector<std::string> definitions;  // the live and the persistent one; of a locked domain, as last read
  std::vector<std::string> disk_paths;   // of a locked domain: what it has open now
};

enum class Freshness {
  cached,   // Events arrive late, and some changes cause none. Never overwrite or delete by this.
  current,  // Every domain that is not locked is read again.
};

class Inventory {
 public:
  // Without a URI it has no subscription, and so reads every domain each time.
  explicit Inventory(std::string uri = {});
  ~Inventory();
  Inventory(const Inventory&) = delete;
  Inventory& operator=(const Inventory&) = delete;

  // Called like a DomainEvents::Listener, but never after this function has replaced it or the inventory is destroyed.
  void set_listener(std::function<void(const VmId&)> listener);

  // Blocking. Throws Error(hypervisor_failed) if a domain's disks cannot be known.
  std::vector<KnownDomain> domains(virConnectPtr connection, Freshness freshness);
  // Blocking. Renews the subscription after a restart of the daemon, and reads the changed domains that are not locked.
  void refresh(virConnectPtr connection);

 private:
  struct Entry {
    std::vector<std::string> definitions;
    unsigned id = 0;
    std::uint64_t read_at = 0, changed_at = 0;  // on the scale of Cache::changes
  };
  // Shared with the event thread. The mutex is never held across a libvirt call.
  struct Cache {
    std::mutex mutex;
    std::map<std::string, Entry> entries;  // by UUID
    std::uint64_t changes = 0, subscribed_at = 0;
    std::function<void(const VmId&)> listener;
  };
  struct Cached {
    std::vector<std::string> definitions;
    bool is_unchanged = false;
  };

  void subscribe();
  std::vector<Domain> list(virConnectPtr connection);
  Cached cached(virDomainPtr domain) const;
  std::vector<std::string> read(virDomainPtr domain);

  const std::string uri_;
  const std::shared_ptr<Cache> cache_;
  std::shared_ptr<DomainEvents> events_;  // under the cache's mutex
};

}  // namespace dwcp::libvirt
