#include "agent/config.hpp"

#include "config/reference.hpp"

namespace dwcp::agent {
namespace {

constexpr const char* prefix = "DWCP_";

constexpr std::string_view introduction = R"(# The agent's configuration file

Generated from the tables of keys by `dwcp schema --agent --markdown`; do not edit. How to set two hosts up is in
[agent.md](../agent.md).

`dwcp agent --config FILE` reads a YAML file, which is fully validated before anything starts: unknown keys, values of a wrong
kind and bare numbers where a unit belongs are errors with file, line and column (exit status 2). `--check` validates, tests the fence, and exits.

- Sizes are written with B, KiB, MiB, GiB, TiB, kB, MB, GB, TB; rates with bit/s, kbit/s, Mbit/s, Gbit/s, Tbit/s, B/s, kB/s,
  MB/s, GB/s, KiB/s, MiB/s, GiB/s; durations with ns, us, ms, s, min, h.
- `include:` names a file, or a list of them, relative to this one, such as one with the `peers` of all hosts. Mappings merge
  key by key, this file takes precedence, lists replace.
- An environment variable overrides the file: `DWCP_NODE` is `node`, `DWCP_SESSION_STREAMS` is `session.streams`.
  Values are YAML: `DWCP_LISTEN="[10.0.0.1:4700]"`.
- `dwcp schema --agent` prints the same as JSON Schema, for editors.

)";

}  // namespace

Result<LoadedFile> load_agent_file(const std::filesystem::path& path, const Environment& environment) {
  auto document = config::load_document(path);
  if (!document) return document.error();
  const config::Shape& shape = agent_file_shape();
  if (auto applied = apply_environment(*document, shape, prefix, environment); !applied) return applied.error();
  return read_agent_file(std::move(*document));
}

Result<LoadedFile> read_agent_file(config::Document document) {
  if (auto problems = config::problems_of(document, agent_file_shape()); !problems.empty())
    return config::to_failure(std::move(problems));
  LoadedFile loaded;
  loaded.file = config::table_of<AgentFile>().read(document.root);
  loaded.document = std::move(document);
  return loaded;
}

std::string agent_reference() {
  std::string text = std::string(introduction) + config::reference_sections(agent_file_shape());
  text.pop_back();  // one line break too many at the end of the last table
  return text;
}

std::string agent_schema_text() { return config::to_json_schema(agent_file_shape(), "dwcp agent").dump(2) + "\n"; }

}  // namespace dwcp::agent
