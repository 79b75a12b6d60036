#include "cli/try/screen.hpp"

#include <unistd.h>

#include <cstdlib>
#include <nlohmann/json.hpp>
#include <sstream>

namespace dwcp::cli {
namespace {

namespace fs = std::filesystem;
using reports::Ink;

}  // namespace

std::string json_of(const TriedCluster& cluster) {
  using Json = nlohmann::ordered_json;
  Json hosts = Json::array();
  for (std::size_t i = 0; i < cluster.layout.hosts.size(); ++i) {
    const TryHostLayout& host = cluster.layout.hosts[i];
    hosts.push_back({{"name", host.name},
                     {"endpoint", to_string(host.endpoint)},
                     {"socket", host.settings.socket.string()},
                     {"folder", host.folder.string()},
                     {"guests", cluster.guests[i]}});
  }
  const CredentialFiles& admin = cluster.layout.admin;
  const Json all{{"folder", cluster.folder.string()},
                 {"cluster", TryLayout::cluster},
                 {"hosts", std::move(hosts)},
                 {"page", cluster.page.empty() ? Json() : Json(cluster.page)},
                 {"link",
                  {{"rate_bps", cluster.links.usual.rate.value},
                   {"delay_s", to_seconds(cluster.links.usual.delay)},
                   {"loss", cluster.links.usual.loss}}},
                 {"admin",
                  {{"certificate", admin.certificate.string()},
                   {"key", admin.key.string()},
                   {"authorities", admin.authorities.string()}}}};
  return all.dump();
}

std::string first_screen(const TriedCluster& cluster, const std::string& program, const reports::Style& style) {
  std::size_t guests = 0;
  for (const auto& names : cluster.guests) guests += names.size();
  const auto& hosts = cluster.layout.hosts;
  std::string text = "\n  " + reports::paint(style, Ink::bold, "A cluster on this machine") + ": " +
                     std::to_string(hosts.size()) + " hosts, " + std::to_string(guests) +
                     " modelled guests, links of " + to_string(cluster.links.usual) + "\n\n";
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    std::string names;
    for (const std::string& name : cluster.guests[i]) names += (names.empty() ? "" : " ") + name;
    const std::string line = (hosts[i].site.empty() ? "" : hosts[i].site + "  ") + hosts[i].name + "  " +
                             reports::pad_right(to_string(hosts[i].endpoint), 17) + names;
    text += "  " + reports::cut(line, style.width - 2) + "\n";
  }
  const auto socket = [&](std::size_t i) { return " --socket " + hosts[i].settings.socket.string(); };
  if (!cluster.page.empty())
    text += "\n  Web UI, for one browser: " + reports::paint(style, Ink::bold, cluster.page) + "\n";
  text += "\n  Try in another terminal:\n\n";
  text += "  " + program + " status" + socket(0) + "\n";
  const std::string& site = hosts.front().site;
  if (!cluster.guests[0].empty() && !site.empty()) {
    const std::string& guest = cluster.guests[0][0];
    text += "  " + program + " replicate " + guest + " --to " + hosts.back().site + " --max-data-loss 1min --wait" +
            socket(0) + "\n";
    text += "  " + program + " drill " + guest + socket(0) + "\n";
  }
  if (!cluster.guests[0].empty() && site.empty())
    text += "  " + program + " migrate " + cluster.guests[0][0] + " --to " + hosts[1].name + socket(0) + "\n";
  text += "  " + program + " status --watch" + socket(site.empty() ? 1 : hosts.size() - 1) + "\n\n";
  if (!site.empty())
    text += "  Then type here: power-off " + site + " loses that site; start " + site + " brings it back.\n";
  text += "  Or type here: kill " + hosts[1].name + " crashes its agent; start " + hosts[1].name + " restarts it.\n  ";
  text += cluster.folder_stays
              ? "Ctrl-C stops the cluster; " + cluster.folder.string() + " is kept, with logs and journals."
              : "Ctrl-C stops the cluster and removes " + cluster.folder.string() + ".";
  return text + "\n\n";
}

std::string word_for_this_program() {
  std::error_code error;
  const fs::path self = fs::read_symlink("/proc/self/exe", error);
  const char* const path = std::getenv("PATH");
  std::istringstream folders(path ? path : "");
  for (std::string folder; std::getline(folders, folder, ':');) {
    const fs::path found = fs::path(folder) / "dwcp";
    if (::access(found.c_str(), X_OK) != 0) continue;
    if (fs::equivalent(found, self, error)) return "dwcp";
    break;  // another one comes first
  }
  // A checkout's launcher.
  if (::access("dwcp", X_OK) == 0 && fs::is_regular_file("dwcp", error)) return "./dwcp";
  return self.string();
}

}  // namespace dwcp::cli
