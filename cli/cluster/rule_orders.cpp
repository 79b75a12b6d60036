#include "cli/cluster/rule_orders.hpp"

#include <unistd.h>

#include <iostream>

#include "cli/agent/api_client.hpp"
#include "engine/api/messages/plans.hpp"
#include "engine/base/printable.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {
namespace {

constexpr const char* examples =
    "  dwcp cluster rules apart db-1 db-2\n"
    "  dwcp cluster rules spread 'web-*' over racks\n"
    "  dwcp cluster rules keep 'eu-*' in paris\n";

std::string rule_line(const v1::Rule& rule) {
  std::string line = reports::pad_left(std::to_string(rule.id), 4) + "  " + printable(rule.rule);
  if (const std::string broken = printable(rule.broken); !broken.empty())
    line += "  " + paint(reports::style_of(STDOUT_FILENO), reports::Ink::bad, "violated: " + broken);
  if (!rule.warning.empty()) line += "  warning: " + printable(rule.warning);
  return line + "\n";
}

ExitCode answer_with(const std::string& answer, bool json, const std::string& text) {
  std::cout << (json ? answer + "\n" : text) << std::flush;
  return ExitCode::passed;
}

ExitCode list(ApiClient& client, bool json) {
  const auto said = client.ask(v1::list_rules());
  std::string text;
  bool is_broken = false;
  for (const v1::Rule& rule : said.items) {
    text += rule_line(rule);
    is_broken = is_broken || !rule.broken.empty();
  }
  if (text.empty()) text = std::string("there are no rules; add one, for example:\n") + examples;
  if (is_broken) text += "run dwcp rebalance to fix the violations\n";
  return answer_with(said.json, json, text);
}

}  // namespace

ExitCode rules(const RuleRequest& request) {
  ApiClient client(request.socket);
  const std::vector<std::string>& words = request.words;
  if (words.empty()) return list(client, request.json);
  if (words.front() == "remove") {
    if (words.size() != 2)
      throw Error(Errc::bad_value, "'remove' takes the number of one rule, as 'dwcp cluster rules' shows it");
    const auto said = client.ask(v1::delete_rule(words[1]));
    return answer_with(said.json, request.json, "removed: " + printable(said.rule) + "\n");
  }
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : " ") + word;
  const auto said = client.ask(v1::create_rule().with({text}));
  return answer_with(said.json, request.json, rule_line(said));
}

}  // namespace dwcp::cli
