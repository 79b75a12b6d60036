#include "cli/cluster/libvirt_daemon.hpp"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <sstream>
#include <string_view>

#include "engine/base/error.hpp"
#include "engine/base/printable.hpp"
#include "engine/platform/native/child_process.hpp"

namespace dwcp::cli {
namespace {

constexpr std::string_view workers_key = "max_workers";
constexpr std::string_view conf_blanks = " \t";
constexpr const char* virt_admin_timeout_s = "20";

std::size_t or_end(std::string_view text, std::size_t at) { return std::min(at, text.size()); }

// The end of the comment or string that begins at `at`, or else of that character.
std::size_t conf_token_end(std::string_view text, std::size_t at) {
  constexpr std::string_view long_quote = R"(""")";
  const std::size_t line_end = or_end(text, text.find_first_of("\r\n", at + 1));
  if (text[at] == '#') return line_end;
  if (text.substr(at).starts_with(long_quote))
    return or_end(text, or_end(text, text.find(long_quote, at + long_quote.size())) + long_quote.size());
  if (text[at] == '"' || text[at] == '\'') return std::min(or_end(text, text.find(text[at], at + 1)) + 1, line_end);
  return at + 1;
}

// The value of the first assignment, as a part of `text`: libvirt ignores later ones. A line break or ';' ends a
// statement.
std::optional<std::string_view> workers_value(std::string_view text) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  bool begins_statement = true;
  for (std::size_t at = text.starts_with(byte_order_mark) ? byte_order_mark.size() : 0; at < text.size();
       at = conf_token_end(text, at)) {
    if (conf_blanks.contains(text[at])) continue;
    if (begins_statement && text.substr(at).starts_with(workers_key)) {
      const std::size_t sign = or_end(text, text.find_first_not_of(conf_blanks, at + workers_key.size()));
      if (text.substr(sign).starts_with('=')) {
        std::string_view value = text.substr(or_end(text, text.find_first_not_of(conf_blanks, sign + 1)));
        value = value.substr(0, value.find_first_of("#;\r\n"));
        return value.substr(0, value.find_last_not_of(conf_blanks) + 1);
      }
    }
    begins_statement = text[at] == '\n' || text[at] == '\r' || text[at] == ';';
  }
  return std::nullopt;
}

platform::native::Launch virt_admin(const LibvirtDaemon& daemon, const std::string& command) {
  return {.command = {"timeout", virt_admin_timeout_s, "virt-admin", "--quiet", "--connect", daemon.name + ":///system",
                      command, daemon.name}};
}

}  // namespace

std::vector<LibvirtDaemon> libvirt_daemons(const std::filesystem::path& root) {
  std::vector<LibvirtDaemon> installed;
  std::error_code absent;
  // In the agent's order: beside virtqemud, libvirt-sock belongs to virtproxyd.
  for (const auto& [name, socket] : {std::pair("virtqemud", "virtqemud-sock"), std::pair("libvirtd", "libvirt-sock")}) {
    const LibvirtDaemon daemon{name, root / "etc/libvirt" / (std::string(name) + ".conf"),
                               std::filesystem::exists(root / "run/libvirt" / socket, absent)};
    if (daemon.is_listening) return {daemon};
    if (std::filesystem::exists(daemon.configuration, absent)) installed.push_back(daemon);
  }
  return installed;
}

std::optional<std::uint32_t> configured_workers(const std::string& text) {
  if (text.contains('\0')) throw Error(Errc::bad_configuration, "it contains NUL bytes; save it as UTF-8");
  const std::optional<std::string_view> value = workers_value(text);
  if (!value) return std::nullopt;
  const std::string_view digits = value->substr(value->starts_with('+') ? 1 : 0);
  std::uint32_t workers = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), workers);
  if (error == std::errc() && end == digits.data() + digits.size()) return workers;
  const auto line = 1 + std::count(text.begin(), text.begin() + (value->data() - text.data()), '\n');
  throw Error(Errc::bad_configuration, "line " + std::to_string(line) + ": max_workers is '" +
                                           printable(std::string(*value)) + "'; write a whole number without quotes");
}

std::string with_workers(std::string text, std::uint32_t workers) {
  if (const std::optional<std::string_view> value = workers_value(text))
    return text.replace(static_cast<std::size_t>(value->data() - text.data()), value->size(), std::to_string(workers));
  const std::string newline = text.contains("\r\n") ? "\r\n" : "\n";
  if (!text.empty() && !text.ends_with('\n')) text += newline;
  return text + std::string(workers_key) + " = " + std::to_string(workers) + newline;
}

std::optional<std::uint32_t> running_workers(const LibvirtDaemon& daemon) {
  platform::native::Launch launch = virt_admin(daemon, "server-threadpool-info");
  launch.descriptors[STDERR_FILENO] = platform::native::Launch::null_device;
  std::istringstream lines(platform::native::run_program(std::move(launch), STDOUT_FILENO).output);
  for (std::string name, value; std::getline(lines >> std::ws, name, ':') && std::getline(lines, value);)
    if (std::uint32_t workers = 0; name.starts_with("maxWorkers") && std::istringstream(value) >> workers)
      return workers;
  return std::nullopt;
}

void set_running_workers(const LibvirtDaemon& daemon, std::uint32_t workers) {
  platform::native::Launch launch = virt_admin(daemon, "server-threadpool-set");
  launch.command.insert(launch.command.end(), {"--max-workers", std::to_string(workers)});
  const platform::native::ProgramResult result = platform::native::run_program(std::move(launch), STDERR_FILENO);
  if (result.status != 0)
    throw Error(ErrorKind::program_failed, "virt-admin cannot give " + daemon.name + " " + std::to_string(workers) +
                                               " workers; restart " + daemon.name + ": " + one_line(result.output));
}

}  // namespace dwcp::cli
