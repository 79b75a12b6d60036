#include "tests/simulation/migration/flow/ends.hpp"

#include <sstream>

namespace dwcp::migration::flow_test {
namespace {

Task<void> do_nothing(platform::Platform&) { co_return; }

Task<void> note_end(Task<void> task, std::shared_ptr<Job> job) {
  try {
    co_await std::move(task);
  } catch (const Error& error) {
    job->error = Failure(error.code(), error.detail()).message();
  }
  job->over = true;
}

}  // namespace

Ends::Ends(sim::WireOptions wire, unsigned cores) {
  world.set_record_sink([this](const platform::Record& record) { records.push_back(record); });
  sim::Machine &first = world.add_host("host-a", {.cores = cores}),
               &second = world.add_host("host-b", {.cores = cores});
  if (wire.queue == Bytes(0) && wire.queue_time == 0s) wire.queue_time = 40ms;
  link = &world.add_link(first, second, wire);
  programs_[a] = &world.start(first, "a", do_nothing);
  programs_[b] = &world.start(second, "b", do_nothing);
  pass(1s);  // so that no time is taken for a duration unnoticed
}

std::vector<platform::Endpoint> Ends::address_of_b() const { return {world.endpoint(programs_[b]->machine(), 4700)}; }

std::shared_ptr<const Job> Ends::start(Side side, Task<void> task) {
  const auto job = std::make_shared<Job>();
  const auto noted = std::make_shared<Task<void>>(note_end(std::move(task), job));
  programs_[side]->spawn([noted](platform::Platform&) { return std::move(*noted); });
  return job;
}

std::string Ends::run(Side side, Task<void> task) {
  const auto job = start(side, std::move(task));
  return until([&] { return job->over; }, 60s) ? job->error : "it does not end";
}

bool Ends::until(const std::function<bool()>& goal, Duration limit) {
  if (!goal()) world.run_until(goal, world.now() + limit);
  for (const sim::Program* program : programs_) program->rethrow_failure();
  return goal();
}

void Ends::connect(const amst::SessionConfig& config) {
  if (!acceptor) acceptor.emplace(at(b), address_of_b(), amst::Identity(NodeId("b"), "test"), config);
  start(b, store(acceptor->accept(), sessions[b]));
  EXPECT_EQ(
      run(a, store(amst::connect(at(a), address_of_b(), amst::Identity(NodeId("a"), "test"), config), sessions[a])),
      "");
  pass(500ms);
}

void Ends::send(amst::Channel channel, Slice payload) {
  amst::Sequence sequence;
  EXPECT_EQ(run(a, store(sessions[a]->send({.channel = channel}, {std::move(payload)}), sequence)), "");
}

std::vector<std::string> Ends::said(std::string_view name) const {
  std::vector<std::string> all;
  for (const platform::Record& record : records) {
    if (record.name != name) continue;
    std::ostringstream text;
    for (const platform::Field& field : record.fields)
      std::visit([&](const auto& value) { text << ' ' << field.key << '=' << value; }, field.value);
    all.push_back(text.str().substr(1));
  }
  return all;
}

const platform::Record& Ends::last(std::string_view name) const {
  const auto found = std::ranges::find(records.rbegin(), records.rend(), name, &platform::Record::name);
  if (found == records.rend()) throw Error(Errc::not_found, "no record " + std::string(name));
  return *found;
}

std::uint64_t Ends::last(std::string_view name, std::string_view key) const {
  for (const platform::Field& field : last(name).fields)
    if (field.key == key) return std::get<std::uint64_t>(field.value);
  throw Error(Errc::not_found, "no field " + std::string(key));
}

}  // namespace dwcp::migration::flow_test
