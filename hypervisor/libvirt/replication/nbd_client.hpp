// A pipelined NBD client on a UNIX socket, over libnbd. Blocking; one call at a time.
#pragma once

#include <deque>

#include "engine/replication/port.hpp"
#include "hypervisor/libvirt/replication/files.hpp"

struct nbd_handle;

namespace dwcp::libvirt::replicas {

using replication::DiskWrite;
using replication::Extent;
using replication::ExtentPage;

// Throws Error(storage_failed) or Error(storage_full), also if the server is silent for too long. After an error every
// call fails, so a flush never vouches for lost writes.
class NbdClient {
 public:
  struct Export {
    fs::path socket;
    std::string subject;  // for messages
    std::string name = {}, bitmap = {};
    std::chrono::milliseconds silence_max = std::chrono::minutes(2);
  };
  struct Read {
    std::uint64_t offset;
    MutableByteSpan into;
  };
  explicit NbdClient(const Export& from);

  Bytes size() const { return size_; }
  void read(const std::vector<Extent>& extents, ByteVector& into);
  void read(const std::vector<Read>& reads);
  void write(const std::vector<DiskWrite>& writes);
  void flush();
  // What Export::bitmap marks or, without one, what may be nonzero. A connection serves only one of them, because QEMU
  // would compute both for each request, and allocation is slow on large disks.
  ExtentPage extents(std::uint64_t offset, std::uint64_t end = ~std::uint64_t{0});
  void disconnect();

 private:
  nbd_handle* handle();
  [[noreturn]] void fail(int error = 0);
  void poll();
  void submit(std::int64_t cookie);
  void await(std::size_t remaining = 0);

  std::string subject_;
  std::chrono::milliseconds silence_max_;
  std::unique_ptr<nbd_handle, void (*)(nbd_handle*)> handle_;
  std::deque<std::uint64_t> in_flight_;
  Bytes size_{0};
};

}  // namespace dwcp::libvirt::replicas
