// The disks of guests that come to this host and go from it: what travels, where it lies, and what becomes of files
// when a guest does not come, or has gone. All functions block; from any thread.
#pragma once

#include <map>
#include <mutex>

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/disks/disk_choice.hpp"
#include "hypervisor/libvirt/disks/disk_records.hpp"
#include "hypervisor/libvirt/disks/disk_users.hpp"
#include "hypervisor/libvirt/host/room.hpp"
#include "hypervisor/libvirt/offer/description.hpp"

namespace dwcp::libvirt {

class HostDisks {
 public:
  struct Options {
    std::vector<std::filesystem::path> folders;  // where disks that travel may lie, or below
    std::filesystem::path state;                 // of the agent's own, and kept when the host restarts
    bool overcommit = false;                     // disks that may grow beyond the room that is left are taken, too
    Inventory* inventory = nullptr;              // outlives the object; null: all guests are asked each time
  };
  explicit HostDisks(Options options);

  // ---- at the source

  // Puts into `description` what the destination needs to know of the guest's disks, and of what the user wants. The
  // marks beside them are to last until it has looked. `random`: 16 hexadecimal digits.
  std::unique_ptr<SharedMarks> describe(virDomainPtr domain, DomainFacts facts, const migration::MoveOptions& options,
                                        const std::string& random, Description& description);
  // Before the guest's disks are copied. Takes media out of their drives where that was agreed.
  void leaves(virConnectPtr connection, const VmId& vm, const std::vector<Disk>& disks, const Agreement& agreed);

  // ---- at the destination

  // The guest's pending changes, less the added disks and media that are not the same storage on this host. Throws
  // Error(refused) if such a disk is to replace one of the running guest.
  std::string approve_pending(virConnectPtr connection, const Description& offered) const;
  // Decides which of the guest's disks travel, and makes their files. `copies_all`: MoveOptions::copy_disks of a source
  // that does not do as agreed. Throws Error(refused) naming the disk, what is wrong, and what would help.
  Agreement take_in(virConnectPtr connection, const VmId& vm, const Description& offered, bool copies_all);
  // The same decision, without creating anything.
  Agreement check(virConnectPtr connection, const VmId& vm, const Description& offered, bool copies_all) const;
  // The guest is about to run here for the first time: whatever happens to this agent, its files are its own.
  void arrives(const VmId& vm);

  // ---- at both

  // The guest runs here: it arrived, or was not moved, and then media go back into their drives. Throws
  // Error(hypervisor_failed).
  void stays(virConnectPtr connection, const VmId& vm);
  // It could not be let run. Files that were made for one that came go.
  void cannot_run(virConnectPtr connection, const VmId& vm);
  // It is not here any more: files that were made for it go, and those that it left are remembered.
  void is_gone(virConnectPtr connection, const VmId& vm);
  // It was refused: files that were made for it go. Another guest of its name may be here.
  void never_came(virConnectPtr connection, const VmId& vm);
  // After a restart: what a former life left undone.
  // Returns what went wrong; it is tried again after the next restart.
  std::vector<std::string> recover(virConnectPtr connection);

 private:
  Sight look(const Disk& disk) const;
  bool has_pending_disk(virConnectPtr connection, const Description& offered, const std::string& target) const;
  void check_place(const Disk& disk, const Description& offered, const std::vector<DiskUser>& users,
                   const std::optional<DiskRecord>& known) const;
  std::vector<DiskUser> users(virConnectPtr connection, Freshness freshness) const;
  void check_room(const std::vector<Disk>& coming) const;
  void keep(DiskRecord record);
  void forget(const VmId& vm);
  std::optional<DiskRecord> under_way(const VmId& vm) const;
  void claim(const VmId& vm, const std::vector<Disk>& coming);
  void release_claims(const VmId& vm);
  std::vector<Claim> claims_of_all() const;

  Options options_;
  DiskRecords records_;
  std::string boot_;
  std::mutex taking_in_;                              // held while one guest's paths and space are claimed
  mutable std::mutex changing_;                       // held for a moment: guests stand still while they wait for it
  std::map<std::string, DiskRecord> under_way_;       // by the guest's name
  std::map<std::string, std::vector<Claim>> claims_;  // of guests that come
};

}  // namespace dwcp::libvirt
