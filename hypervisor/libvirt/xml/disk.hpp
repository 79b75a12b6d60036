// One disk of a guest: what the source tells of it, and what the destination judges it by.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/units.hpp"

namespace dwcp::libvirt {

enum class DiskUse : std::uint8_t {
  own,        // the guest alone writes to it
  shareable,  // several guests may, at once
  read_only
};
enum class DiskWish : std::uint8_t { none, copy, keep };  // what the user said of it by name

// What tells a file from one of the same path on another host.
struct FileStamp {
  std::uint64_t inode = 0;
  Bytes size{0};
  std::int64_t modified_ns = 0;
  friend bool operator==(const FileStamp&, const FileStamp&) = default;
};

// A disk's <encryption> element.
struct DiskEncryption {
  std::string format = {};                          // "luks"; empty: not encrypted
  std::string secret_uuid = {}, secret_usage = {};  // either names the libvirt secret
  bool in_backing_chain = false;                    // a backing image is encrypted
};

struct Disk {
  std::string target = {};  // "vda"
  std::string path = {};    // of a file or block device on the host
  std::string format = {};  // "raw", "qcow2"
  bool file = true;         // not a block device
  bool travels = false;     // where the destination does not say what does
  Bytes capacity{0};        // as the guest sees it
  Bytes allocation{0};      // on the source's storage
  DiskUse use = DiskUse::own;
  DiskWish wish = DiskWish::none;
  bool removable = false;                 // a CD or floppy drive's medium
  std::string network = {};               // how the source reaches it ("nfs", "iscsi"); empty: it is local there
  std::string mark = {};                  // of a file: the name of the mark beside it; empty: none could be written
  FileStamp stamp = {};                   // of a file
  std::vector<std::string> names = {};    // of a block device, the same on every host that sees it (device_names.hpp)
  std::vector<std::string> beneath = {};  // backing files
  unsigned snapshots = 0;                 // within the image
  std::string pool = {}, volume = {};     // of libvirt's storage, where the domain names them instead of a path
  DiskEncryption encryption = {};
};
inline bool is_encrypted(const Disk& disk) { return !disk.encryption.format.empty(); }
inline std::string name_of(const Disk& disk) { return "disk " + disk.target + " (" + disk.path + ")"; }

// Storage that QEMU reaches by itself, without a path on the host: it never travels.
struct RemoteDisk {
  std::string target;
  std::string kind;  // "rbd storage in the network"
  DiskUse use = DiskUse::own;
};

}  // namespace dwcp::libvirt
