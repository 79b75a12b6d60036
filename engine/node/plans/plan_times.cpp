#include "engine/node/plans/plan_times.hpp"

#include <algorithm>
#include <ranges>

#include "engine/node/forecasts/admission.hpp"

namespace dwcp::node {
namespace {

using pba::MigrationForecast;

constexpr Duration never = Duration::max() / 4;  // longer than any plan, and can be added to another
constexpr std::size_t names_told_max = 5;

// Numbers of moves that begin together, each time as many as have their turn, wave by wave.
class Waiting {
 public:
  Waiting(const Plan& plan, Turns turns) : plan_(plan), turns_(turns) {
    for (std::size_t i = 0; i < plan.moves.size(); ++i) by_wave_[plan.moves[i].wave].insert(i);
  }
  bool is_over() const { return by_wave_.empty(); }
  // Those that begin now, and are then among `going`.
  std::vector<std::size_t> begin(std::set<std::size_t>& going) {
    while (!by_wave_.empty() && by_wave_.begin()->second.empty() && going.empty()) by_wave_.erase(by_wave_.begin());
    if (by_wave_.empty()) return {};
    return take_turns(plan_, by_wave_.begin()->second, going, turns_);
  }

 private:
  const Plan& plan_;
  const Turns turns_;
  std::map<unsigned, std::set<std::size_t>> by_wave_;
};

// When each is over, if it takes so long.
std::vector<Duration> ends_of(const Plan& plan, const std::vector<Duration>& takes, Turns turns) {
  std::vector<Duration> ends(takes.size(), never);
  Waiting waiting(plan, turns);
  std::set<std::size_t> going;
  for (Duration now{0}; !waiting.is_over() && now < never;) {
    for (const std::size_t i : waiting.begin(going)) ends[i] = std::min(never, now + takes[i]);
    if (going.empty()) continue;
    now = std::ranges::min(going | std::views::transform([&](std::size_t i) { return ends[i]; }));
    std::erase_if(going, [&](std::size_t i) { return ends[i] <= now; });
  }
  return ends;
}

template <class Part>
std::vector<Duration> part_of(const std::vector<Foretold>& said, Part part) {
  std::vector<Duration> all;
  for (const Foretold& one : said) all.push_back(one.said ? std::min(one.said->total_time.*part, never) : never);
  return all;
}

std::string help_for(const PlannedMove& move, const Foretold& said) {
  if (said.remedies.empty()) return "";
  return "; dwcp migrate " + move.guest + " --to " + move.to + " " + said.remedies.front().option + " would move it";
}

void tell(PlannedMove& move, const Foretold& said, std::optional<Duration> left) {
  move.doubt.clear();
  move.arrives.reset();
  if (!said.precheck.refusal.empty()) {
    move.arrives = Fits::no;
    move.doubt = said.text;
    return;
  }
  if (!said.said) {
    move.doubt = "not known: " + (said.unknown.empty() ? "no forecast is available" : said.unknown.front());
    return;
  }
  if (said.said->ends == MigrationForecast::Ends::no) {
    move.arrives = Fits::no;
    move.doubt = "its dirty rate exceeds the path's throughput" + help_for(move, said);
    return;
  }
  if (left && !move.over) return;  // it waits for one of which nothing is known
  const bool is_sure = said.said->ends == MigrationForecast::Ends::yes;
  if (left && move.over->least > *left)
    move.arrives = Fits::no;
  else
    move.arrives = is_sure && (!left || move.over->most <= *left) ? Fits::yes : Fits::perhaps;
  if (!is_sure) move.doubt = "its dirty rate may exceed the path's throughput" + help_for(move, said);
}

std::string names_of(const Plan& plan, Fits arrives) {
  std::vector<std::string> names;
  for (const PlannedMove& move : plan.moves)
    if (move.arrives == arrives) names.push_back(move.guest);
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), names_told_max); ++i) text += (i > 0 ? ", " : "") + names[i];
  if (names.size() > names_told_max) text += " and " + std::to_string(names.size() - names_told_max) + " others";
  if (names.size() == 1) return text + (arrives == Fits::no ? " does not" : " may not");
  return text.empty() ? text : text + (arrives == Fits::no ? " do not" : " may not");
}

