// What may be said to the registry, and what its refusals mean to people.
#include "engine/acp/core/commands.hpp"
#include "engine/acp/core/groups.hpp"
#include "engine/base/epochs.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::acp {
namespace {

std::string quoted(std::string_view text) { return '"' + printable(text.substr(0, name_size_max)) + '"'; }

// The first objection is kept.
class Objections {
 public:
  void name(std::string_view what, const std::string& text) {
    if (text.empty())
      object(std::string(what) + " is empty; expected a name");
    else if (text.size() > name_size_max)
      object(std::string(what) + " " + quoted(text) + "... has " + std::to_string(text.size()) + " bytes; at most " +
             std::to_string(name_size_max) + " are allowed");
  }
  void name(std::string_view what, const NodeId& host) { name(what, host.text); }
  void epoch(Epoch epoch) {
    if (epoch > epoch_max)
      object("epoch " + std::to_string(epoch.value) + " is above " + std::to_string(epoch_max.value) + ", the maximum");
  }
  void move(const std::string& guest, const NodeId& from, const NodeId& to, Epoch number) {
    name("a guest", guest);
    name("the source host", from);
    name("the destination host", to);
    epoch(number);
    if (from == to)
      object("guest " + quoted(guest) + " cannot migrate from " + quoted(from.text) + " to the same host");
  }
  void object(std::string why) {
    if (why_.empty()) why_ = std::move(why);
  }

  void operator()(const Claim& o) { name("a guest", o.guest), name("a host", o.host), epoch(o.epoch); }
  void operator()(const Intend& o) { move(o.guest, o.from, o.to, o.epoch); }
  void operator()(const Settle& o) { name("a guest", o.guest), name("a host", o.host), epoch(o.epoch); }
  void operator()(const Forget& o) { name("a guest", o.guest), name("a host", o.host); }
  void operator()(const Protect& o) { name("a guest", o.guest); }
  void operator()(const Bury& o) { name("a host", o.host); }
  void operator()(const Revive& o) { name("a host", o.host); }
  void operator()(const TakeOver& o) { move(o.guest, o.from, o.to, o.epoch); }
  void operator()(const Return& o) { move(o.guest, o.from, o.to, o.epoch); }
  void operator()(const Set& o) {
    name("a setting", o.key);
    if (o.value.size() > value_size_max)
      object("setting " + quoted(o.key) + " would have " + std::to_string(o.value.size()) + " bytes; at most " +
             std::to_string(value_size_max) + " are allowed");
  }

  const std::string& first() const { return why_; }

 private:
  std::string why_;
};

std::string owner_of(std::string_view guest, const Answer& answer) {
  if (answer.owner.text.empty()) return "guest " + quoted(guest) + " has no owner";
  if (is_domain(answer.owner))
    return "guest " + quoted(guest) + " belongs to domain " + quoted(domain_of(answer.owner));
  return "guest " + quoted(guest) + " belongs to host " + quoted(answer.owner.text) + " since epoch " +
         std::to_string(answer.epoch.value);
}

std::string why_no_epoch(std::string_view guest, const Order& order, Epoch highest) {
  const Epoch said = std::visit(
      [](const auto& o) {
        if constexpr (requires { o.epoch; })
          return o.epoch;
        else
          return Epoch();
      },
      order);
  const std::string had = "guest " + quoted(guest) + " has reached epoch " + std::to_string(highest.value);
  if (said <= highest) return had + "; a migration needs a higher epoch";
  return had + ", and epoch " + std::to_string(said.value) + " is implausibly high; a migration needs the next epoch";
}

}  // namespace

Caller::Caller(const NodeId& host, std::uint64_t life)
    : name_(host.text.substr(0, name_size_max - 21) + '/' + std::to_string(life)) {}

std::string_view guest_of(const Order& order) {
  return std::visit(
      [](const auto& o) -> std::string_view {
        if constexpr (requires { o.guest; })
          return o.guest;
        else
          return {};
      },
      order);
}

Result<void> check(const Command& command) {
  Objections objections;
  objections.name("the sender of a command", command.identity.caller);
  if (command.identity.number == 0) objections.object("a command has number 0; expected 1 or higher");
  std::visit(objections, command.order);
  if (objections.first().empty()) return {};
  return Failure(Errc::bad_value, objections.first());
}

Failure explain(const Order& order, const Answer& answer) {
  const std::string_view guest = guest_of(order);
  switch (answer.ruling) {
    case Ruling::done:
      break;
    case Ruling::owned:
      return {Errc::ownership_conflict, owner_of(guest, answer) + "; send the request to the owner"};
    case Ruling::used:
      return {Errc::ownership_conflict, why_no_epoch(guest, order, answer.highest)};
    case Ruling::no_part:
      return {Errc::ownership_conflict,
              owner_of(guest, answer) + ", and the requester is not involved in its migration"};
    case Ruling::alive:
      return {Errc::ownership_conflict,
              owner_of(guest, answer) +
                  ", which is not confirmed dead; fence it and mark it as lost before its guests restart elsewhere"};
    case Ruling::dead:
      return {Errc::ownership_conflict,
              "the destination host of guest " + quoted(guest) + " is confirmed dead; it must rejoin first"};
    case Ruling::not_protected:
      return {Errc::ownership_conflict,
              owner_of(guest, answer) + ", and is not protected (its restart setting is off)"};
    case Ruling::changed:
      return {ErrorKind::changed, "the setting was changed concurrently, to version " +
                                      std::to_string(answer.version.value) + "; read it and try again"};
    case Ruling::full:
      return {Errc::out_of_budget, "the registry has reached its limit for entries of this kind; remove some"};
    case Ruling::expired:
      return {Errc::timed_out, "the outcome of the command is no longer known; check the current state and try again"};
    case Ruling::not_understood:
      return {Errc::version_mismatch, "the voters do not support this command; update dwcp on them"};
    case Ruling::moved:
      return {Errc::timed_out, "the registry was reconfigured; try again"};
  }
  return {Errc::internal, "a successful command was treated as a refusal"};
}

}  // namespace dwcp::acp
