// dwcp cache: shows, warms and clears a host's content cache.
#include "engine/api/messages/cache.hpp"
#include "cli/command.hpp"
#include "cli/replication/progress.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

struct CacheCommand {
  std::string image, socket = default_control_socket;
  std::optional<std::string> host, sender, domain;
  bool detach = false, json = false;

  v1::AgentChoice agent() const { return {host.value_or("")}; }
};

std::string warming_text(const v1::CacheWarming& job) {
  const std::string image = printable(job.image) + ": ";
  if (job.state == "failed") return image + "failed: " + printable(job.error);
  const std::string progress = to_string(job.read) + " of " + to_string(job.size) + " read, ";
  return image + (job.state == "running" ? progress : "") + to_string(job.added) + " added";
}

std::string cache_text(const v1::Cache& cache) {
  constexpr std::size_t label_width = 10;
  std::string text = "content cache of " + printable(cache.host) + ": ";
  if (cache.capacity == Bytes(0)) return text + "off; set 'cache: {size: 10GiB}' in the host's configuration\n";
  text += to_string(cache.stored) + " of " + to_string(cache.capacity) + " used\n";
  const auto row = [&text](const char* label, const std::string& value) {
    text += "  " + reports::pad_right(label, label_width) + value + "\n";
  };
  const auto hits = static_cast<double>(cache.hit.value), lookups = hits + static_cast<double>(cache.miss.value);
  row("hit rate", lookups == 0 ? "no lookups since the agent started"
                               : reports::percent_text(hits / lookups) + " (" + to_string(cache.hit) + " found, " +
                                     to_string(cache.miss) + " missing)");
  row("memory", to_string(cache.memory));
  if (cache.evicted > Bytes(0)) row("evicted", to_string(cache.evicted));
  if (cache.damaged > Bytes(0)) row("damaged", to_string(cache.damaged) + " dropped; no guest was affected");
  for (const v1::CacheDomain& domain : cache.domains)
    row("domain", printable(domain.name) + ", " + to_string(domain.stored));
  if (cache.warming) row("image", warming_text(*cache.warming));
  if (!cache.problem.empty()) row("problem", printable(cache.problem));
  return text;
}

Answer<v1::Cache> request_warming(ApiClient& client, const CacheCommand& options) {
  std::error_code ignored;
  const bool is_local_file = !options.host && std::filesystem::exists(options.image, ignored);
  const std::string image = is_local_file ? std::filesystem::absolute(options.image).string() : options.image;
  auto cache = client.ask(v1::warm_cache().with({image, options.sender}).where(options.agent()));
  WaitProgress progress(client, options.json, "dwcp cache status");
  while (!options.detach && cache.warming && cache.warming->state == "running") {
    const std::uint64_t id = cache.warming->id;
    progress.pause(warming_text(*cache.warming));
    cache = client.ask(v1::get_cache().where(options.agent()));
    if (!cache.warming || cache.warming->id != id)
      throw Error(Errc::session_lost, "an agent restart or another request replaced the result; run the command again");
  }
  return cache;
}

ExitCode run_cache(const std::string& action, const CacheCommand& options) {
  ApiClient client(options.socket);
  const auto cache = action == "warm"    ? request_warming(client, options)
                     : action == "clear" ? client.ask(v1::clear_cache().with({options.domain}).where(options.agent()))
                                         : client.ask(v1::get_cache().where(options.agent()));
  std::cout << (options.json ? cache.json + "\n" : cache_text(cache));
  const bool failed = action == "warm" && cache.warming && cache.warming->state == "failed";
  return failed ? ExitCode::failed : ExitCode::passed;
}

}  // namespace

Run setup_cache(CLI::App& app) {
  auto o = std::make_shared<CacheCommand>();
  app.require_subcommand(1);
  CLI::App* status = app.add_subcommand("status", "show the cache's size and hit rate");
  CLI::App* warm = app.add_subcommand("warm", "add the blocks of a disk image, so that transfers skip them");
  warm->add_option("IMAGE", o->image, "a raw or qcow2 image in the host's libvirt.disk_folders")->required();
  warm->add_option("--sender", o->sender, "a host of the trust domain that gets the blocks; default: the cache's host");
  warm->add_flag("--detach", o->detach, "do not wait for the result");
  CLI::App* clear = app.add_subcommand("clear", "delete the cached blocks; guests and replicas are not affected");
  clear->add_option("--domain", o->domain, "only those of this trust domain");
  for (CLI::App* command : {status, warm, clear}) {
    command->add_option("--host", o->host, "the cache's host; default: this one");
    command->add_flag("--json", o->json, "print the result as JSON");
    command->add_option("--socket", o->socket, "control socket of this host's agent")->capture_default_str();
  }
  app.footer(
      "Examples:\n"
      "  dwcp cache warm /var/lib/libvirt/images/debian-12.qcow2\n"
      "  dwcp cache status --host shop-17");
  return [o, &app] { return run_cache(app.get_subcommands().front()->get_name(), *o); };
}

}  // namespace dwcp::cli
