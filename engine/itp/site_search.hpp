// One run of the solver on a site. Internal to plan.hpp.
//
// A moving guest counts at both hosts, for memory and for rules. The moves of one run are therefore safe in any order,
// and stay safe if some of them fail.
#pragma once

#include "engine/itp/site_load.hpp"

namespace dwcp::itp {

class SiteSearch {
 public:
  // The arguments outlive this object.
  SiteSearch(const Fleet& fleet, const SiteLoad& site, Placing& placing);

  // Usage above `share` of a host's size costs `weight` per unit. Returns whether moving load could lower that cost.
  bool penalise(Dimension dimension, double share, Amount weight);
  // No host's usage grows beyond `share` of its size.
  void limit(Dimension dimension, double share);
  // Guests on these hosts cost much more than their migration.
  void drain(const std::vector<Index>& hosts);

  // The best host found for each item, after a number of steps that depends only on the size of the fleet.
  Places solve();
  // Adds the moves to the placing, which outdates the site. Returns whether there are any.
  bool apply(const Places& places);

 private:
  struct Column {
    Resource resource;
    std::vector<Amount> needs = {};                     // by item
    std::vector<Amount> capacity = {}, threshold = {};  // by host
  };
  Column& add_column(Resource resource, const std::function<Amount(const Usage&)>& need);
  std::vector<Amount> held(const Column& column) const;
  Model model() const;

  const Fleet& fleet_;
  const SiteLoad& site_;
  Placing& placing_;
  std::vector<Column> columns_;
  std::vector<Amount> prices_;
};

}  // namespace dwcp::itp
