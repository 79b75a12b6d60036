// dwcp cache: shows, warms and clears a host's content cache.
#include "cli/agent/foreign_json.hpp"
#include "cli/command.hpp"
#include "cli/replication/progress.hpp"

namespace dwcp::cli {
namespace {

struct CacheCommand {
  std::string image, socket = default_control_socket;
  std::optional<std::string> host, sender, domain;
  bool detach = false, json = false;

  std::string target(const std::string& action) const {
    return "/v1/cache" + action + (host ? "?host=" + segment(*host) : "");
  }
};

std::string cache_bytes(const OrderedJson& object, const char* key) { return to_string(Bytes(whole_of(object, key))); }

std::string warming_text(const OrderedJson& job) {
  const std::string image = text_of(job, "image") + ": ", state = exact_text(job, "state");
  if (state == "failed") return image + "failed: " + text_of(job, "error");
  const std::string progress = cache_bytes(job, "read_bytes") + " of " + cache_bytes(job, "size_bytes") + " read, ";
  return image + (state == "running" ? progress : "") + cache_bytes(job, "added_bytes") + " added";
}

std::string cache_text(const OrderedJson& status) {
  constexpr std::size_t label_width = 10;
  std::string text = "content cache of " + text_of(status, "host") + ": ";
  if (whole_of(status, "capacity_bytes") == 0)
    return text + "off; set 'cache: {size: 10GiB}' in the host's configuration\n";
  text += cache_bytes(status, "stored_bytes") + " of " + cache_bytes(status, "capacity_bytes") + " used\n";
  const auto row = [&text](const char* label, const std::string& value) {
    text += "  " + reports::pad_right(label, label_width) + value + "\n";
  };
  const double hits = number_of(status, "hit_bytes"), lookups = hits + number_of(status, "miss_bytes");
  row("hit rate", lookups == 0 ? "no lookups since the agent started"
                               : reports::percent_text(hits / lookups) + " (" + cache_bytes(status, "hit_bytes") +
                                     " found, " + cache_bytes(status, "miss_bytes") + " missing)");
  row("memory", cache_bytes(status, "memory_bytes"));
  if (whole_of(status, "evicted_bytes") > 0) row("evicted", cache_bytes(status, "evicted_bytes"));
  if (whole_of(status, "damaged_bytes") > 0)
    row("damaged", cache_bytes(status, "damaged_bytes") + " dropped; no guest was affected");
  for (const OrderedJson& domain : part_of(status, "domains"))
    row("domain", text_of(domain, "name") + ", " + cache_bytes(domain, "stored_bytes"));
  if (!part_of(status, "warming").empty()) row("image", warming_text(part_of(status, "warming")));
  if (!exact_text(status, "problem").empty()) row("problem", text_of(status, "problem"));
  return text;
}

OrderedJson request_warming(ApiClient& client, const CacheCommand& options) {
  std::error_code ignored;
  const bool is_local_file = !options.host && std::filesystem::exists(options.image, ignored);
  OrderedJson body{{"image", is_local_file ? std::filesystem::absolute(options.image).string() : options.image}};
  if (options.sender) body["sender"] = *options.sender;
  OrderedJson status = client.ask("POST", options.target("/warm"), body);
  const std::uint64_t id = whole_of(part_of(status, "warming"), "id");
  WaitProgress progress(client, options.json, "dwcp cache status");
  while (!options.detach && exact_text(part_of(status, "warming"), "state") == "running") {
    progress.pause(warming_text(part_of(status, "warming")));
    status = client.ask("GET", options.target(""));
    if (whole_of(part_of(status, "warming"), "id") != id)
      throw Error(Errc::session_lost, "an agent restart or another request replaced the result; run the command again");
  }
  return status;
}

ExitCode run_cache(const std::string& action, const CacheCommand& options) {
  ApiClient client(options.socket);
  OrderedJson status;
  if (action == "warm")
    status = request_warming(client, options);
  else if (action == "clear")
    status = client.ask("POST", options.target("/clear"),
                        options.domain ? OrderedJson{{"domain", *options.domain}} : OrderedJson::object());
  else
    status = client.ask("GET", options.target(""));
  std::cout << (options.json ? status.dump() + "\n" : cache_text(status));
  const bool failed = action == "warm" && exact_text(part_of(status, "warming"), "state") == "failed";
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
