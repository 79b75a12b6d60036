#include "tests/simulation/migration/ownership/theatre.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::migration::test {
namespace {

constexpr std::uint16_t agents_port = 4700, other_port = 4701;
constexpr Duration command_takes = std::chrono::milliseconds(100);

amst::SessionConfig small_sessions() {
  amst::SessionConfig config;
  config.streams = 2;
  config.rdma = false;
  return config;
}

bool is_of_ownership(std::string_view record) {
  static const std::set<std::string_view> of_paths{"migration.progress", "migration.path", "migration.few_streams"};
  return record == "world.process_failed" || record.starts_with("agent.") ||
         (record.starts_with("migration.") && !of_paths.contains(record));
}

}  // namespace

struct Theatre::Life {
  Life(Strings& strings, Platform& platform) : calls(strings, platform) {}
  Calls calls;
  std::unique_ptr<Hypervisor> hypervisor = puppet_hypervisor(calls);
  std::unique_ptr<Arbiter> cluster = puppet_cluster(calls);
  std::optional<Agent> agent;
  std::optional<platform::Scope> running, migrating;
};

Theatre::Theatre()
    : world_(sim::WorldOptions{.fidelity = sim::Fidelity::flow}),
      a_(world_.add_host("host-a")),
      b_(world_.add_host("host-b")),
      link_(world_.add_link(a_, b_, sim::LinkOptions(sim::WireOptions{.delay = std::chrono::milliseconds(1)}))),
      agent_(world_.start(a_, "a", [this](Platform& p) { return live(p); })),
      peer_(world_.start(b_, "b", [this](Platform& p) { return accept(p); })) {
  strings_.tell = [this](const std::string& text) { tell(text); };
  world_.set_record_sink([this](const platform::Record& record) {
    if (is_of_ownership(record.name)) tell(words_of(record));
  });
  world_.run_until(world_.now() + command_takes);
}

Theatre::~Theatre() { mute_ = true; }

std::string Theatre::play(const std::string& line) {
  const Command command(line);
  lines_.clear();
  began_ = world_.now();
  const bool waits = command.word(0) == "wait";
  if (!waits && !pull_strings(command) && !act_at_agent(command) && !act_as_peer(command))
    throw Error(Errc::bad_value, "the script says '" + line + "', which is no command");
  const auto never = [this] {
    read_journal();
    return false;
  };
  const TimePoint end = began_ + (waits ? parse_duration(command.word(1)).value() : command_takes);
  world_.run_until(never, end);
  world_.run_until(end);
  if (command.word(0) == "journal") return "";
  std::string text;
  for (std::size_t first = 0, last = 0; first < lines_.size(); first = ++last) {
    while (last + 1 < lines_.size() && lines_[last + 1].text == lines_[first].text) ++last;
    if (lines_[first].after >= command_takes) text += "+" + tenths(lines_[first].after) + " ";
    text += lines_[first].text;
    if (last > first)
      text += " (" + std::to_string(last - first + 1) + " times, to +" + tenths(lines_[last].after) + ")";
    text += "\n";
  }
  return text;
}

std::string Theatre::summary() {
  std::string text = "= " + words_of(strings_.guests[VmId("web")].state);
  if (life_->agent)
    for (const HandOver& one : life_->agent->unsettled()) text += "; unsettled: " + words_of(one);
  return text;
}

void Theatre::tell(const std::string& text) {
  if (mute_) return;
  read_journal();
  lines_.push_back({world_.now() - began_, text});
}

// An entry is told when it is durable.
void Theatre::read_journal() {
  constexpr std::size_t head = 8;
  const auto file = agent_.disk().find("ownership.journal");
  while (file && file->unsynced.empty() && journal_read_ + head < file->content.size()) {
    const auto size = load_le<std::uint32_t>(file->content.data() + journal_read_);
    if (size == 0) return;
    const Entry entry = decode_entry(ByteSpan(file->content).subspan(journal_read_ + head, size)).value();
    lines_.push_back({world_.now() - began_, "journal: " + words_of(entry)});
    journal_read_ += head + size;
  }
}

void Theatre::in_process(std::function<void()> action) {
  agent_.spawn([action](Platform&) -> Task<void> { co_return action(); });
}

