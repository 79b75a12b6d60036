// What the source's libvirt may have the daemon here do: what was said of the guest before, and checked. Of foreign
// bytes (remote_protocol.x gives the calls' layouts); pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/error.hpp"

namespace dwcp::libvirt {

struct Approval {
  std::string vm;
  std::string xml;                    // of its domain, as it was described
  std::string connection;             // the URI under which the daemon is opened
  std::string stream_uri, disks_uri;  // where QEMU listens
  std::vector<std::string> disks;     // targets that may be written to
  std::string pending_xml = {};       // changes for the next start that this host has checked
  std::string listen_address = {};    // of the direct path; empty: it is not used
};

// What of a host a domain's XML names: files, devices, networks, sockets, and arguments for QEMU. Empty when it cannot
// be read.
std::set<std::string> named_resources(const std::string& domain_xml);

// Of a call that is a part of a migration. Errors: refused, naming what differs from the approval. A definition for
// later starts is cut down to what was approved (next_definition.hpp); `dropped` says what was removed.
Result<void> hold_to(const Approval& approval, ByteVector& call, std::string& dropped);

}  // namespace dwcp::libvirt
