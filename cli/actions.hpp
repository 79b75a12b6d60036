// Subcommands for the actions of a command that also takes them as flags: `dwcp replicate sync VM` is
// `dwcp replicate VM --sync`.
#pragma once

#include "cli/command.hpp"

namespace dwcp::cli {

// The subcommand takes the command's arguments and options.
inline CLI::App* add_action(CLI::App& command, const std::string& name, const std::string& about) {
  return command.add_subcommand(name, about)
      ->fallthrough()
      ->footer("Arguments and options: dwcp " + command.get_name() + " --help");
}

// The subcommand stands for `flag`, which becomes its alias.
inline CLI::Option* add_action(CLI::App& command, const std::string& name, CLI::Option* flag) {
  add_action(command, name, flag->get_description())->preparse_callback([flag](std::size_t) {
    flag->add_result("true");
  });
  return flag->description("the same as " + name)->group("Aliases");
}

// A guest may be named like an action. So in a command with arguments, a word is an action only if it comes first and
// an argument follows. Call this before parsing; `words` are those after the command's name.
inline void disable_ambiguous_actions(CLI::App& command, const std::vector<std::string_view>& words) {
  const auto arguments = command.get_options([](CLI::Option* one) { return one->get_positional(); });
  const bool has_more = words.size() > 1 && (!words[1].starts_with('-') || words[1] == "--help");
  for (CLI::App* action : command.get_subcommands([](CLI::App* one) { return one->get_fallthrough(); })) {
    if (arguments.empty()) continue;
    action->disabled(!has_more || words[0] != action->get_name());
    if (!action->get_disabled()) arguments.front()->required(false);  // or it would take the action's name
  }
}

}  // namespace dwcp::cli
