// How files say what a migration may cost, and what is wanted of it.
#include "config/table.hpp"
#include "engine/migration/encoding_config.hpp"
#include "engine/migration/link_config.hpp"
#include "engine/migration/policy.hpp"

namespace dwcp::config {

template <>
struct Choices<migration::WhenNotConverging> {
  static constexpr std::array<std::string_view, 3> names{"stop-guest", "cancel", "go-on"};
};
template <>
struct Choices<migration::OnTimeout> {
  static constexpr std::array<std::string_view, 3> names{"cancel", "pause", "post-copy"};
};

DWCP_TABLE(migration::EncodingConfig) {
  using Encoding = migration::EncodingConfig;
  static const auto table =
      ObjectTable<Encoding>("encoding", "Compression and delta encoding of guest memory, and their memory limits.")
          .optional("memory", &Encoding::memory, "Guest memory in flight at the source, per migration.")
          .optional("delta_cache", &Encoding::delta_cache,
                    "Memory for delta bases, per migration, on each side. 0B disables deltas.")
          .optional("match_window", &Encoding::match_window,
                    "Memory for sent content that later pages can reference, per migration, on each side. Delta bases "
                    "may retain up to the same amount again. 0B disables the match window.")
          .optional("kept_windows", &Encoding::kept_windows,
                    "Total memory, on each side, for match windows that are kept for a guest's next migration between "
                    "the same two nodes. 0B keeps none.")
          .optional("keep_window", &Encoding::keep_window, "How long a match window is kept after a migration.")
          .optional(
              "share_windows", &Encoding::share_windows,
              "Whether a guest may reuse another guest's match window. Enable only if all guests trust each other: "
              "anyone who controls one guest's memory and sees migration sizes can infer another guest's content.")
          .optional("compress", &Encoding::compress, "Whether pages are compressed.")
          .optional("hot_pages", &Encoding::hot_pages,
                    "Memory per migration for repeatedly written pages, which are held back until switchover instead "
                    "of being sent in every round. Limited to what fits in the downtime. 0B disables this.")
          .optional(
              "disk_lookups", &Encoding::disk_lookups,
              "Whether the destination reads memory pages from the guest's disks instead of receiving them, where "
              "that is faster. Either host can turn this off.")
          .optional("index_per_second", &Encoding::index_per_second,
                    "How much this host may read per second to index its guests' disks for lookups, in the background. "
                    "0B turns that index off.");
  return table;
}

DWCP_TABLE(migration::LinkConfig) {
  using Link = migration::LinkConfig;
  static const auto table =
      ObjectTable<Link>("link", "A link shared by a host's outgoing migrations.")
          .required("rate", &Link::rate, "Bandwidth of the link.")
          .optional("reserve", &Link::reserve, "Bandwidth reserved for other traffic; migrations do not use it.")
          .optional("to", &Link::to, "Hosts reached through this link. Default: all.");
  return table;
}

DWCP_TABLE(migration::Policy) {
  using migration::Policy;
  static const auto table =
      ObjectTable<Policy>("policy", "Migration policy.")
          .optional(
              "downtime", &Policy::downtime_max,
              "Downtime limit. Switchover begins when the predicted downtime is below it. Unless this key is set, "
              "the fixed cost of a switchover may extend the limit.")
          .optional("throttle_max", &Policy::throttle_max,
                    "Auto-converge limit: percentage of CPU time that the guest may lose when its dirty rate exceeds "
                    "the path's throughput.",
                    Range{0, 99})
          .optional(
              "rounds_max", &Policy::rounds_max,
              "Number of pre-copy rounds after which `not_converging` applies. At most one round per second counts.",
              Range{2, 1000})
          .optional("not_converging", &Policy::when_not_converging,
                    "`stop-guest`: pause the guest and accept the downtime; `cancel`: leave it on the source; `go-on`: "
                    "continue until `timeout`.")
          .optional("switchover_timeout", &Policy::switchover_timeout,
                    "A paused guest resumes on the source if the destination is not ready within this time.")
          .optional("timeout", &Policy::timeout,
                    "Time limit from the start of the migration until the guest is paused. 0ns: no limit.")
          .optional("on_timeout", &Policy::on_timeout,
                    "`cancel`: leave the guest on the source; `pause`: pause and migrate it, accepting the downtime; "
                    "`post-copy`: switch over immediately and fetch the remaining memory (requires `post_copy`; other "
                    "migrations are cancelled).")
          .optional("within", &Policy::within,
                    "Deadline, measured from the request. The migration gets the bandwidth on shared links that it "
                    "needs to meet it, and continues if it is late. 0ns: no deadline.")
          .optional("escalate", &Policy::downtime_cap,
                    "If throttling is not enough, the downtime limit rises up to this cap; 0ns: it never rises.")
          .optional("allow_post_copy", &Policy::post_copy_on_demand,
                    "Escalation or a `tune` event may switch to post-copy.")
          .optional("bandwidth", &Policy::bandwidth_max,
                    "Bandwidth limit while the guest runs at the source; 0bit/s: none.")
          .optional("priority", &Policy::priority,
                    "The migration's weight on shared links is 1 + `priority`. If two migrations cannot both meet "
                    "their deadlines, the higher priority wins.",
                    Range{0, 9});
  return table;
}

// The same with the names that the agent's file has for it.
DWCP_TABLE(migration::UsualPolicy) {
  static const auto table =
      ObjectTable<migration::UsualPolicy>("migration", "Default migration policy.")
          .optional(
              "max_downtime", &migration::UsualPolicy::downtime_max,
              "Downtime limit. Switchover begins when the predicted downtime is below it. Unless this key is set, "
              "the fixed cost of a switchover may extend the limit.")
          .optional("timeout", &migration::UsualPolicy::timeout,
                    "Time limit from the start of the migration until the guest is paused. 0ns: no limit.")
          .optional("on_timeout", &migration::UsualPolicy::on_timeout,
                    "`cancel`: leave the guest on the source; `pause`: pause and migrate it, accepting the downtime; "
                    "`post-copy`: switch over immediately and fetch the remaining memory (post-copy migrations only; "
                    "others are cancelled).")
          .optional("overrun_factor", &migration::UsualPolicy::overrun_factor,
                    "A switchover that takes this many times `max_downtime`, and at least 1s, is abandoned: the guest "
                    "resumes and the migration is retried. 0: only the switchover timeout of 30s applies.",
                    Range{0, 100})
          .optional("escalate", &migration::UsualPolicy::downtime_cap,
                    "If throttling is not enough, the downtime limit rises up to this cap; 0ns: it never rises.")
          .optional("throttle_max", &migration::UsualPolicy::throttle_max,
                    "Auto-converge limit: percentage of CPU time that a guest may lose when its dirty rate exceeds the "
                    "path's throughput.",
                    Range{0, 99});
  return table;
}

}  // namespace dwcp::config
