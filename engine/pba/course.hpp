// How a migration goes when everything about it is known: round by round, as engine/migration decides. Internal to this
// folder.
#pragma once

#include "engine/pba/migration_forecast.hpp"

namespace dwcp::pba {

struct Known {
  double bytes_per_second = 0;                    // of payload, > 0
  double rtt = 0;                                 // seconds
  double switchover = 0;                          // of the hypervisors, as it was learned: seconds
  double decision = 0;                            // of others: seconds
  double memory = 0, disks = 0, working_set = 0;  // bytes
  double writes = 0;                              // bytes per second
  double at_once = 0;                             // so many times as fast in a tenth of a second, >= 1; 0: unknown
  double setup = 0;                               // seconds
  Shrinks shrinks;
  double processed = 0;  // bytes of memory per second that processors get through; 0: any
  double comparing = 0;  // seconds for which disks are compared with a replica
  double ramp = 1;       // factor on the time of slow start
};

struct Course {
  bool ends = true;
  double total_time = 0, downtime = 0;  // seconds
  double wire = 0;                      // bytes
  double throttle = 0;                  // share of vCPU time
  double downtime_early = 0;            // if the guest stops as soon as the rest fits, even in the first pass
};

// What new connections lose until their windows fill the path, or all `bytes` are under way: seconds.
double slow_start(double bytes, double bytes_per_second, double rtt);

Course course_of(const Known& known, const MovingTerms& terms);

}  // namespace dwcp::pba
