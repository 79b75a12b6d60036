#include "cli/agent/reload.hpp"

#include <fcntl.h>
#include <algorithm>
#include <csignal>
#include <fstream>

#include "cli/agent/fence_check.hpp"
#include "engine/archive/bucket.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::cli {
namespace {

// Unlike certificates and credentials, these files are read only at the start.
bool has_same_bucket_keys(const std::filesystem::path& config, const std::vector<archive::BucketPtr>& loaded) {
  if (loaded.empty()) return true;
  const auto settings = agent::load_settings(config, agent::process_environment());
  return settings &&
         std::ranges::equal(settings->node.buckets, loaded, {}, &archive::Bucket::key, &archive::Bucket::key);
}

}  // namespace

Reload::Reload(platform::native::NativePlatform& platform, agent::Agent& agent, std::filesystem::path config)
    : platform_(platform),
      agent_(agent),
      config_(std::move(config)),
      hangups_(platform.control(), SIGHUP),
      scope_(platform, platform.control()) {
  if (const auto text = agent::read_text(config_)) loaded_text_ = *text;
  std::ifstream arguments("/proc/self/cmdline");
  for (std::string word; std::getline(arguments, word, '\0');) command_.push_back(word);
  asio::post(platform.control(), [this] { scope_.spawn(run()); });
}

bool Reload::has_valid_change() {
  const auto text = agent::read_text(config_);
  if (config_.empty() ||
      (text && *text == loaded_text_ && has_same_bucket_keys(config_, agent_.node().config().buckets))) {
    platform_.record("agent.reloaded", {{"configuration", "unchanged"}});
    return false;
  }
  const auto settings = agent::load_settings(config_, agent::process_environment());
  const bool renamed = settings && settings->node.agent.node != agent_.node().config().agent.node;
  if (settings && !renamed) return true;
  platform_.record("agent.not_reloaded",
                   {{"reason", renamed ? "a reload cannot rename the host" : settings.error().detail}});
  return false;
}

// An agent that stops without a quorum must power off the guests that its watchdog covers.
bool Reload::is_busy(const node::ClusterState& here) {
  node::Node& node = agent_.node();
  if (node.has_registry() && node.registry().restarts().watchdog_armed() && !node.registry().arbiter().can_decide())
    return true;
  return node.jobs()->running() > 0 || !node.agent().incoming().empty() ||
         std::ranges::contains(*here.plans, node::PlanState::running, &node::Plan::state);
}

Task<void> Reload::run() {
  while (!due_) {
    co_await hangups_.async_wait(asio::use_awaitable);
    agent_.reload_certificates();
    if (!has_valid_change()) continue;
    platform_.record("agent.reloading", {{"when", "no migration or plan is running"}});
    for (;; co_await platform::sleep_for(platform_, std::chrono::seconds(1))) {
      const node::ClusterStatePtr here = co_await agent_.api().cluster().here();
      if (!is_busy(*here)) break;
    }
    due_ = has_valid_change();
  }
  platform_.stop();
}

void Reload::restart() const {
  std::signal(SIGHUP, SIG_IGN);  // until the new program handles it
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd"))
    if (const int descriptor = std::stoi(entry.path().filename()); descriptor > STDERR_FILENO)
      ::fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  replace_process(command_);
}

}  // namespace dwcp::cli