bool Theatre::pull_strings(const Command& command) {
  const std::string verb = command.word(0), what = command.word(1);
  if (verb == "guest") {
    strings_.guests[command.vm()] = command.guest();
  } else if (verb == "stop") {
    strings_.guests[command.vm()].state = GuestState::paused;
    strings_.leaving.guest_stopped = true;
    strings_.leaving.stopped_at = life_->calls.platform.now();
  } else if (verb == "round") {
    ++strings_.leaving.rounds;
  } else if (verb == "hypervisor") {
    strings_.carries = !command.has("carries_not");
    strings_.shares_disk = command.has("shares_disk");
  } else if (verb == "fail" && what == "journal") {
    agent_.disk().fail_next(sim::Disk::Operation::write, command.number("times", 1));
  } else if (verb == "fail") {
    strings_.troubles[what].error = error_named(command.word(2));
    strings_.troubles[what].failures = command.number("times", 1);
  } else if (verb == "slow" && what == "journal") {
    agent_.disk().set_options({.sync = parse_duration(command.word(2)).value()});
  } else if (verb == "slow") {
    strings_.troubles[what].takes = parse_duration(command.word(2)).value();
  } else if (verb == "hold" || verb == "release") {
    strings_.troubles[what].held = verb == "hold";
    in_process([this] { life_->calls.released.notify_all(); });
  } else if (verb == "highest") {
    strings_.highest = command.epoch();
  } else if (verb == "verdict") {
    strings_.verdict = what == "handed_over" ? Verdict::handed_over : Verdict::called_off;
  } else if (verb == "member") {
    strings_.members.emplace(what);
  } else if (verb == "dead") {
    strings_.dead.emplace(what);
  } else if (verb == "majority") {
    strings_.majority = what == "yes";
  } else if (verb == "memory") {
    a_.set_memory_available(parse_bytes(what).value());
  } else if (verb == "closed") {
    closed_ = what;
  } else {
    return false;
  }
  return true;
}

// ---- the agent's process

Task<void> Theatre::live(Platform& platform) {
  Life life(strings_, platform);
  life_ = &life;
  for (;;) co_await life.calls.released.wait();
}

bool Theatre::act_at_agent(const Command& command) {
  const std::string verb = command.word(0);
  if (verb == "journal") {
    agent_.spawn([this, entry = command.entry()](Platform& p) { return write_journal(p, entry); });
  } else if (verb == "start") {
    in_process([this, command] { start(command); });
  } else if (verb == "end") {
    in_process([this] { life_->running->cancel(); });
  } else if (verb == "kill") {
    mute_ = true;
    agent_.restart();
    mute_ = false;
  } else if (verb == "migrate") {
    in_process([this, command] { life_->migrating->spawn(migrate(command)); });
  } else if (verb == "abandon") {
    in_process([this] { life_->migrating->cancel(); });
  } else if (verb == "cancel") {
    in_process([this, command] { tell(life_->agent->cancel(command.vm()) ? "cancel: yes" : "cancel: no"); });
  } else if (verb == "status") {
    tell_status();
  } else {
    return false;
  }
  return true;
}

Task<void> Theatre::write_journal(Platform& platform, Entry entry) {
  if (entry.role == Role::source) entry.peer.push_back(world_.endpoint(b_, agents_port));
  const auto ledger = co_await Ledger::open(platform);
  co_await ledger->record(entry);
}

void Theatre::start(const Command& command) {
  Platform& platform = life_->calls.platform;
  AgentConfig config;
  config.node = NodeId("a");
  if (!command.has("sends_only")) config.listen.push_back(world_.endpoint(a_, agents_port));
  config.session = small_sessions();
  config.session.streams_min = command.number("streams_min", 0);
  config.session.resume_timeout = command.time("resume_timeout", config.session.resume_timeout);
  config.encoding.delta_cache = command.size("delta_cache", config.encoding.delta_cache);
  config.incoming_max = command.number("incoming_max", config.incoming_max);
  config.closed = [this] { return closed_; };
  if (const std::string node = command.text("offers_from", ""); !node.empty()) config.offers_from = {{NodeId(node)}};
  if (command.has("cluster")) config.arbiter = life_->cluster.get();
  if (command.has("peer_has_moved"))
    config.find_peer = [this](NodeId node) -> Task<std::vector<platform::Endpoint>> {
      tell("where is " + node.text + "?");
      co_return std::vector<platform::Endpoint>(1, world_.endpoint(b_, other_port));
    };
  Agent& agent = life_->agent.emplace(platform, *life_->hypervisor, config);
  if (command.has("others"))
    agent.on_session([this](std::shared_ptr<amst::Session> session, ByteVector first) {
      tell("another takes the session, which began with " + std::to_string(static_cast<int>(first.at(0))));
      session->abort(Failure(Errc::session_closed, "taken"));
    });
  if (command.has("progress"))
    agent.on_progress([this](const Progress& progress) {
      static const char* const phases[] = {"starting", "copying", "switching_over", "fetching"};
      const std::string now = phases[static_cast<int>(progress.phase)] + (" '" + progress.note + "'");
      if (std::exchange(progress_, now) != now) tell("progress: " + now);
    });
  life_->migrating.emplace(platform, platform.control());
  life_->running.emplace(platform, platform.control());
  if (!command.has("idle")) life_->running->spawn(run());
}

Task<void> Theatre::run() {
  try {
    co_await life_->agent->run();
    tell("run() returns");
  } catch (const boost::system::system_error&) {
    tell("run() throws: " + words_of_failure());
  }
}

