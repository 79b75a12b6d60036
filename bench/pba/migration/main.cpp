// bench_pba_migration [--all] < CASES
// Holds forecasts of migrations against what happened. CASES is what `run` writes: a JSON object in each line.
#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "engine/pba/inputs.hpp"

namespace dwcp::bench {
namespace {

using pba::MigrationForecast;
using Ends = MigrationForecast::Ends;
using Case = nlohmann::json;

struct Tally {
  unsigned count = 0, below = 0, above = 0;
  std::vector<double> off;    // |forecast / truth - 1|
  std::vector<double> spans;  // most / least

  void add(double least, double likely, double most, double truth) {
    ++count;
    below += truth < least;
    above += truth > most;
    off.push_back(std::abs(likely / truth - 1));
    if (least > 0) spans.push_back(most / least);
  }
  double within() const { return count == 0 ? 1 : static_cast<double>(count - below - above) / count; }
  static double median(std::vector<double>& values) {
    if (values.empty()) return 0;
    std::ranges::nth_element(values, values.begin() + std::ssize(values) / 2);
    return values[values.size() / 2];
  }
  void print(const char* name) {
    if (count == 0) return;
    std::printf("  %-11s %5.1f %% within (%u below, %u above)  median error %.1f %%, span %.2f\n", name, 100 * within(),
                below, above, 100 * median(off), median(spans));
  }
};

struct Tallies {
  Tally time, downtime, wire;
  unsigned said_no = 0, said_no_rightly = 0, had_no_end = 0, known_so = 0, moves = 0;

  void add(const Case& c, const MigrationForecast& said) {
    const bool ended = c.at("outcome") == "completed";
    ++moves;
    said_no += said.ends == Ends::no;
    said_no_rightly += said.ends == Ends::no && !ended;
    had_no_end += !ended;
    known_so += !ended && said.ends != Ends::yes;
    if (!ended || said.ends == Ends::no) return;
    const auto s = [](Duration d) { return to_seconds(d); };
    const auto b = [](Bytes size) { return static_cast<double>(size.value); };
    time.add(s(said.total_time.least), s(said.total_time.likely), s(said.total_time.most), c.at("took"));
    downtime.add(s(said.downtime.least), s(said.downtime.likely), s(said.downtime.most), c.at("stood"));
    wire.add(b(said.wire.least), b(said.wire.likely), b(said.wire.most), c.at("sent"));
  }
  void print(const std::string& name) {
    std::printf("%s: %u migrations\n", name.c_str(), moves);
    time.print("total time");
    downtime.print("downtime");
    wire.print("bytes");
    std::printf("  \"no end\" said of %u, rightly of %u; %u had none, %u of them without a word of it\n", said_no,
                said_no_rightly, had_no_end, had_no_end - known_so);
  }
};

void show(const Case& c, const MigrationForecast& said) {
  const auto s = [](Duration d) { return to_seconds(d); };
  const auto b = [](Bytes size) { return static_cast<double>(size.value) / 1e6; };
  std::printf(
      "%4d %-5s %-9s %-7s %-11s time %.2f < %.2f < %.2f: %.2f  downtime %.3f < %.3f < %.3f: %.3f  MB %.1f < %.1f < "
      "%.1f: %.1f\n",
      c.at("number").get<int>(), c.at("turn").get<std::string>().c_str(), c.at("movement").get<std::string>().c_str(),
      std::string(pba::name_of(said.ends)).c_str(), c.at("outcome").get<std::string>().c_str(),
      s(said.total_time.least), s(said.total_time.likely), s(said.total_time.most), c.at("took").get<double>(),
      s(said.downtime.least), s(said.downtime.likely), s(said.downtime.most), c.at("stood").get<double>(),
      b(said.wire.least), b(said.wire.likely), b(said.wire.most), c.at("sent").get<double>() / 1e6);
}

int run(bool all) {
  std::map<std::string, Tallies> turns;
  Tallies together;
  for (std::string line; std::getline(std::cin, line);) {
    const Case c = Case::parse(line);
    const pba::ForecastInputs in = pba::inputs_in(c.at("known").get<pba::NamedNumbers>());
    const MigrationForecast said = pba::forecast(in.guest, in.path, in.terms).value();
    turns[c.at("turn")].add(c, said);
    together.add(c, said);
    if (all) show(c, said);
  }
  for (const char* turn : {"first", "back", "again"})
    if (turns.contains(turn)) turns[turn].print(turn);
  together.print("all");
  return 0;
}

}  // namespace
}  // namespace dwcp::bench

int main(int argc, char** argv) {
  try {
    return dwcp::bench::run(argc > 1 && std::strcmp(argv[1], "--all") == 0);
  } catch (const std::exception& e) {
    std::fprintf(stderr, "bench_pba_migration: %s\n", e.what());
    return 2;
  }
}
