// Continues with another agent of the cluster when the current one accepts no connection. A request is sent only after
// a connection succeeded, so none is sent twice.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <iostream>

#include "cli/agent/api_client.hpp"
#include "cli/page/server.hpp"
#include "engine/api/messages/hosts.hpp"

namespace dwcp::cli {
namespace {

using AgentChannel = std::shared_ptr<api::ByteChannel>;

// Connections to several agents at once. The first that succeeds wins.
struct ConnectionRace {
  explicit ConnectionRace(const Executor& executor) : decided(executor, asio::steady_timer::time_point::max()) {}
  asio::steady_timer decided;
  std::size_t running = 0;
  AgentChannel channel;
  AgentWay winner;
};

Task<void> enter_race(std::shared_ptr<ConnectionRace> race, AgentWay way) {
  AgentChannel channel;
  try {
    channel = co_await way();
  } catch (const boost::system::system_error&) {
    channel = nullptr;  // the caller reports the failure of the current agent
  }
  if (channel && !race->channel) {
    race->channel = channel;
    race->winner = way;
  }
  if (--race->running == 0 || race->channel) race->decided.cancel();
}

struct AgentChoice {
  AgentWay current;
  std::function<std::vector<AgentWay>()> others;
  std::size_t races = 0;
};

Task<AgentChannel> connect_to_any(std::shared_ptr<AgentChoice> choice) {
  constexpr std::size_t at_once = 8;
  Failure failure;
  try {
    const AgentWay current = choice->current;
    co_return co_await current();
  } catch (const Error& error) {
    failure = Failure(error.code(), error.detail());
  }
  const std::vector<AgentWay> others = choice->others();
  const Executor executor = co_await asio::this_coro::executor;
  const auto race = std::make_shared<ConnectionRace>(executor);
  // Neighbours in the list tend to fail together, so the candidates are spread over it. The next race takes others.
  const std::size_t stride = (others.size() + at_once - 1) / at_once, turn = choice->races++;
  for (std::size_t index = stride > 0 ? turn % stride : 0; index < others.size(); index += stride) {
    ++race->running;
    asio::co_spawn(executor, enter_race(race, others[index]), asio::detached);
  }
  if (race->running > 0 && !race->channel) co_await race->decided.async_wait(asio::as_tuple(asio::use_awaitable));
  if (!race->channel) throw Error(failure);
  choice->current = race->winner;
  co_return race->channel;
}

Task<std::string> read_host_list(AgentWay way) {
  const AgentChannel channel = co_await way();
  const std::string request = "GET /v1/hosts HTTP/1.1\r\nHost: dwcp\r\nConnection: close\r\n\r\n";
  co_await channel->write(platform::WriteBuffers(asio::buffer(request)));
  constexpr std::size_t response_max = 64UL << 20;
  std::string response;
  std::vector<std::byte> buffer(64UL << 10);
  while (response.size() < response_max) {
    const std::size_t count = co_await channel->read_some(buffer);
    if (count == 0) break;
    response.append(reinterpret_cast<const char*>(buffer.data()), count);
  }
  co_return body_of_response(response, "the agent");
}

struct KnownAgents {
  RemoteAgent first;
  std::vector<AgentWay> ways = {};
  std::optional<std::chrono::steady_clock::time_point> asked_at = {};
};

Task<void> learn_agents(std::shared_ptr<KnownAgents> known, AgentWay way) {
  try {
    const std::string body = co_await read_host_list(way);
    std::vector<AgentWay> ways{way_by_tls(known->first)};
    for (const v1::Host& host : fields::decode_response<v1::List<v1::Host>>(body).items) {
      RemoteAgent agent{.name = host.name, .endpoints = {}, .credentials = known->first.credentials};
      for (const std::string& text : host.figures.endpoints)
        if (const auto endpoint = platform::parse_endpoint(text)) agent.endpoints.push_back(endpoint.value());
      if (!agent.endpoints.empty()) ways.push_back(way_by_tls(std::move(agent)));
    }
    known->ways = std::move(ways);
  } catch (const boost::system::system_error& error) {
    if (known->ways.empty()) std::cerr << "dwcp: no other agent is known to take over: " << error.what() << '\n';
  }
}

Task<AgentChannel> connect_and_learn(std::shared_ptr<KnownAgents> known, AgentWay way) {
  constexpr auto learn_every = std::chrono::seconds(60);
  const AgentChannel channel = co_await way();
  const auto now = std::chrono::steady_clock::now();
  if (!known->asked_at || now - *known->asked_at >= learn_every) {
    known->asked_at = now;
    asio::co_spawn(co_await asio::this_coro::executor, learn_agents(known, way), asio::detached);
  }
  co_return channel;
}

}  // namespace

AgentWay way_to_any(AgentWay first, std::function<std::vector<AgentWay>()> others) {
  auto choice = std::make_shared<AgentChoice>(AgentChoice{std::move(first), std::move(others)});
  return [choice] { return connect_to_any(choice); };
}

AgentWay way_to_cluster(RemoteAgent agent) {
  auto known = std::make_shared<KnownAgents>(KnownAgents{std::move(agent)});
  const AgentWay any = way_to_any(way_by_tls(known->first), [known] { return known->ways; });
  return [known, any] { return connect_and_learn(known, any); };
}

}  // namespace dwcp::cli
