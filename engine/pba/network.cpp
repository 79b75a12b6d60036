#include "engine/pba/network.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <numeric>
#include <optional>

namespace dwcp::pba {
namespace {

constexpr std::string_view network_mark = "dwcp-network";
constexpr double network_version = 1;
// Relative to the mean of all forecasts: what is nearly nothing beside it is taken for that much.
constexpr double least_ratio = 0.02;
constexpr double no_rate = 1e-12;

constexpr double logit_most = 50;  // so that no weight becomes infinite

class Weights {
 public:
  explicit Weights(std::string_view text) : rest_(text) {}
  std::optional<double> next() {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(" \r\n\t"), rest_.size()));
    double value = 0;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
    if (error != std::errc{} || !std::isfinite(value)) return std::nullopt;
    rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
    return value;
  }
  bool at_end() const { return rest_.find_first_not_of(" \r\n\t") == std::string_view::npos; }

 private:
  std::string_view rest_;
};

double sigmoid(double x) { return 1 / (1 + std::exp(-x)); }

}  // namespace

Result<Network> Network::read(std::string_view text) {
  const auto wrong = [](const std::string& what) {
    return Failure(Errc::bad_value,
                   "the forecast network " + what + "; expected a file written by bench/peers/prediction/train");
  };
  if (!text.starts_with(network_mark)) return wrong("does not begin with '" + std::string(network_mark) + "'");
  Weights weights(text.substr(network_mark.size()));
  if (weights.next() != network_version) return wrong("has an unsupported version");
  if (weights.next() != double{models}) return wrong("was trained for different models");
  const double hidden = weights.next().value_or(0);
  if (!(hidden >= 1 && hidden <= double{hidden_max}) || hidden != std::floor(hidden))
    return wrong("must have 1 to " + std::to_string(hidden_max) + " cells");
  Network network;
  network.hidden_ = static_cast<std::size_t>(hidden);
  const std::size_t gates = 4 * network.hidden_;
  for (auto [part, size] :
       {std::pair(&network.from_inputs_, gates * inputs), std::pair(&network.from_hidden_, gates * network.hidden_),
        std::pair(&network.gate_bias_, gates), std::pair(&network.out_, outputs * network.hidden_),
        std::pair(&network.out_bias_, outputs)})
    for (std::size_t i = 0; i < size; ++i) {
      const auto value = weights.next();
      if (!value) return wrong("is truncated or has a non-numeric weight");
      part->push_back(*value);
    }
  if (!weights.at_end()) return wrong("has too many weights");
  return network;
}

std::array<double, Network::horizons> Network::step(Memory& memory, const std::array<Forecasts, horizons>& said,
                                                    double seconds) const {
  std::array<double, inputs> in;
  const Forecasts& near = said[1];
  const double level = std::accumulate(near.begin(), near.end(), 0.0) / double{models};
  for (std::size_t i = 0; i < models; ++i)
    in[i] = std::log((near[i] + least_ratio * level + no_rate) / ((1 + least_ratio) * level + no_rate));
  in[models] = std::log(seconds);

  memory.hidden.resize(hidden_);
  memory.cell.resize(hidden_);
  const auto row = [](const double* weights, const auto& values, double sum) {
    for (const double value : values) sum += *weights++ * value;
    return sum;
  };
  std::vector<double> gates(4 * hidden_);
  for (std::size_t g = 0; g < gates.size(); ++g)
    gates[g] = row(&from_hidden_[g * hidden_], memory.hidden, row(&from_inputs_[g * inputs], in, gate_bias_[g]));
  for (std::size_t i = 0; i < hidden_; ++i) {
    const double kept = sigmoid(gates[hidden_ + i]) * memory.cell[i];
    memory.cell[i] = kept + sigmoid(gates[i]) * std::tanh(gates[2 * hidden_ + i]);
    memory.hidden[i] = sigmoid(gates[3 * hidden_ + i]) * std::tanh(memory.cell[i]);
  }

  std::array<double, horizons> forecasts;
  for (std::size_t h = 0; h < horizons; ++h) {
    const auto out = [&](std::size_t i) {
      const std::size_t o = h * (models + 1) + i;
      return row(&out_[o * hidden_], memory.hidden, out_bias_[o]);
    };
    double sum = 0, weights = 0;
    for (std::size_t i = 0; i < models; ++i) {
      const double weight = std::exp(std::clamp(out(i), -logit_most, logit_most));
      sum += weight * said[h][i];
      weights += weight;
    }
    forecasts[h] = sum / weights * std::exp(0.5 * std::tanh(out(models)));
  }
  return forecasts;
}

}  // namespace dwcp::pba
