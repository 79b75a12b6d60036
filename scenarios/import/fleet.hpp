// Hosts, VMs and links, as far as the sources know them.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/error.hpp"
#include "engine/base/units.hpp"
#include "scenarios/import/ledger.hpp"

namespace dwcp::importer {

constexpr const char* default_site = "default";  // of hosts without one, if others have one

struct Options {
  std::string name = "imported/fleet";
  std::string evacuate;                 // NAME, or host=NAME, rack=NAME, site=NAME; empty: the fullest host
  std::vector<std::string> columns;     // FIELD=HEADER[:UNIT]
  std::string decimal;                  // "point" or "comma"; empty: detect it
  std::string latency_unit, rate_unit;  // of bare numbers in topologies
  bool one_way = false, local_disks = false, powered_off = false, group = false;
  bool strict = false;         // a bad row is an error instead of a note
  std::string shared_storage;  // "everywhere", "site" or "cluster"; empty: unknown
  std::string scope;           // the same words, for how far VMs may move; empty: as `shared_storage`, or "cluster"
  unsigned spare_hosts = 0;
  double overcommit = 1;
  // For what no source says.
  std::optional<Bytes> host_memory;
  std::optional<unsigned> host_cores;
  std::optional<BitRate> port_rate, uplink_rate, wan_rate, dirty_rate;
  std::optional<Duration> wan_delay;
};

struct Source {
  std::string name, bytes;
  std::string host = {};          // of the libvirt domains in it
  bool may_be_unrelated = false;  // it was only found in a directory, so it is skipped if it cannot be read
  bool was_found = false;         // likewise, but it is skipped only if it has no table of a known kind
};

struct FleetHost {
  std::string name, site, rack;
  std::string cluster;  // of vSphere; stands in for an unknown rack
  std::optional<Bytes> memory;
  std::optional<unsigned> cores;
  std::optional<BitRate> port, uplink;
  std::optional<Duration> port_delay;
  std::vector<std::string> labels;
  bool listed = false;  // in a table of hosts
  bool closed = false;  // accepts no guests
  bool is_spare = false;
  std::string pool;   // its VMs stay among the hosts that have the same; empty: none
  Bytes reserved{0};  // by containers
};

// An OpenStack flavor.
struct Flavor {
  std::optional<Bytes> memory, disk;
  std::optional<unsigned> vcpus;
};

struct FleetVm {
  std::string name, host;
  Bytes memory{0};
  std::optional<unsigned> vcpus;
  std::optional<Bytes> disk, disk_used;
  std::optional<BitRate> dirty_rate;
  std::string content;  // a YAML mapping; empty: unknown
  bool protect = false;
  std::string uuid, datastore;    // empty: unknown
  std::optional<Bytes> consumed;  // the rest of its memory was never touched
};

struct FleetNode {
  std::string name;
  bool is_host = false;
};

struct FleetLink {
  std::string from, to;  // nodes
  std::optional<BitRate> rate = {};
  std::optional<Duration> delay = {};  // one way
  bool end_to_end = false;             // a measured path: routes must not take a faster detour
};

struct Fleet {
  std::vector<std::string> sources;
  std::map<std::string, FleetHost> hosts;  // by key_of(name)
  std::vector<FleetVm> vms;
  std::map<std::string, FleetNode> nodes;  // by key_of(name)
  std::vector<FleetLink> links;
  std::vector<std::string> rules;
  std::map<std::string, Flavor> flavors;            // by key_of() their names and IDs
  std::map<std::string, std::string> uuids;         // the source of each libvirt domain
  std::map<std::string, std::string> domain_hosts;  // by UUID
  // How often each table has listed a VM, by its name and its host or UUID.
  std::map<std::pair<std::string, std::string>, std::map<std::string, std::size_t>> listings;
  std::map<std::string, std::set<std::string>> datastores;  // the keys of the hosts that mount each
  Ledger ledger;
  std::map<std::string, std::set<std::string>> notes;  // a remark, and the things that it applies to

  // These add what is missing, and throw Error past the limits of a scenario.
  FleetHost& host(std::string_view name);
  FleetNode& node(std::string_view name);
  void add(FleetVm vm);
  // The same, unless another table has listed that VM. Namesakes within one table are different VMs.
  // `item` is its entry in the ledger.
  void add_once(FleetVm vm, const std::string& table, const std::string& item);
  void add(FleetLink link);
  void note(const std::string& remark, const std::string& subject = "");
  // Settles an item of the ledger, with a note.
  void skip(const std::string& item, const std::string& remark, const std::string& subject = "");
  std::map<std::string, Bytes> memory_by_host() const;  // of the VMs, by host name
};

// A name without blanks, wildcards or path separators.
std::string identifier(std::string_view name);
// Names from different files match if their keys are equal.
std::string key_of(std::string_view name);
// "a, b, c and 7 more"
std::string abridged(const std::vector<std::string>& names, std::size_t shown = 3);
[[noreturn]] void reject(const std::string& where, const std::string& what);

// An error that concerns only one row or cell.
class BadRow : public Error {
 public:
  BadRow(const std::string& where, const std::string& what) : Error(Errc::bad_value, where + ": " + what) {}
};

// Turns the bad rows of a table into notes. If most rows are bad, the table was misread, and the first is the error.
class RowErrors {
 public:
  RowErrors(const Options& options, Fleet& fleet) : strict_(options.strict), fleet_(fleet) {}

  // `item` is the row's entry in the ledger.
  void attempt(const std::string& item, const std::function<void()>& read_row);
  void finish(const std::string& file);

 private:
  const bool strict_;
  Fleet& fleet_;
  std::size_t rows_ = 0, bad_ = 0;
  std::vector<std::string> first_;
};

}  // namespace dwcp::importer
