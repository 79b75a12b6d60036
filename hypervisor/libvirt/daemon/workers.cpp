#include "hypervisor/libvirt/daemon/workers.hpp"

#include <libvirt/libvirt-admin.h>

#include <span>

#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {
namespace {

// 0: the daemon does not tell.
unsigned max_workers_of(virAdmServerPtr server) {
  virTypedParameterPtr parameters = nullptr;
  int count = 0;
  unsigned workers = 0;
  if (virAdmServerGetThreadPoolParameters(server, &parameters, &count, 0) == 0)
    virTypedParamsGetUInt(parameters, count, VIR_THREADPOOL_WORKERS_MAX, &workers);
  virTypedParamsFree(parameters, count);
  return workers;
}

}  // namespace

std::filesystem::path admin_socket_of(const std::filesystem::path& daemon_socket) {
  constexpr std::string_view suffix = "-sock";
  std::string name = daemon_socket.filename();
  if (name.ends_with(suffix)) name.resize(name.size() - suffix.size());
  return daemon_socket.parent_path() / (name + "-admin-sock");
}

migration::WorkerPool read_worker_pool(const std::filesystem::path& admin_socket) {
  const std::string what = "reading max_workers at " + admin_socket.string();
  const std::string uri = "libvirtd:///system?socket=" + admin_socket.string();
  const std::unique_ptr<virAdmConnect, decltype(&virAdmConnectClose)> connection(virAdmConnectOpen(uri.c_str(), 0),
                                                                                 virAdmConnectClose);
  virAdmServerPtr* servers = nullptr;
  const int count = connection ? virAdmConnectListServers(connection.get(), &servers, 0) : -1;
  if (count < 0) throw_last(Errc::unreachable, what);
  migration::WorkerPool pool;
  for (virAdmServerPtr server : std::span(servers, static_cast<std::size_t>(count))) {
    if (std::string_view(virAdmServerGetName(server)) != "admin") pool.size = max_workers_of(server);
    virAdmServerFree(server);
  }
  std::free(static_cast<void*>(servers));
  if (pool.size == 0) throw Error(Errc::unreachable, what + ": the daemon does not report it");
  return pool;
}

}  // namespace dwcp::libvirt
