#include <unistd.h>

#include <exception>
#include <iostream>
#include <string>
#include <utility>

#include "cli/actions.hpp"
#include "engine/base/build_info.hpp"
#include "engine/base/printable.hpp"
#include "reports/output.hpp"

namespace {

using namespace dwcp;
using namespace dwcp::cli;

// What is wrong with a file may be several lines; all else is one, whatever a peer or a file's name put into it.
void print_error(std::string_view message, bool lines = false) {
  std::cerr << "dwcp: " << (lines ? std::string(message) : printable(message)) << '\n';
}

// An Error carries its detail apart, so that the sentence is the same whether it was thrown or returned.
void print_error(const Error& error) {
  const bool of_a_file =
      error.code() == make_error_code(Errc::bad_scenario) || error.code() == make_error_code(Errc::bad_configuration);
  print_error(Failure(error.code(), error.detail()).message(), of_a_file);
}

ExitCode run_guarded(const Run& run) {
  try {
    return run();
  } catch (const Error& error) {
    print_error(error);
    return exit_code_of(error.code());
  } catch (const boost::system::system_error& error) {
    print_error(error.what());
    return exit_code_of(error.code());
  } catch (const std::exception& error) {
    print_error(std::string("internal error: ") + error.what());
    return ExitCode::failed;
  }
}

std::string explain_usage(const CLI::App* app, const CLI::Error& error) {
  return std::string("dwcp: ") + error.what() + "\nSee: " + app->get_display_name() + " --help\n";
}

// Scripts find the commands under the one heading "Subcommands:", so the groups' headings are indented.
class OverviewFormatter : public CLI::Formatter {
 public:
  std::string make_subcommands(const CLI::App* app, CLI::AppFormatMode mode) const override {
    return "\nSubcommands:" + CLI::Formatter::make_subcommands(app, mode);
  }
};

}  // namespace

int main(int argc, char** argv) {
  const reports::FilteredOutput output(std::cout, STDOUT_FILENO), diagnostics(std::cerr, STDERR_FILENO);
  CLI::App app("Live migration of virtual machines, in simulation and between real hosts.", "dwcp");
  app.set_version_flag("--version", "dwcp " + build_description());
  app.require_subcommand(0, 1);
  app.failure_message(explain_usage);

  std::vector<std::pair<CLI::App*, Run>> entries;
  for (const Command& command : all_commands()) {
    CLI::App* sub = app.add_subcommand(std::string(command.name), std::string(command.about));
    entries.emplace_back(sub, command.setup(*sub));
    sub->group(" " + std::string(command.group));  // after the setup, or its subcommands would inherit it
    if (argc > 1 && command.name == argv[1]) disable_ambiguous_actions(*sub, {argv + 2, argv + argc});
  }
  app.formatter(std::make_shared<OverviewFormatter>());
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return static_cast<int>(app.exit(error) == 0 ? ExitCode::passed : ExitCode::usage);
  }
  for (const auto& [sub, run] : entries)
    if (sub->parsed()) return static_cast<int>(run_guarded(run));
  std::cerr << app.help();
  return static_cast<int>(ExitCode::usage);
}
