// Guests, hosts, and what must and should hold between them. Tables are flat, rows by host or by guest, since a search
// reads them millions of times a second. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace dwcp::itp {

using Index = std::uint32_t;        // of a guest, host, group, resource, zone or site: its row
using Amount = std::int64_t;        // of a resource, in that resource's unit; or of cost
using Places = std::vector<Index>;  // by guest: its host

struct Resource {
  bool transient = false;  // a guest that moves occupies it at its origin too, until all has moved
  Amount weight = 0;       // cost of each unit above a host's threshold
};

// For each unit of `one` that is free on a host, `target` units of `other` should be: what is missing costs `weight`.
struct Balance {
  Index one = 0, other = 0;
  Amount target = 0, weight = 0;
};

// Guests of one group never share a host.
struct Group {
  Index sites_least = 0;         // over which they are spread
  std::vector<Index> near = {};  // groups: wherever this one has a guest, each of these has one in the same zone
};

struct Model {
  static constexpr std::size_t resources_max = 32;

  std::vector<Resource> resources = {};
  std::vector<Balance> balances = {};
  std::vector<Group> groups = {};

  std::vector<Index> host_zone = {}, host_site = {};  // each below the number of hosts
  std::vector<Amount> capacity = {}, threshold = {};  // hosts × resources
  std::vector<std::uint32_t> distance = {};  // hosts × hosts, from and to; may be empty without distance_weight

  std::vector<Index> guest_group = {};
  std::vector<Amount> needs = {};  // guests × resources
  std::vector<Amount> price = {};  // by guest: of moving it
  Places origin = {};              // by guest: where it is

  Amount price_weight = 0, distance_weight = 0;
  Amount group_weight = 0;  // of the guests that move in the group of which most do

  std::size_t hosts() const { return host_zone.size(); }
  std::size_t guests() const { return guest_group.size(); }
};

// What is wrong with the model itself, and what would be right; empty: nothing. Whatever follows here expects that.
std::string objection_to(const Model& model);

// Both from scratch, slowly and plainly: what a search's increments are held against.
Amount cost_of(const Model& model, const Places& places);
// The first hard constraint that `places` breaks, by name; empty: none.
std::string broken_by(const Model& model, const Places& places);

}  // namespace dwcp::itp
