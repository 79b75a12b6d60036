#include "engine/node/plans/plan_book.hpp"

#include <algorithm>

namespace dwcp::node {
namespace {

constexpr std::uint8_t plan_layout = 1;

std::string key_of_plan(unsigned number) { return "plans/" + std::to_string(number); }

Failure bad_plan(const std::string& why) { return {Errc::protocol_error, "what the registry keeps of a plan " + why}; }

}  // namespace

std::string subject_of(const PlanWish& wish) {
  switch (wish.what) {
    case PlanWish::What::rack:
      return "rack " + wish.name;
    case PlanWish::What::site:
      return "site " + wish.name;
    case PlanWish::What::cluster:
      return "the cluster";
    case PlanWish::What::host:
    case PlanWish::What::guest:
      break;
  }
  return wish.name;
}

Result<ByteVector> write(const KeptPlan& plan) {
  FieldWriter writer;
  writer.put(plan_layout).put(static_cast<std::uint8_t>(plan.wish.what));
  for (const std::string* text : {&plan.wish.name, &plan.id, &plan.host, &plan.by, &plan.asked_by, &plan.asked_at})
    writer.put_text(*text);
  if (writer.size() > acp::value_size_max)
    return Failure(Errc::bad_value, "plan '" + plan.id + "' has names of " + std::to_string(writer.size()) +
                                        " bytes, and the registry keeps " + std::to_string(acp::value_size_max));
  return writer.take();
}

Result<KeptPlan> parse_plan(ByteSpan bytes) {
  FieldReader reader(bytes);
  if (reader.get<std::uint8_t>() != plan_layout) return bad_plan("is of a newer version");
  KeptPlan plan;
  const auto what = reader.get<std::uint8_t>();
  for (std::string* text : {&plan.wish.name, &plan.id, &plan.host, &plan.by, &plan.asked_by, &plan.asked_at})
    *text = reader.get_text();
  if (!reader.ok() || !reader.at_end() || plan.id.empty() || plan.host.empty() ||
      what > static_cast<std::uint8_t>(PlanWish::What::cluster))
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
                   std::to_string(plans_max) + " plans are being carried out, which is the most; one must end before");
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
