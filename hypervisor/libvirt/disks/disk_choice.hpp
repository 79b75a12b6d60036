// Which of a guest's disks travel with it. The source says what the user wants and what it sees of its disks; the
// destination looks whether it has the same ones, and decides; the source copies what was agreed, and nothing else.
#pragma once

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/host/shared_marks.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {

// ---- at the source

// Applies what the user said to the guest's disks. Throws Error(bad_value) where a disk that is named cannot be moved
// so, saying why.
void apply_choice(DomainFacts& facts, const migration::MoveOptions& options);

// ---- at the destination

struct Sight {
  bool exists = false;  // something lies there under the disk's path
  Sharing sharing = Sharing::unknown;
  bool may_appear = false;  // a libvirt hook may activate it when QEMU starts
};

enum class Fate { travels, stays, ejected, refused };
struct Verdict {
  Fate fate = Fate::refused;
  std::string why = {};  // it is refused, and what would help
};
// `copy_storage`, `eject`: what the user said of all disks.
Verdict judge(const Disk& disk, const Sight& sight, bool copy_storage, bool eject);
// The same for a source that copies what it likes, network storage among it, and does not hear what is agreed.
Verdict judge_of_old_source(const Disk& disk, const Sight& sight);

// ---- what the destination answers (IncomingGuest::agreed())

struct Agreement {
  std::vector<std::string> copy = {}, eject = {};  // targets: "vda"
  bool zstd = false;                               // its libvirt lets QEMU's parallel streams be compressed so
  bool keeps_state = false;           // it supports mappings, checkpoints, and guests that are paused or off
  std::vector<std::string> map = {};  // the rules of the request, then the destination's own
  // If the direct path was offered: the endpoint where QEMU will listen, or why it will not.
  std::string direct = {}, direct_obstacle = {};
  bool difference = false;     // it has a replica, and accepts Purpose::disk_difference
  bool marks = false;          // it accepts Purpose::marks
  bool deflates = false;       // it has recorded Description::balloon_size
  bool acknowledges = false;   // its QEMU sends the switchover acknowledgement
  bool reads_bitmaps = false;  // the checkpoints' bitmaps in the stream do not end encoding
  bool prepared_by_hook = false;
  friend bool operator==(const Agreement&, const Agreement&) = default;
};
std::string to_text(const Agreement& agreement);
// Of foreign bytes. Errors: protocol_error.
Result<Agreement> parse_agreement(const std::string& text);
// Whether who gave that answer takes a migration with DiskChoice::sync_writes. Older agents do not.
bool lets_writes_wait(const std::string& answer);

// At the source: what is done of it. `answer` is empty where the destination's agent gives none: then what the user
// asked for travels. Throws Error(protocol_error) when the destination wants a disk that must not be copied.
Agreement settle(const std::vector<Disk>& disks, const std::string& answer);

// Whether every disk that the guest writes to is copied, or it has none: then either host's copy is whole, whatever the
// guest does at the other.
bool all_written_are_copied(const DomainFacts& facts, const Agreement& agreed);

}  // namespace dwcp::libvirt
