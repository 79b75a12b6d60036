#include "engine/node/plans/plan_book.hpp"

#include <algorithm>

namespace dwcp::node {
namespace {

constexpr std::uint8_t plan_layout = 1, plan_layout_with_options = 2, plan_layout_consolidate = 3, plan_layout_cost = 4,
                       plan_layout_staged = 5;

std::string key_of_plan(unsigned number) { return "plans/" + std::to_string(number); }

Failure bad_plan(const std::string& why) { return {Errc::protocol_error, "a plan record in the registry " + why}; }

void put_options(FieldWriter& writer, const PlanOptions& options) {
  for (const auto* names : {&options.hosts, &options.to, &options.first}) {
    writer.put(static_cast<std::uint32_t>(names->size()));
    for (const std::string& name : *names) writer.put_text(name);
  }
  writer.put(std::uint32_t{options.at_once}).put(std::uint32_t{options.at_once_per_host}).put_text(options.migration);
}

PlanOptions get_options(FieldReader& reader) {
  PlanOptions options;
  for (auto* names : {&options.hosts, &options.to, &options.first})
    for (auto count = reader.get<std::uint32_t>(); count > 0 && reader.ok(); --count)
      names->emplace_back(reader.get_text());
  options.at_once = reader.get<std::uint32_t>();
  options.at_once_per_host = reader.get<std::uint32_t>();
  options.migration = reader.get_text();
  return options;
}

}  // namespace

std::string subject_of(const PlanWish& wish) {
  switch (wish.what) {
    case PlanWish::What::rack:
      return "rack " + wish.name;
    case PlanWish::What::site:
      return "site " + wish.name;
    case PlanWish::What::cluster:
      return "the cluster";
    case PlanWish::What::hosts:
      return std::to_string(wish.options.hosts.size()) + " hosts";
    case PlanWish::What::moves:
      return "the requested moves";
    case PlanWish::What::host:
    case PlanWish::What::guest:
      break;
  }
  return wish.name;
}

Result<ByteVector> write(const KeptPlan& plan) {
  FieldWriter writer;
  const bool has_options = plan.wish.options != PlanOptions();
  std::uint8_t layout = plan.wish.options.consolidate ? plan_layout_consolidate : plan_layout_with_options;
  if (plan.wish.options.minimize_cost) layout = plan_layout_cost;
  if (plan.staged) layout = plan_layout_staged;
  writer.put(has_options ? layout : plan_layout).put(static_cast<std::uint8_t>(plan.wish.what));
  for (const std::string* text : {&plan.wish.name, &plan.id, &plan.host, &plan.by, &plan.asked_by, &plan.asked_at})
    writer.put_text(*text);
  if (has_options) put_options(writer, plan.wish.options);
  if (has_options && plan.staged)
    writer.put(plan.wish.options.consolidate).put(plan.wish.options.minimize_cost).put_text(plan.switchover_at);
  if (writer.size() > acp::value_size_max)
    return Failure(Errc::bad_value, "plan '" + plan.id + "' has names of " + std::to_string(writer.size()) +
                                        " bytes; the registry's limit is " + std::to_string(acp::value_size_max));
  return writer.take();
}

Result<KeptPlan> parse_plan(ByteSpan bytes) {
  FieldReader reader(bytes);
  const auto layout = reader.get<std::uint8_t>();
  if (layout < plan_layout || layout > plan_layout_staged) return bad_plan("has a newer version");
  KeptPlan plan;
  const auto what = reader.get<std::uint8_t>();
  for (std::string* text : {&plan.wish.name, &plan.id, &plan.host, &plan.by, &plan.asked_by, &plan.asked_at})
    *text = reader.get_text();
  if (layout != plan_layout) plan.wish.options = get_options(reader);
  plan.wish.options.consolidate = layout == plan_layout_consolidate;
  plan.wish.options.minimize_cost = layout == plan_layout_cost;
  plan.staged = layout == plan_layout_staged;
  if (plan.staged) {
    plan.wish.options.consolidate = reader.get<std::uint8_t>() != 0;
    plan.wish.options.minimize_cost = reader.get<std::uint8_t>() != 0;
    plan.switchover_at = reader.get_text();
  }
  if (!reader.ok() || !reader.at_end() || plan.id.empty() || plan.host.empty() ||
      what > static_cast<std::uint8_t>(layout == plan_layout ? PlanWish::What::cluster : PlanWish::What::hosts))
    return bad_plan("cannot be read");
  plan.wish.what = static_cast<PlanWish::What>(what);
  return plan;
}

void PlanBook::read(const acp::Registry& known) {
  if (read_ == known.revision()) return;
  read_ = known.revision();
  plans_.clear();
  places_.clear();
  free_.clear();
  for (unsigned number = 1; number <= plans_max; ++number) {
    const acp::Setting* const setting = known.setting(key_of_plan(number));
    const Place place{key_of_plan(number), setting ? setting->version : Version(0)};
    if (!setting || setting->value.empty()) {
      free_.push_back(place);
      continue;
    }
    auto plan = parse_plan(setting->value);
    if (!plan) continue;  // what a newer version wrote stays its own
    plans_.push_back(std::move(*plan));
    places_.push_back(place);
  }
}

const KeptPlan* PlanBook::find(const std::string& id) const {
  const auto found = std::ranges::find(plans_, id, &KeptPlan::id);
  return found == plans_.end() ? nullptr : &*found;
}

Result<acp::Set> PlanBook::keep(const KeptPlan& plan) const {
  auto value = write(plan);
  if (!value) return value.error();
  const KeptPlan* const own = find(plan.id);
  if (!own && free_.empty())
    return Failure(Errc::out_of_budget,
                   std::to_string(plans_max) + " plans are in progress, which is the limit; wait for one to end");
  const Place& place = own ? places_[static_cast<std::size_t>(own - plans_.data())] : free_.front();
  return acp::Set{place.key, std::move(*value), place.version};
}

std::optional<acp::Set> PlanBook::drop(const std::string& id) const {
  const KeptPlan* const own = find(id);
  if (!own) return {};
  const Place& place = places_[static_cast<std::size_t>(own - plans_.data())];
  return acp::Set{place.key, {}, place.version};
}

}  // namespace dwcp::node
