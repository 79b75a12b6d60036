// What two modelled hosts say of a guest before it moves: which one it is, and what becomes of its disks. The
// destination decides that, by looking, and the source does as it says.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/model/blueprint.hpp"

namespace dwcp::model {

// Of a disk: where it lies at the source, or what the user wants.
enum class DiskPlace { local, shared, copy, keep };

struct Papers {
  std::string uuid;
  std::vector<DiskPlace> disks;  // in the blueprint's order
};

// "6c2f… vda=shared vdb=local", as GuestOffer::description.
std::string to_text(const Papers& papers, const std::vector<DiskConfig>& disks);
// Throws Error(hypervisor_failed) for what is none of it. `uuid_of_papers`: its first word.
std::string uuid_of_papers(const std::string& text);
Papers parse_papers(const std::string& text, const std::vector<DiskConfig>& disks);

// What the user says, over where the disks lie. Throws Error(hypervisor_failed) for a disk that the guest has not.
void apply(const migration::DiskChoice& choice, const std::vector<DiskConfig>& disks, Papers& papers);

// "disks: vdb": those that travel, as IncomingGuest::agreed().
std::string agreement(const std::set<std::size_t>& travelling, const std::vector<DiskConfig>& disks);
// Its last word if the destination has a replica.
constexpr std::string_view replica_word = "replica=1";
// The same if it has a content cache instead.
constexpr std::string_view cache_word = "cache=1";
// The same in fleet simulations, if it has an index of the disk that the guest caches.
constexpr std::string_view index_word = "index=1";
std::set<std::size_t> parse_agreement(const std::string& text, const std::vector<DiskConfig>& disks);

}  // namespace dwcp::model
