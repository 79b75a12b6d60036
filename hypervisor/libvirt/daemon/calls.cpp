#include "hypervisor/libvirt/daemon/calls.hpp"

#include <libvirt/virterror.h>

#include <array>

namespace dwcp::libvirt {

namespace {

// libvirt knows the network file systems of some makers, and takes all others for a host's own.
constexpr const char* unknown_storage =
    "; libvirt does not recognise the disks' file system as shared storage. With newer libvirt versions, set "
    "shared_filesystems in /etc/libvirt/qemu.conf on both hosts; all versions recognise NFS, CephFS, GFS2 and OCFS2";

}  // namespace

std::string with_remedy(int code, std::string reason) {
  return code == VIR_ERR_MIGRATE_UNSAFE ? reason + unknown_storage : reason;
}

void throw_last(ErrorCode code, const std::string& what) {
  const virErrorPtr last = virGetLastError();
  throw Error(Failure(
      code, what + ": " + (last && last->message ? with_remedy(last->code, last->message) : "libvirt gave no reason")));
}

std::string text_of(char* given) {
  const std::string text = given ? given : "";
  std::free(given);
  return text;
}

bool last_is_no_domain() {
  const virErrorPtr last = virGetLastError();
  return last && last->code == VIR_ERR_NO_DOMAIN;
}

Connection open_connection(const std::string& uri) {
  const virConnectPtr raw = virConnectOpen(uri.c_str());
  if (!raw) throw_last(Errc::unreachable, "the libvirt daemon at " + uri);
  return Connection(raw, [](virConnectPtr connection) { virConnectClose(connection); });
}

Domain look_up(virConnectPtr connection, const VmId& vm) {
  Domain domain(virDomainLookupByName(connection, vm.text.c_str()));
  if (!domain && !last_is_no_domain()) throw_last(Errc::hypervisor_failed, "looking up guest '" + vm.text + "'");
  return domain;
}

Domain must_find(virConnectPtr connection, const VmId& vm) {
  Domain domain = look_up(connection, vm);
  if (!domain) throw Error(Errc::not_found, "guest '" + vm.text + "'");
  return domain;
}

std::string uuid_of(virDomainPtr domain) {
  std::array<char, VIR_UUID_STRING_BUFLEN> uuid{};
  if (virDomainGetUUIDString(domain, uuid.data()) < 0) throw_last(Errc::hypervisor_failed, "reading a guest's UUID");
  return uuid.data();
}

Calls::Calls(std::string uri) : Calls(std::move(uri), threads) {}

Calls::Calls(std::string uri, std::size_t thread_count) : Calls(std::move(uri), thread_count, Lazy()) {
  idle_.push_back(open_connection(uri_));
}

Calls::Calls(std::string uri, std::size_t thread_count, Lazy) : uri_(std::move(uri)), pool_(thread_count) {
  // Errors are read where they happen; libvirt would print them as well.
  virSetErrorFunc(nullptr, [](void*, virErrorPtr) {});
  if (virInitialize() < 0) throw_last(Errc::internal, "libvirt cannot be initialised");
}

Calls::~Calls() { pool_.join(); }

Connection Calls::take() {
  for (;;) {
    Connection connection;
    {
      const std::lock_guard guard(changing_);
      if (idle_.empty()) break;
      connection = std::move(idle_.back());
      idle_.pop_back();
    }
    if (virConnectIsAlive(connection.get()) == 1) return connection;
    give_back(std::move(connection));
  }
  return open_connection(uri_);
}

// A connection that broke tells of all others, which were made before: none is kept.
void Calls::give_back(Connection connection) {
  const bool alive = virConnectIsAlive(connection.get()) == 1;
  std::vector<Connection> stale;  // closed after the mutex is released
  const std::lock_guard guard(changing_);
  if (alive) return idle_.push_back(std::move(connection));
  stale.swap(idle_);
  capabilities_.reset();
}

// The daemon looks at the whole host for them, each time, and that takes it an eighth of a second; it has others only
// after a restart, which ends all connections.
Capabilities Calls::capabilities(virConnectPtr connection) {
  {
    const std::lock_guard guard(changing_);
    if (capabilities_) return *capabilities_;
  }
  const std::string xml = text_of(virConnectGetCapabilities(connection));
  if (xml.empty()) throw_last(Errc::hypervisor_failed, "reading the host's capabilities");
  const std::lock_guard guard(changing_);
  return capabilities_.emplace(read_capabilities(xml));
}

}  // namespace dwcp::libvirt
