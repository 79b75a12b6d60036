#include "tests/simulation/api/agents.hpp"

#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"
#include "tests/simulation/ass/credentials.hpp"
#include "tests/unit/engine/api/recording.hpp"

namespace dwcp::api::test {
namespace {

constexpr std::uint16_t agents_port = 4700;
constexpr Duration answer_patience = std::chrono::minutes(1);

}  // namespace

Agents::Agents(const std::vector<HostWanted>& hosts, const std::map<std::string, std::string>& guests,
               Bytes guest_memory, const std::vector<model::DiskConfig>& disks)
    : world_({.seed = 1, .mtu = Bytes(1500), .fidelity = sim::Fidelity::flow}), first_(hosts.front().name) {
  std::uint64_t seed = 1;
  for (const auto& [name, host] : guests) {
    model::GuestConfig guest{.memory = guest_memory, .vcpus = 1, .seed = seed++, .disks = disks};
    catalogue_.emplace(VmId(name), model::Blueprint::make(guest).value());
    moves_[name] = 0;
  }
  world_.set_record_sink([this](const platform::Record& record) {
    records_.emplace_back(std::string(record.name), std::string(record.process));
  });
  sim::Machine& router = world_.add_router("router");
  const sim::WireOptions wire{.rate = BitRate(200'000'000), .delay = std::chrono::microseconds(100)};
  for (const HostWanted& wanted : hosts) {
    Host& host = hosts_[wanted.name];
    host.rack = wanted.rack;
    host.discovery = wanted.discovery;
    host.credentials = ass::test::credentials(wanted.name);
    host.machine = &world_.add_host(wanted.name);
    host.link = &world_.add_link(*host.machine, router, wire);
    host.guests = std::make_unique<model::GuestHost>(
        catalogue_, model::HostOptions{.memory = wanted.memory, .seed = seed++}, [this] { return world_.now(); });
    host.guests->observe([this, name = wanted.name](const VmId& vm, migration::GuestState state) {
      std::string& last = last_on_[vm.text];
      if (state != migration::GuestState::running || last == name) return;
      if (!last.empty()) ++moves_[vm.text];
      last = name;
    });
  }
  for (const auto& [name, host] : guests) hosts_.at(host).guests->boot(VmId(name));
  for (const HostWanted& wanted : hosts)
    hosts_.at(wanted.name).program =
        &world_.start(*hosts_.at(wanted.name).machine, wanted.name + "/agent",
                      [this, name = wanted.name](platform::Platform& platform) { return live(name, platform); });
  run_for(std::chrono::seconds(2));
}

Agents::~Agents() {
  for (auto& [name, host] : hosts_) {
    host.guests->observe({});
    host.program->kill();
  }
}

Task<void> Agents::live(std::string name, platform::Platform& platform) {
  Host& host = hosts_.at(name);
  const auto hypervisor = host.guests->attach(platform);
  node::NodeConfig config;
  config.agent.node = NodeId(name);
  config.agent.cluster = "test";
  config.agent.credentials = host.credentials;
  config.agent.listen.push_back({asio::ip::address_v4::any(), agents_port});
  config.agent.session.streams = 2;
  config.outgoing_max = 1;
  config.version = "test";
  config.place.rack = host.rack;
  config.discovery = host.discovery;
  config.registry.emplace();
  for (const auto& [other, its] : hosts_)
    if (other != name) config.peers[other] = {world_.endpoint(*its.machine, agents_port)};
  const auto node = std::make_shared<node::Node>(platform, *hypervisor, std::move(config));
  const auto server = std::make_shared<Server>(*node, [&platform] {
    return node::CalendarTime(std::chrono::floor<std::chrono::milliseconds>(platform.now().time_since_epoch()));
  });
  host.server = server;
  std::function<Task<void>(platform::Scope&)> body = [server, node](platform::Scope& scope) -> Task<void> {
    Server::serve_network(server, scope);
    scope.spawn(server->run());
    co_await node->run();
  };
  co_await platform::in_scope(platform, std::move(body));
}

void Agents::kill(const std::string& host) {
  hosts_.at(host).program->kill();
  hosts_.at(host).guests->agent_died();
}

void Agents::mend_after(const std::string& host, Duration delay) {
  hosts_.at(host).program->spawn([this, host, delay](platform::Platform& platform) -> Task<void> {
    co_await platform::sleep_for(platform, delay);
    mend(host);
  });
}

bool Agents::until(const std::function<bool()>& goal, Duration limit) {
  return world_.run_until(goal, world_.now() + limit) == sim::Outcome::reached;
}

Json Agents::ask(const std::string& host, const std::string& method, const std::string& target, const Json& body) {
  const std::string text = body.is_null() ? "" : body.dump();
  const auto client = std::make_shared<Recording>(method + " " + target +
                                                  " HTTP/1.1\r\nHost: dwcp\r\nConnection: close\r\nContent-Length: " +
                                                  std::to_string(text.size()) + "\r\n\r\n" + text);
  const auto over = std::make_shared<bool>(false);
  hosts_.at(host).program->spawn(
      [client, over, server = hosts_.at(host).server.lock()](platform::Platform&) -> Task<void> {
        const Caller ann{.name = "ann", .from = "here"};
        co_await server->serve(client, ann);
        *over = true;
      });
  if (!until([over] { return *over; }, answer_patience)) throw Error(Errc::timed_out, target + " is not answered");
  const std::string& heard = client->heard;
  const Json said = Json::parse(heard.substr(heard.find("\r\n\r\n") + 4), nullptr, false);
  if (std::stoul(heard.substr(9, 3)) >= 400) throw Error(Errc::refused, method + " " + target + ": " + said.dump());
  return said;
}

void Agents::decide_together() {
  ask(first_, "POST", "/v1/registry/begin");
  while (ask(first_, "GET", "/v1/registry")["hosts"].size() < hosts_.size()) run_for(std::chrono::seconds(1));
  run_for(std::chrono::seconds(10));
}

std::string Agents::host_of(const std::string& guest) const {
  for (const auto& [name, host] : hosts_)
    if (host.guests->is_running(VmId(guest))) return name;
  return "";
}

std::vector<std::string> Agents::told(const std::string& name) const {
  std::vector<std::string> processes;
  for (const auto& [record, process] : records_)
    if (record == name) processes.push_back(process);
  return processes;
}

}  // namespace dwcp::api::test
