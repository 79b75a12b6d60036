// Image files, through qemu-img and qemu-nbd. The format is always stated, never probed.
#pragma once

#include "hypervisor/libvirt/replication/context.hpp"
#include "hypervisor/libvirt/replication/nbd_client.hpp"
#include "hypervisor/libvirt/replication/tool.hpp"

namespace dwcp::libvirt::replicas {

struct Image {
  fs::path path;
  std::string format;
  std::string passphrase = {};                // empty: not encrypted
  std::shared_ptr<const Image> backing = {};  // null: as the image's header says; without a path: none
  // Of a raw network disk: its protocol's options as JSON. `path` then only names it, and `passphrase` is its secret.
  std::string network = {};
};

// These block. An encrypted image is created as qcow2, because unwritten space in a raw one does not read as zeros.
void create_image(const Context& context, const Image& image, Bytes size);
// `to` is new and large enough. Flattens a backing chain.
void copy_image(const Image& from, const Image& to);

// A qemu-nbd process and the connection to it. Blocking.
class OpenImage {
 public:
  enum class Mode : std::uint8_t { read, read_direct, write };  // a reader takes no lock
  OpenImage(const Context& context, const Image& image, Mode mode);
  NbdClient& client() { return *client_; }
  const fs::path& path() const { return path_; }
  // The image is unlocked afterwards.
  void close();
  // Lets a reader's server log out of its storage, unless that hangs. Ceph lists a killed one as a watcher for 30 s.
  void release();

 private:
  fs::path path_;
  std::unique_ptr<Tool> server_;
  std::unique_ptr<NbdClient> client_;
};

// Opens an image for writing, and resizes it first if necessary. New space reads as zeros.
std::shared_ptr<OpenImage> open_with_size(const Context& context, const Image& image, Bytes size);

class ImageSet final : public replication::Images {
 public:
  ImageSet(Context& context, std::vector<std::shared_ptr<OpenImage>> images)
      : context_(context), images_(std::move(images)) {}

  Task<void> read(std::size_t disk, std::vector<Extent> extents, std::shared_ptr<ByteVector> into) override;
  Task<ExtentPage> allocated(std::size_t disk, std::uint64_t offset) override;
  Task<void> write(std::size_t disk, std::vector<DiskWrite> writes) override;
  Task<void> flush() override;
  Task<void> close() override;

 private:
  Context& context_;
  std::vector<std::shared_ptr<OpenImage>> images_;
};

// NbdClient::extents() off the control executor.
Task<ExtentPage> list_extents(Context& context, std::shared_ptr<NbdClient> client, std::uint64_t offset);

}  // namespace dwcp::libvirt::replicas
