#include "engine/api/remedies.hpp"

#include <algorithm>
#include <cctype>

#include "engine/api/messages/registry.hpp"
#include "engine/api/messages/replication.hpp"

namespace dwcp::api {
namespace {

v1::RemedyOperation remedy_request(const v1::HttpCall& call, v1::RemedyOperation words) {
  words.method = call.method;
  words.path = call.target;
  words.body = call.body;
  return words;
}

// The guest's name if a shell takes it as it is, otherwise its UUID.
std::string guest_argument(const node::FindingAction& remedy) {
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
  return std::ranges::all_of(remedy.name, is_plain) && !remedy.name.starts_with('-') ? remedy.name : remedy.uuid;
}

template <class Request>
Request for_guest(const node::FindingAction& remedy, Request request) {
  request.guest = remedy.uuid;
  return request;
}

}  // namespace

std::optional<v1::RemedyOperation> operation_for(const node::FindingAction& remedy) {
  using Action = node::FindingAction::Kind;
  const std::string& name = remedy.name;
  const std::string guest = guest_argument(remedy);
  switch (remedy.kind) {
    case Action::none:
      break;
    case Action::confirm_loss:
      return remedy_request(v1::mark_host_lost(name), {.label = "Confirm the loss",
                                                       .consequence = "Its protected guests boot on other hosts. If " +
                                                                      name + " still runs, they run twice.",
                                                       .command = "dwcp cluster lost " + name + " --confirm-lost",
                                                       .role = "admin",
                                                       .destructive = true});
    case Action::fail_over:
      return remedy_request(v1::create_failover().with(for_guest(remedy, v1::FailoverRequest{{}, true})),
                            {.label = "Fail over",
                             .consequence = name + " boots from its newest recovery point, and loses later writes. If "
                                                   "its host still runs, the guest runs twice.",
                             .command = "dwcp failover " + guest + " --confirm-lost",
                             .role = "admin",
                             .destructive = true});
    case Action::retry_start:
      return remedy_request(v1::protect_guest(remedy.uuid),
                            {.label = "Retry",
                             .consequence = "Every host may try again to start " + name + ".",
                             .command = "dwcp protect " + guest,
                             .role = "operator"});
    case Action::discard:
      return remedy_request(v1::discard_preserved_disks(remedy.uuid),
                            {.label = "Discard",
                             .consequence = "This deletes the disks of " + name + " that are no longer in use.",
                             .command = "dwcp replicate " + guest + " --discard",
                             .role = "admin",
                             .destructive = true});
    case Action::drill:
      return remedy_request(
          v1::create_drill().with(for_guest(remedy, v1::DrillRequest{})),
          {.label = "Drill again",
           .consequence =
               "The replica boots in isolation, with the hypervisor's check and no hook. " + name + " is not affected.",
           .command = "dwcp drill " + guest,
           .role = "operator"});
  }
  return std::nullopt;
}

}  // namespace dwcp::api
