#include "cli/try/process.hpp"

#include <signal.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <iostream>

#include "cli/page/server.hpp"
#include "cli/try/folder.hpp"
#include "cli/try/guests.hpp"
#include "cli/try/host.hpp"
#include "cli/try/orders.hpp"
#include "cli/try/screen.hpp"

namespace dwcp::cli {
namespace {

constexpr auto look_for_parent_every = std::chrono::milliseconds(200);

// All agents share this process, and each connects to all others.
void raise_descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

class TryProcess {
 public:
  explicit TryProcess(const TryOptions& options)
      : options_(options), links_(parse_links(options.links, try_host_names(options.hosts)).value()) {
    ::signal(SIGPIPE, SIG_IGN);
    raise_descriptor_limit();
    signals_.async_wait([this](const ErrorCode& error, int) {
      if (!error) context_.stop();
    });
    watch_parent();
    for (const TryLinks::One& one : links_.others) network_.set(one.host, one.other, one.link);
  }

  ExitCode run() {
    const TryGuests guests = make_try_guests(options_.hosts, options_.guests, memory(), options_.sites > 0);
    const TryFolder& folder = folder_.emplace(options_.folder);
    for (unsigned i = 0; i < options_.hosts; ++i) ports_.emplace_back(context_);
    cluster_ = {folder.path(), folder.stays(), lay_out(folder.path(), ports_, options_.sites, options_.hooks),
                guests.names, links_};
    for (std::size_t i = 0; i < cluster_.layout.hosts.size(); ++i) {
      hosts_.push_back(
          std::make_unique<TryHost>(cluster_.layout.hosts[i], network_, guests.catalogue, guests.names[i], events(i)));
      hosts_.back()->start();
    }
    context_.run();
    hosts_.clear();
    if (failure_.code) throw Error(failure_);
    return ExitCode::passed;
  }

 private:
  std::optional<Bytes> memory() const {
    if (options_.memory.empty()) return {};
    return parse_bytes(options_.memory).value();
  }

  // From the hosts' threads to this one.
  TryHost::Events events(std::size_t host) {
    TryHost::Events made{.ready = [this, host] { asio::post(context_, [this, host] { host_is_ready(host); }); },
                         .failed =
                             [this, host](const Failure& failure) {
                               asio::post(context_, [this, host, failure] { host_failed(host, failure); });
                             }};
    if (options_.sites == 0) return made;
    made.fence = [this](const std::string& name, const std::shared_ptr<std::atomic<bool>>& done) {
      asio::post(context_, [this, name, done] {
        for (const std::size_t target : hosts_named(name)) power_off(target, " was fenced");
        *done = true;
      });
    };
    return made;
  }

  void host_is_ready(std::size_t host) {
    if (all_were_ready())
      return tell("ready", host,
                  hosts_[host]->was_rebooted() ? " is back" : " is back, and has found its guests running");
    if (++ready_ != hosts_.size()) return;
    if (!options_.no_page) serve_page();
    if (options_.json)
      std::cout << json_of(cluster_) << std::endl;
    else
      std::cout << first_screen(cluster_, word_for_this_program(), reports::style_of(STDOUT_FILENO)) << std::flush;
    if (!options_.json && page_) open_in_browser(cluster_.page);
    orders_.emplace(context_, [this](const std::string& order) { follow(order); });
  }
  bool all_were_ready() const { return orders_.has_value(); }

  // Any agent answers for all. With sites, the first host is the one that the user is invited to power off.
  void serve_page() {
    std::vector<AgentWay> agents;
    for (const TryHostLayout& host : cluster_.layout.hosts) agents.push_back(way_by_socket(host.settings.socket));
    if (options_.sites > 0) std::ranges::reverse(agents);
    page_.emplace(context_.get_executor(), way_to_any(agents.front(), [agents] { return agents; }));
    cluster_.page = page_->address();
    asio::co_spawn(context_, page_->serve(), [](const std::exception_ptr&) {
      // It lives as long as the process.
    });
  }

