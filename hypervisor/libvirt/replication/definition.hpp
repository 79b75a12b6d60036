// Reads and rewrites a guest's domain XML for replication, failover and drills. Pure.
#pragma once

#include <pugixml.hpp>

#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt::replicas {

void append_encryption(pugi::xml_node source, const DiskEncryption& encryption);
// Of a <disk> or <backingStore> itself.
DiskEncryption encryption_of(pugi::xml_node layer);

class Definition {
 public:
  // Throws Error(protocol_error).
  explicit Definition(const std::string& xml);
  std::string xml() const;
  pugi::xml_node domain() const { return document_.child("domain"); }
  pugi::xml_node devices() const { return domain().child("devices"); }
  std::string name() const { return domain().child_value("name"); }
  std::string uuid() const { return domain().child_value("uuid"); }
  // Null if there is none.
  pugi::xml_node disk_element(const std::string& target) const;

  // The disks that are replicated, of any source type. A disk with an encrypted backing image counts as encrypted.
  std::vector<Disk> writable_disks() const;
  // Why the guest cannot be replicated; empty if it can.
  std::string replication_obstacle() const;

  // Adds the writable disks that only the running guest has, and removes those that it does not have yet.
  void match_disks(const Definition& live);
  // Makes the disk a plain file, or an overlay on `backing`.
  void set_source(const Disk& disk, const Disk* backing = nullptr);
  void remove_disk(const std::string& target);
  void eject(const std::string& target);
  void set_nvram(const std::string& path);
  void use_default_tpm_directory();
  // Gives the guest a new identity, and removes every device that reaches the network or the host.
  void isolate(const std::string& name, const std::string& uuid, const std::string& serial_log);

 private:
  pugi::xml_document document_;
};

}  // namespace dwcp::libvirt::replicas
