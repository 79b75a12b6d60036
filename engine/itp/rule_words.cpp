#include "engine/itp/rule_words.hpp"

#include <algorithm>
#include <charconv>
#include <sstream>

#include "engine/base/wildcard.hpp"

namespace dwcp::itp {
namespace {

using Words = std::vector<std::string>;

constexpr const char* right =
    "expected 'apart GUEST GUEST', 'spread GUEST GUEST over racks', 'together GUEST GUEST', 'near GUEST GUEST' or "
    "'keep GUEST in PLACE'";

Words words_of(std::string_view text) {
  std::istringstream in{std::string(text)};
  Words words;
  for (std::string word; in >> word;) words.push_back(std::move(word));
  return words;
}

[[noreturn]] void refuse(std::string_view text, const std::string& why) {
  throw Error(Errc::bad_value, "rule '" + std::string(text) + "': " + why);
}

// What stands behind the last `word`, which goes with it.
Words cut_behind(Words& words, std::string_view word) {
  const auto last = std::find(words.rbegin(), words.rend(), word);
  if (last == words.rend()) return {};
  const auto at = last.base() - 1;
  Words behind(at + 1, words.end());
  words.erase(at, words.end());
  return behind;
}

void read_spread(std::string_view text, Words& words, Rule& rule) {
  Words over = cut_behind(words, "over");
  const std::string in = over.empty() ? "" : over.front();
  if (in == "racks" || in == "rack")
    rule.level = Level::rack;
  else if (in == "sites" || in == "site")
    rule.level = Level::site;
  else if (in != "hosts" && in != "host")
    refuse(text, "expected 'over racks', 'over sites' or 'over hosts' at the end");
  if (over.size() == 1) return;
  const std::string count = over.size() == 4 && over[1] == "at" && over[2] == "most" ? over[3] : "";
  const auto read = std::from_chars(count.data(), count.data() + count.size(), rule.most);
  if (count.empty() || read.ec != std::errc() || read.ptr != count.data() + count.size() || rule.most == 0)
    refuse(text, "after 'over " + in + "', expected only a limit such as 'at most 2'");
}

}  // namespace

RuleWords parse_rule(std::string_view text) {
  Words words = words_of(text);
  if (words.empty()) refuse(text, std::string("it is empty; ") + right);
  const std::string kind = words.front();
  words.erase(words.begin());
  RuleWords read;
  Rule& rule = read.rule;
  if (kind == "spread") {
    read_spread(text, words, rule);
  } else if (kind == "together" || kind == "near") {
    rule.kind = Rule::Kind::together;
    if (kind == "near") rule.level = Level::rack;
  } else if (kind == "keep") {
    rule.kind = Rule::Kind::keep;
    const Words in = cut_behind(words, "in");
    if (in.size() != 1) refuse(text, "expected one site, rack or host label at the end, such as 'in paris'");
    rule.place = in.front();
  } else if (kind != "apart") {
    refuse(text, "'" + kind + "' is not a rule type; " + right);
  }
  const bool one_is_enough = rule.kind == Rule::Kind::keep || std::ranges::any_of(words, is_pattern);
  if (words.empty() || (words.size() < 2 && !one_is_enough))
    refuse(text,
           rule.kind == Rule::Kind::keep ? "it names no guest" : "expected at least two guests, or a pattern with *");
  for (const std::string& word : words_of(text)) rule.text += (rule.text.empty() ? "" : " ") + word;
  read.guests = std::move(words);
  return read;
}

bool RuleWords::means(std::string_view name, std::string_view identity) const {
  return std::ranges::any_of(guests, [&](const std::string& wanted) {
    return (!identity.empty() && wanted == identity) || fits_pattern(wanted, name);
  });
}

}  // namespace dwcp::itp