std::string sentence_of(const Plan& plan, const std::vector<Foretold>& said, std::optional<Duration> left) {
  if (plan.moves.empty()) return "";
  const std::string takes = plan.earlier.empty() ? "it takes " : "the rest takes ";
  std::string text = plan.over ? takes + spread(*plan.over) : "the duration is not known";
  if (!plan.over)
    if (const auto one = std::ranges::find_if(said, [](const Foretold& its) { return !its.unknown.empty(); });
        one != said.end())
      text += ": " + one->unknown.front();
  const std::string late = names_of(plan, Fits::no), doubtful = names_of(plan, Fits::perhaps);
  const char* const verb = left ? " meet the deadline" : " arrive";
  if (left) {
    text += "; the time limit is " + to_string(*left);
    if (plan.keeps) text += *plan.keeps == Fits::yes ? ", which is enough" : "";
  }
  if (!late.empty()) text += "; " + late + verb;
  if (!doubtful.empty()) text += "; " + doubtful + verb;
  if (left && !plan.stay.empty()) text += "; " + std::to_string(plan.stay.size()) + " cannot be migrated";
  if (left && plan.over && plan.over->most > *left) text += "; --within " + typed(plan.over->most).text + " is enough";
  return text;
}

}  // namespace

bool has_turn(const Plan& plan, const PlannedMove& move, const std::set<std::size_t>& going, Turns turns) {
  if (turns.total_max > 0 && going.size() >= turns.total_max) return false;
  const auto count = [&](auto member) {
    return std::ranges::count_if(going, [&](std::size_t i) { return plan.moves[i].*member == move.*member; });
  };
  return count(&PlannedMove::from) < std::max(1U, turns.outgoing_max) &&
         count(&PlannedMove::to) < std::max(1U, turns.incoming_max);
}

std::vector<unsigned> moves_beside(const Plan& plan, Turns turns) {
  std::vector<unsigned> beside(plan.moves.size());
  Waiting waiting(plan, turns);
  while (!waiting.is_over()) {
    std::set<std::size_t> going;
    waiting.begin(going);
    for (const std::size_t i : going) {
      const auto count = [&](auto member) {
        return std::ranges::count_if(
            going, [&](std::size_t other) { return plan.moves[other].*member == plan.moves[i].*member; });
      };
      beside[i] = static_cast<unsigned>(std::max(count(&PlannedMove::from), count(&PlannedMove::to)) - 1);
    }
  }
  return beside;
}

void tell_times(Plan& plan, const std::vector<Foretold>& said, Turns turns, std::optional<Duration> left) {
  using Times = pba::Range<Duration>;
  const std::vector<Duration> least = ends_of(plan, part_of(said, &Times::least), turns),
                              likely = ends_of(plan, part_of(said, &Times::likely), turns),
                              most = ends_of(plan, part_of(said, &Times::most), turns);
  plan.over = Times{};
  for (std::size_t i = 0; i < plan.moves.size(); ++i) {
    PlannedMove& move = plan.moves[i];
    move.over.reset();
    if (most[i] < never) move.over = Times{least[i], likely[i], most[i]};
    tell(move, said[i], left);
    if (!move.over) plan.over.reset();
    if (plan.over)
      plan.over = Times{std::max(plan.over->least, least[i]), std::max(plan.over->likely, likely[i]),
                        std::max(plan.over->most, most[i])};
  }
  plan.keeps.reset();
  const auto is = [](Fits fits) { return [fits](const PlannedMove& move) { return move.arrives == fits; }; };
  if (left && (!plan.stay.empty() || std::ranges::any_of(plan.moves, is(Fits::no))))
    plan.keeps = Fits::no;
  else if (left && std::ranges::all_of(plan.moves, [](const PlannedMove& move) { return move.arrives.has_value(); }))
    plan.keeps = std::ranges::all_of(plan.moves, is(Fits::yes)) ? Fits::yes : Fits::perhaps;
  plan.forecast = sentence_of(plan, said, left);
}

}  // namespace dwcp::node