  void host_failed(std::size_t host, const Failure& failure) {
    const std::string& name = cluster_.layout.hosts[host].name;
    const Failure why(failure.code, "the agent of " + name + " exited: " + failure.detail);
    if (all_were_ready()) {
      hosts_[host]->kill();
      std::cerr << "dwcp: " << why.message() << "; 'start " << name << "' restarts it" << std::endl;
      return;
    }
    failure_ = why;
    context_.stop();
  }

  void follow(const std::string& order) {
    const std::size_t space = std::min(order.find(' '), order.size());
    const std::string what = order.substr(0, space), name = order.substr(std::min(space + 1, order.size()));
    const auto& hosts = cluster_.layout.hosts;
    const std::vector<std::size_t> named = hosts_named(name);
    if ((what != "kill" && what != "start" && what != "power-off") || named.empty()) {
      std::cerr << "dwcp: '" << order << "'; expected " << (options_.sites > 0 ? "'power-off HOST|SITE', " : "")
                << "'kill HOST' or 'start HOST', with a host from " << hosts.front().name << " to " << hosts.back().name
                << std::endl;
      return;
    }
    for (const std::size_t host : named) {
      if (what == "power-off") power_off(host, " lost power");
      if (what == "start" && !hosts_[host]->lives()) start_again(host);
      if (what == "kill" && hosts_[host]->lives()) {
        hosts_[host]->kill();
        tell("killed", host, "'s agent was killed; its guests keep running. 'start " + name + "' restarts it");
      }
    }
  }

  // A host, or those of a site.
  std::vector<std::size_t> hosts_named(const std::string& name) const {
    std::vector<std::size_t> found;
    for (std::size_t i = 0; i < hosts_.size(); ++i)
      if (const TryHostLayout& host = cluster_.layout.hosts[i];
          !name.empty() && (host.name == name || host.site == name))
        found.push_back(i);
    return found;
  }

  void power_off(std::size_t host, const std::string& cause) {
    if (hosts_[host]->power_off())
      tell("off", host, cause + "; its guests are off. 'start " + cluster_.layout.hosts[host].name + "' boots it");
  }

  // Its file may have been edited meanwhile: a mistake there is that host's alone.
  void start_again(std::size_t host) {
    try {
      hosts_[host]->start();
    } catch (const Error& error) {
      host_failed(host, {error.code(), error.detail()});
    }
  }

  void tell(const char* key, std::size_t host, const std::string& words) const {
    const std::string& name = cluster_.layout.hosts[host].name;
    if (options_.json)
      std::cout << "{\"" << key << "\":\"" << name << "\"}" << std::endl;
    else
      std::cout << "  " << name << words << std::endl;
  }

  // A program that is killed leaves no cluster behind.
  void watch_parent() {
    parent_timer_.expires_after(look_for_parent_every);
    parent_timer_.async_wait([this](const ErrorCode& error) {
      if (error) return;
      if (::getppid() != parent_) return context_.stop();
      watch_parent();
    });
  }

  const TryOptions& options_;
  const TryLinks links_;
  const pid_t parent_ = ::getppid();
  asio::io_context context_{1};
  asio::signal_set signals_{context_, SIGINT, SIGTERM, SIGHUP};
  asio::steady_timer parent_timer_{context_};
  std::optional<TryFolder> folder_;
  std::vector<HeldPort> ports_;
  platform::links::Network network_{links_.usual};
  TriedCluster cluster_;
  std::vector<std::unique_ptr<TryHost>> hosts_;
  std::size_t ready_ = 0;
  std::optional<PageServer> page_;
  std::optional<Orders> orders_;
  Failure failure_;
};

}  // namespace

ExitCode try_cluster(const TryOptions& options) { return TryProcess(options).run(); }

}  // namespace dwcp::cli
