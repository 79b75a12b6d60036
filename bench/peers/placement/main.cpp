// bench_peers_placement --model M --assignment A --time 60 --out NEW: better places for the processes of an instance of
// the EURO/ROADEF Challenge 2012. Without a model: ours beside other schedulers.
#include <CLI/CLI.hpp>
#include <cstdio>
#include <fstream>

#include "bench/peers/placement/clock.hpp"
#include "bench/peers/placement/instance.hpp"
#include "bench/peers/placement/shapes.hpp"
#include "bench/peers/placement/table.hpp"

namespace dwcp::bench::placement {
namespace {

struct Wanted {
  std::string model, assignment, out, shape;
  std::optional<double> seconds = {};
  bool processor_time = false;
  std::uint64_t seed = 1;
};

std::string text_of(const std::string& path) {
  std::ifstream file(path, std::ios::binary | std::ios::ate);
  const std::streamoff size = file ? static_cast<std::streamoff>(file.tellg()) : -1;
  std::string text(size > 0 ? static_cast<std::size_t>(size) : 0, '\0');
  file.seekg(0);
  if (size < 0 || !file.read(text.data(), size))
    throw std::runtime_error(path + " cannot be read: name a file that exists");
  return text;
}

void write(const std::string& path, const std::string& text) {
  std::ofstream file(path, std::ios::binary);
  if (!(file << text) || !file.flush())
    throw std::runtime_error(path + " cannot be written: name a file in a folder that may be written");
}

int generate(const Wanted& wanted) {
  Random random(wanted.seed, wanted.shape);
  const itp::Model model = generated(shape_named(wanted.shape), random);
  write(wanted.model, model_file(model));
  write(wanted.assignment, assignment_file(model.origin));
  return 0;
}

int solve(const Wanted& wanted) {
  auto* clock = clock_for(wanted.processor_time);
  const double began = clock(), end = began + wanted.seconds.value_or(60);
  itp::Model model = read_model(wanted.model, text_of(wanted.model));
  read_assignment(wanted.assignment, text_of(wanted.assignment), model);
  // What is found is checked and written, and memory given back: no more work than reading was.
  const double reading = clock() - began;
  const itp::Found found = itp::search(model, Random(wanted.seed, "placement"), until(end - reading, clock));
  if (const std::string broken = itp::broken_by(model, found.places); !broken.empty())
    throw std::logic_error("what was found breaks a constraint, and is not written: " + broken);
  write(wanted.out, assignment_file(found.places));
  std::printf("cost %lld, at the beginning %lld, at least %lld; %.1f s, of which reading took %.1f; %llu steps\n",
              static_cast<long long>(found.cost), static_cast<long long>(itp::cost_of(model, model.origin)),
              static_cast<long long>(least_cost_possible(model)), clock() - began, reading,
              static_cast<unsigned long long>(found.steps));
  return 0;
}

int run(const Wanted& wanted) {
  if (!wanted.shape.empty()) return generate(wanted);
  if (!wanted.model.empty()) return solve(wanted);
  return print_table({wanted.seed, wanted.processor_time});
}

}  // namespace
}  // namespace dwcp::bench::placement

int main(int argc, char** argv) {
  using namespace dwcp::bench::placement;
  Wanted wanted;
  CLI::App app(
      "Better places for the processes of an instance of the EURO/ROADEF Challenge 2012; without one, ours beside "
      "other "
      "schedulers on generated clusters");
  auto* model = app.add_option("--model", wanted.model, "The instance: model_*.txt");
  auto* assignment = app.add_option("--assignment", wanted.assignment, "Where its processes are: assignment_*.txt");
  auto* out = app.add_option("--out", wanted.out, "Where they should be: this file is written");
  auto* shape = app.add_option("--generate", wanted.shape,
                               "Write an instance of this shape to --model and --assignment, and look for nothing");
  model->needs(assignment);
  assignment->needs(model);
  out->needs(model)->excludes(shape);
  shape->needs(model);
  app.add_option("--time", wanted.seconds, "Seconds for an instance, reading included; 60 by default")
      ->check(CLI::Range(0.1, 86400.0));
  app.add_flag("--processor-time", wanted.processor_time, "Count the processor's time: for a machine with other work");
  app.add_option("--seed", wanted.seed)->capture_default_str();
  CLI11_PARSE(app, argc, argv);
  if (!wanted.model.empty() && wanted.shape.empty() && wanted.out.empty())
    return std::fprintf(stderr, "--out is needed: the file to write what is found to\n"), 2;
  try {
    return run(wanted);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return 2;
  }
}
