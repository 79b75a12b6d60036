#include "engine/node/plans/rule_book.hpp"

#include "engine/itp/rule_words.hpp"
#include "engine/node/registry/registry.hpp"

namespace dwcp::node {
namespace {

std::string key_of(unsigned id) { return "guest-rules/" + std::to_string(id); }

// One that was taken back leaves its place empty.
std::string text_at(const acp::Registry& registry, unsigned id) {
  const acp::Setting* setting = registry.setting(key_of(id));
  return setting ? std::string(reinterpret_cast<const char*>(setting->value.data()), setting->value.size()) : "";
}

}  // namespace

GuestRules rules_in(const acp::Registry& registry) {
  GuestRules all;
  for (unsigned id = 1; id <= RuleBook::rules_max; ++id)
    if (std::string text = text_at(registry, id); !text.empty()) all.push_back({id, std::move(text)});
  return all;
}

Task<GuestRules> RuleBook::rules() {
  if (!node_.has_registry()) co_return GuestRules();
  Registry& registry = node_.registry();
  if (registry.arbiter().can_decide()) {
    try {
      co_await registry.refresh();
    } catch (const Error& error) {
      node_.platform().record("node.rules_may_be_old", {{"reason", error.what()}});
    }
  }
  co_return rules_in(registry.known());
}

Task<void> RuleBook::set(unsigned id, std::string text) {
  Registry& registry = node_.registry();
  const acp::Setting* before = registry.known().setting(key_of(id));
  const auto bytes = std::as_bytes(std::span(text));
  acp::Set set{key_of(id), ByteVector(bytes.begin(), bytes.end()), before ? before->version : Version(0)};
  acp::Order order = std::move(set);
  co_await registry.order(std::move(order));
}

Task<GuestRule> RuleBook::add(std::string text) {
  GuestRule rule{0, itp::parse_rule(text).rule.text};
  if (rule.text.size() > acp::value_size_max)
    throw Error(Errc::bad_value, "the rule has " + std::to_string(rule.text.size()) + " bytes; expected at most " +
                                     std::to_string(acp::value_size_max) + ": shorten it with * patterns");
  Registry& registry = node_.registry();
  co_await registry.refresh();
  for (unsigned id = 1; id <= rules_max; ++id) {
    const std::string there = text_at(registry.known(), id);
    if (there == rule.text) throw Error(Errc::already_exists, "rule " + std::to_string(id) + " is identical");
    if (there.empty() && rule.id == 0) rule.id = id;
  }
  if (rule.id == 0)
    throw Error(Errc::out_of_budget,
                "there are " + std::to_string(rules_max) + " rules, which is the limit; combine rules with * patterns");
  co_await set(rule.id, rule.text);
  co_return rule;
}

Task<GuestRule> RuleBook::take_back(unsigned id) {
  Registry& registry = node_.registry();
  co_await registry.refresh();
  GuestRule rule{id, id == 0 || id > rules_max ? "" : text_at(registry.known(), id)};
  if (rule.text.empty()) throw Error(Errc::not_found, "there is no rule " + std::to_string(id));
  co_await set(id, "");
  co_return rule;
}

}  // namespace dwcp::node
