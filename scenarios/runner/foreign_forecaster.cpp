#include "scenarios/runner/foreign_forecaster.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstring>
#include <stdexcept>

namespace dwcp::scenarios {
namespace {

constexpr double foreign_rate_most = 1e15;  // bit/s

int connect_forecaster(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path)
    throw Error(Errc::bad_value, "the forecaster's socket '" + path + "' has too long a path; expected at most " +
                                     std::to_string(sizeof address.sun_path - 1) + " bytes");
  path.copy(address.sun_path, path.size());
  const int descriptor = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (::connect(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return descriptor;
  const std::string why = std::strerror(errno);
  ::close(descriptor);
  throw Error(Errc::unreachable, "no forecaster listens at '" + path + "' (" + why + "); start it before the run");
}

// None: it is no such thing.
std::optional<pba::Range<BitRate>> rates_in(const Json& said) {
  pba::Range<BitRate> rates;
  for (const auto& [key, rate] : {std::pair("least", &rates.least), {"likely", &rates.likely}, {"most", &rates.most}}) {
    const auto found = said.find(key);
    if (found == said.end() || !found->is_number() || *found < 1 || *found > foreign_rate_most) return {};
    *rate = BitRate(static_cast<std::uint64_t>(found->get<double>()));
  }
  if (rates.least > rates.likely || rates.likely > rates.most) return {};
  return rates;
}

}  // namespace

ForeignForecaster::ForeignForecaster(const std::filesystem::path& socket) : channel_(connect_forecaster(socket)) {}

void ForeignForecaster::look(const std::string& host, const mode::Paths& paths) {
  for (const NodeId& peer : paths.peers()) {
    const mode::Detector& path = *paths.find(peer);
    std::deque<Seen>& seen = seen_[{host, peer}];
    if (!seen.empty() && seen.back().time >= path.seen()) continue;
    seen.push_back({path.seen(), path.rate(), path.rate_is_least(), path.rtt(), path.loss()});
    if (seen.size() > seen_max) seen.pop_front();
  }
}

bool ForeignForecaster::revise(const std::string& host, const NodeId& peer, TimePoint now, pba::MovingPath& path) {
  Json question;
  question["source"] = host;
  question["destination"] = peer.text;
  question["time_s"] = to_seconds(now.time_since_epoch());
  question["rate_bps"] = {
      {"least", path.rate.p5.value}, {"likely", path.rate.p50.value}, {"most", path.rate.p95.value}};
  question["seen"] = Json::array();
  for (const Seen& one : seen_[{host, peer}])
    question["seen"].push_back({{"time_s", to_seconds(one.time.time_since_epoch())},
                                {"rate_bps", one.rate.value},
                                {"rate_is_least", one.is_least},
                                {"rtt_s", to_seconds(one.rtt)},
                                {"loss", one.loss}});
  channel_.send(question);
  const std::optional<Json> answer = channel_.receive();
  if (!answer) throw std::runtime_error("the forecaster disconnected without a response");
  if (answer->is_null()) return false;
  const auto rates = rates_in(*answer);
  if (!rates)
    throw std::runtime_error("the forecaster returned " + answer->dump().substr(0, 200) +
                             "; expected null, or `least` <= `likely` <= `most` in bit/s");
  path.rate = {rates->least, rates->least, rates->likely, rates->most, rates->most};
  path.rate_is_least = false;
  return true;
}

}  // namespace dwcp::scenarios
