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
      ObjectTable<Encoding>("encoding", "How memory is made smaller, and what that may cost.")
          .optional("memory", &Encoding::memory, "Guest memory under way at the source, per migration.")
          .optional("delta_cache", &Encoding::delta_cache,
                    "Memory for the bases of deltas, per migration, on each side; 0B: no deltas.")
          .optional("match_window", &Encoding::match_window,
                    "Memory for contents that were sent and that others are copied from, per migration, on each side; "
                    "bases of deltas may hold as much again of it. 0B: none are.")
          .optional(
              "kept_windows", &Encoding::kept_windows,
              "Of these contents, what is kept when a migration is over, for the next one of the guest between the "
              "same two nodes: of all migrations together, on each side; 0B: none are.")
          .optional("keep_window", &Encoding::keep_window, "For how long.")
          .optional(
              "share_windows", &Encoding::share_windows,
              "Whether a guest may begin with what another one left. Who sees how many bytes a migration takes, and "
              "chooses contents of one guest, learns of those of another: only where all guests trust each other.")
          .optional("compress", &Encoding::compress, "Whether pages are compressed.")
          .optional("hot_pages", &Encoding::hot_pages,
                    "Memory for pages that a guest writes in round after round, and that wait for its stop instead of "
                    "travelling each time: per migration, and never more than fits into the downtime; 0B: none wait.");
  return table;
}

DWCP_TABLE(migration::LinkConfig) {
  using Link = migration::LinkConfig;
  static const auto table =
      ObjectTable<Link>("link", "A line that migrations out of a host share.")
          .required("rate", &Link::rate, "What it carries.")
          .optional("reserve", &Link::reserve, "What of it is for everybody else: migrations leave it alone.")
          .optional("to", &Link::to, "The hosts behind it; all when left out.");
  return table;
}

DWCP_TABLE(migration::Policy) {
  using migration::Policy;
  static const auto table =
      ObjectTable<Policy>("policy", "What is wanted of a migration.")
          .optional("downtime", &Policy::downtime_max, "The switchover begins when it is predicted to be shorter.")
          .optional("throttle_max", &Policy::throttle_max,
                    "Percent of processor time that the guest may lose when it writes faster than the path carries.",
                    Range{0, 99})
          .optional("rounds_max", &Policy::rounds_max, "After these `not_converging` applies.", Range{2, 1000})
          .optional("not_converging", &Policy::when_not_converging,
                    "`stop-guest`: stop it and accept the downtime; `cancel`: it stays where it is; `go-on`: nothing, "
                    "until `timeout`.")
          .optional("switchover_timeout", &Policy::switchover_timeout,
                    "A stopped guest whose destination is not ready by then runs on at the source.")
          .optional("timeout", &Policy::timeout, "Of a whole migration until the guest stops; 0ns: none.")
          .optional("on_timeout", &Policy::on_timeout,
                    "`cancel`: the guest stays where it is; `pause`: it is stopped, and moved with the downtime that "
                    "this costs; `post-copy`: it is moved at once, and fetches the rest of its memory (with "
                    "`post_copy` only; others are cancelled).")
          .optional("within", &Policy::within,
                    "It is to be over so long after it was asked for, and gets what it needs for that of lines that "
                    "several share. One that is late goes on. 0ns: no matter.")
          .optional("priority", &Policy::priority,
                    "Its share of such lines has the weight 1 + `priority`; of two that cannot both be in time, the "
                    "one with more is.",
                    Range{0, 9});
  return table;
}

// The same with the names that the agent's file has for it.
DWCP_TABLE(migration::UsualPolicy) {
  static const auto table =
      ObjectTable<migration::UsualPolicy>("migration", "What is wanted of a migration that says nothing else.")
          .optional("max_downtime", &migration::UsualPolicy::downtime_max,
                    "The switchover begins when it is predicted to be shorter.")
          .optional("timeout", &migration::UsualPolicy::timeout,
                    "Of a whole migration until the guest stops; 0ns: none.")
          .optional(
              "on_timeout", &migration::UsualPolicy::on_timeout,
              "`cancel`: the guest stays where it is; `pause`: it is stopped, and moved with the downtime that "
              "this costs; `post-copy`: it is moved at once, and fetches the rest of its memory (of migrations by "
              "post-copy only; others are cancelled).")
          .optional("throttle_max", &migration::UsualPolicy::throttle_max,
                    "Percent of processor time that a guest may lose when it writes faster than the path carries.",
                    Range{0, 99});
  return table;
}

}  // namespace dwcp::config
