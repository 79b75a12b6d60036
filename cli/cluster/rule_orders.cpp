#include "cli/cluster/rule_orders.hpp"

#include <unistd.h>

#include <iostream>

#include "cli/agent/api_client.hpp"
#include "engine/base/printable.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {
namespace {

constexpr const char* examples =
    "  dwcp cluster rules apart db-1 db-2\n"
    "  dwcp cluster rules spread 'web-*' over racks\n"
    "  dwcp cluster rules keep 'eu-*' in paris\n";

std::string rule_line(const OrderedJson& rule) {
  std::string line =
      reports::pad_left(std::to_string(rule.value("id", 0)), 4) + "  " + printable(rule.value("rule", std::string()));
  if (const std::string broken = printable(rule.value("broken", std::string())); !broken.empty())
    line += "  " + paint(reports::style_of(STDOUT_FILENO), reports::Ink::bad, "violated: " + broken);
  if (rule.value("warning", OrderedJson()).is_string())
    line += "  warning: " + printable(rule.value("warning", std::string()));
  return line + "\n";
}

ExitCode answer_with(const OrderedJson& said, bool json, const std::string& text) {
  std::cout << (json ? said.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) + "\n" : text) << std::flush;
  return ExitCode::passed;
}

ExitCode list(ApiClient& client, bool json) {
  const OrderedJson said = client.ask("GET", "/v1/rules");
  std::string text;
  bool is_broken = false;
  for (const OrderedJson& rule : said.at("rules")) {
    text += rule_line(rule);
    is_broken = is_broken || !rule.value("broken", std::string()).empty();
  }
  if (text.empty()) text = std::string("there are no rules; add one, for example:\n") + examples;
  if (is_broken) text += "run dwcp rebalance to fix the violations\n";
  return answer_with(said, json, text);
}

}  // namespace

ExitCode rules(const RuleRequest& request) {
  ApiClient client(request.socket);
  const std::vector<std::string>& words = request.words;
  if (words.empty()) return list(client, request.json);
  if (words.front() == "remove") {
    if (words.size() != 2)
      throw Error(Errc::bad_value, "'remove' takes the number of one rule, as 'dwcp cluster rules' shows it");
    const OrderedJson said = client.ask("DELETE", "/v1/rules/" + segment(words[1]));
    return answer_with(said, request.json, "removed: " + printable(said.value("rule", std::string())) + "\n");
  }
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : " ") + word;
  const OrderedJson said = client.ask("POST", "/v1/rules", {{"rule", text}});
  return answer_with(said, request.json, rule_line(said));
}

}  // namespace dwcp::cli