Task<void> Theatre::migrate(Command command) {
  Request request;
  request.vm = command.vm();
  if (!command.has("nowhere")) request.destination.push_back(world_.endpoint(b_, agents_port));
  request.movement = command.movement();
  request.copy_disks = request.disks.overwrite = command.has("with_disks");
  request.policy.throttle_max = command.number("throttle", 0);
  request.policy.downtime_max = command.time("downtime", request.policy.downtime_max);
  request.policy.timeout = command.time("timeout", Duration(0));
  request.policy.switchover_timeout = command.time("switchover", std::chrono::seconds(3));
  if (const std::string node = command.text("node", ""); !node.empty()) request.destination_node = NodeId(node);
  if (command.has("by_path")) {
    request.encoding = Encoding::by_path;
    request.mode = mode::Mode::datacenter;
  }
  try {
    const Report report = co_await life_->agent->migrate(request);
    tell("report: " + words_of(report) + (command.has("timed") ? " transfer=" + tenths(report.transfer_time) : ""));
  } catch (const boost::system::system_error&) {
    tell("migrate() throws: " + words_of_failure());
  }
}

void Theatre::tell_status() {
  const Agent& agent = *life_->agent;
  const SwitchoverTakes takes = agent.switchover_takes();
  std::string text = summary().substr(2) + (agent.ready() ? "" : "; not ready");
  for (const VmId& vm : agent.incoming()) text += "; " + vm.text + " is coming";
  if (agent.arrivals() > 0) text += "; arrivals=" + std::to_string(agent.arrivals());
  tell("status: " + text + "; decision=" + tenths(takes.decision) + " setup=" + tenths(takes.setup));
}

// ---- the peer's process

bool Theatre::act_as_peer(const Command& command) {
  const std::string verb = command.word(0), what = command.word(1);
  const auto session = [&] {
    const auto one = sessions_.empty() ? nullptr : sessions_.back().lock();
    if (!one) throw Error(Errc::bad_value, "the script uses a session, and there is none");
    return one;
  };
  if (verb == "dial") {
    peer_.spawn([this, what](Platform& p) { return dial(p, what.empty() ? "b" : what); });
  } else if (verb == "say") {
    peer_.spawn([one = session(), bytes = command.message()](Platform&) { return one->send_message(bytes); });
  } else if (verb == "chunk") {
    const amst::Channel channel{static_cast<std::uint16_t>(command.number("channel", 1))};
    peer_.spawn([this, one = session(), channel](Platform&) { return send_chunk(one, channel); });
  } else if (verb == "hangup") {
    peer_.spawn([one = session(), code = error_named(what)](Platform&) -> Task<void> {
      co_return one->abort(Failure(code, "it hangs up"));
    });
  } else if (verb == "streams") {
    tell("streams: " + std::to_string(session()->stats().streams.size()));
  } else if (verb == "peer") {
    peer_.kill();
    peer_node_ = what;
    if (what != "off") peer_.start();
  } else if (verb == "cut") {
    link_.cut();
  } else if (verb == "mend") {
    link_.restore();
  } else {
    return false;
  }
  return true;
}

Task<void> Theatre::accept(Platform& platform) {
  const bool moved = peer_node_ == "moved";
  const std::string node = moved ? "b" : peer_node_;
  const std::vector<platform::Endpoint> here(1, world_.endpoint(b_, moved ? other_port : agents_port));
  amst::Acceptor acceptor(platform, here, amst::Identity(NodeId(node), AgentConfig{}.cluster), small_sessions());
  for (;;) {
    const auto session = co_await acceptor.accept();
    hear(session, node);
  }
}

Task<void> Theatre::dial(Platform& platform, std::string node) {
  const amst::Identity self(NodeId(node), AgentConfig{}.cluster);
  const std::vector<platform::Endpoint> there(1, world_.endpoint(a_, agents_port));
  const amst::SessionConfig config = small_sessions();
  try {
    const auto session = co_await amst::connect(platform, there, self, config);
    hear(session, node);
  } catch (const Error& error) {
    tell(node + " finds nobody: " + error.code().message());
  }
}

void Theatre::hear(std::shared_ptr<amst::Session> session, const std::string& node) {
  sessions_.push_back(session);
  const std::string name = node + "#" + std::to_string(sessions_.size());
  peer_.spawn([this, session, name](Platform&) { return listen(session, name); });
}

Task<void> Theatre::listen(std::shared_ptr<amst::Session> session, std::string name) {
  try {
    for (;;) {
      const ByteVector bytes = co_await session->receive_message();
      tell(name + " hears " + words_of(decode(bytes).value()));
    }
  } catch (const Error&) {
    tell(name + " ends: " + words_of_failure());
  }
}

Task<void> Theatre::send_chunk(std::shared_ptr<amst::Session> session, amst::Channel channel) {
  const auto rubbish = std::make_shared<ByteVector>(1, std::byte{0xff});
  const std::vector<Slice> payload(1, Slice(rubbish, ByteSpan(*rubbish)));
  const amst::ChunkOptions options{.channel = channel};
  try {
    co_await session->send(options, payload);
    co_await session->drained();
    tell("the chunk is taken");
  } catch (const Error&) {
    // listen() tells why the session ended.
  }
}

}  // namespace dwcp::migration::test
