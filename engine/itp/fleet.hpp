// Hosts, their guests and what operators want to hold between them: what plans are made from. Plain values.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/units.hpp"
#include "engine/itp/model.hpp"

namespace dwcp::itp {

// A host that does not say its rack or its site shares one with all others that do not.
enum class Level : std::uint8_t { host, rack, site };
constexpr std::size_t levels = 3;

struct FleetHost {
  std::string name;
  std::string site = {}, rack = {};             // a rack is one of its site
  std::vector<std::string> has = {};            // what else it is, or has: "gpu"
  std::string objection = {};                   // why it takes no guests: "does not answer"; empty: it does
  std::optional<Bytes> memory = {}, free = {};  // none: not known, and it takes nobody
  unsigned processors = 0;                      // 0: likewise
  // What its own line carries each way, and that of its rack to all others. None: not known, and not in the way.
  std::optional<BitRate> port = {}, uplink = {};
};

// What migrations found between two hosts.
struct FleetPath {
  Index from = 0, to = 0;
  BitRate rate{0};
  bool is_least = false;  // it may carry more
};

struct FleetGuest {
  std::string name;
  Index host = 0;
  Bytes memory{0};
  unsigned vcpus = 0;
  bool may_move = true;
  std::optional<Index> moving_to = {};   // it is under way, and counts at both; its memory is not free there any more
  std::optional<std::string> site = {};  // where it should be; none: where its host is
  unsigned priority = 0;                 // a higher one gets capacity and starts first
  std::optional<double> cpu_load = {};   // expected busy CPUs, from 0 to `vcpus`; none: not measured
  std::optional<Index> replica = {};     // the host to which it is replicated
  bool replica_seeded = false;           // a migration there sends only the difference of its disks
  std::vector<Index> indexed_on = {};    // a migration there reads most of its memory from its shared disks

  bool has_index_on(Index other) const { return std::ranges::count(indexed_on, other) > 0; }
  bool has_replica_on(Index other) const { return replica_seeded && replica == other; }
};

struct Rule {
  enum class Kind : std::uint8_t {
    apart,     // at most `most` of the guests in one host, rack or site
    together,  // all of them in one
    keep       // each on hosts whose name, rack or site is `place`, or that have it
  };
  Kind kind = Kind::apart;
  Level level = Level::host;
  std::vector<Index> guests = {};  // each once
  unsigned most = 1;
  std::string place = {};
  std::string text = {};  // as people know it
};

struct Fleet {
  std::vector<FleetHost> hosts = {};
  std::vector<FleetGuest> guests = {};
  std::vector<Rule> rules = {};
  std::vector<FleetPath> paths = {};
};

// The number of each host's domain: hosts with the same one are in one host, rack or site.
std::vector<Index> domains_of(const std::vector<FleetHost>& hosts, Level level);
// The same, host after host. They outlive it.
class Domains {
 public:
  explicit Domains(Level level) : level_(level) {}
  Domains(const Domains&) = delete;
  Domains& operator=(const Domains&) = delete;
  Index of_next(const FleetHost& host);

 private:
  using Place = std::pair<std::string_view, std::string_view>;  // site and rack
  Level level_;
  Index hosts_ = 0;
  std::map<Place, Index> known_;
  std::map<Place, Index>::const_iterator last_;
};
// Whether `place` names the host, its rack or its site, or something that it has.
bool is_at(const FleetHost& host, const std::string& place);
// Whether the move would end the guest's site redundancy. A move to the replica's own host reverses the replication.
bool joins_site_of_replica(const Fleet& fleet, Index guest, Index host);

// For each rule what breaks it now, for people; empty: it holds. `at`: by guest, the hosts where it is; one that moves
// is at two.
std::vector<std::string> broken_rules(const Fleet& fleet, const std::vector<std::vector<Index>>& at);
// Where all are now.
std::vector<std::vector<Index>> places_of(const Fleet& fleet);

}  // namespace dwcp::itp
