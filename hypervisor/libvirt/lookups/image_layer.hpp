// Where one raw or qcow2 image keeps a guest's blocks (QEMU's docs/interop/qcow2.rst). It reads only the tables that
// are asked for, so its cost does not grow with the image. Blocking and thread-safe.
#pragma once

#include <array>
#include <mutex>
#include <optional>
#include <unordered_map>

#include "engine/lookup/port.hpp"
#include "hypervisor/libvirt/lookups/direct_reads.hpp"
#include "hypervisor/libvirt/replication/files.hpp"

namespace dwcp::libvirt {

constexpr std::uint64_t image_size_max = std::uint64_t{1} << 52;  // that a lookup's location can name

struct ImageName {
  std::filesystem::path path;
  std::string format;
};

// Throws Error(storage_failed), also for an image with features that it cannot follow.
class ImageLayer {
 public:
  struct Place {
    enum class Kind : std::uint8_t { data, zero, compressed, absent } kind;
    std::uint64_t length;      // from the offset that was asked for
    std::uint64_t offset = 0;  // of data, in the file
  };

  // `is_direct`: bypasses the page cache.
  ImageLayer(ImageName name, bool is_direct);

  const ImageName& name() const { return name_; }
  int descriptor() const { return file_.get(); }
  Bytes size() const { return Bytes(size_); }
  const std::optional<ImageName>& backing() const { return backing_; }

  Place locate(std::uint64_t offset);
  // What this image holds itself.
  lookup::Allocation allocated(std::uint64_t offset);

 private:
  struct alignas(direct_alignment) Page {
    std::array<std::byte, direct_alignment> bytes{};
  };

  Page read_page(std::uint64_t offset) const;
  void parse_header(ByteSpan header);
  void parse_backing(ByteSpan header, std::size_t extensions_at);
  std::uint64_t table_entry(std::uint64_t table, std::uint64_t index);
  Place without_holes(Place place) const;
  [[noreturn]] void refuse(const std::string& feature) const;

  const ImageName name_;
  const replicas::Descriptor file_;
  std::uint64_t size_ = 0, l1_offset_ = 0, l1_size_ = 0;
  unsigned cluster_bits_ = 0;  // 0: raw
  std::optional<ImageName> backing_;
  std::mutex mutex_;
  std::unordered_map<std::uint64_t, std::array<std::byte, direct_alignment>> tables_;  // by offset
};

}  // namespace dwcp::libvirt
