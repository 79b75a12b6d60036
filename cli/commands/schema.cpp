// dwcp schema: the JSON Schema of scenario files and of the agent's configuration, or their references.
#include <filesystem>
#include <fstream>
#include <iostream>
#include <memory>

#include "agent/config.hpp"
#include "cli/agent_names.hpp"
#include "cli/command.hpp"
#include "engine/api/routes.hpp"
#include "scenarios/format/reference.hpp"

namespace dwcp::cli {
namespace {

struct SchemaCommand {
  bool agent = false, api = false, markdown = false, write = false;
};

// What a checkout keeps of this.
void write_all() {
  const std::pair<const char*, std::string> files[] = {{"scenarios/schema.json", scenarios::scenario_schema_text()},
                                                       {"docs/reference/scenario.md", scenarios::scenario_reference()},
                                                       {"docs/reference/agent.md", agent_reference()}};
  for (const auto& [name, text] : files)
    if (!std::filesystem::exists(name))
      throw Error(Errc::not_found, std::string("'") + name + "' does not exist; run --write in a checkout of dwcp");
  for (const auto& [name, text] : files) {
    std::ofstream out(name, std::ios::binary | std::ios::trunc);
    out << text;
    out.close();
    if (!out) throw Error(Errc::storage_failed, std::string("'") + name + "' could not be written");
    std::cout << "wrote " << name << '\n';
  }
}

}  // namespace

Run setup_schema(CLI::App& app) {
  auto options = std::make_shared<SchemaCommand>();
  app.add_flag("--agent", options->agent, "describe the agent's configuration file instead of scenarios");
  app.add_flag("--markdown", options->markdown,
               "print the Markdown reference (docs/reference/scenario.md, docs/reference/agent.md)");
  app.add_flag("--write", options->write, "regenerate the schemas and references in a checkout");
  app.add_flag("--api", options->api, "print the OpenAPI description of the HTTP API")
      ->excludes("--agent", "--markdown", "--write");
  return [options] {
    if (options->write)
      write_all();
    else if (options->api)
      std::cout << api::openapi("1");
    else if (options->agent)
      std::cout << (options->markdown ? agent_reference() : agent_schema_text());
    else
      std::cout << (options->markdown ? scenarios::scenario_reference() : scenarios::scenario_schema_text());
    return ExitCode::passed;
  };
}

}  // namespace dwcp::cli
