#include "engine/acp/realm/realm.hpp"

#include "engine/acp/realm/inside.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/state_file.hpp"

namespace dwcp::acp {
namespace {

constexpr Duration disk_retry = std::chrono::seconds(1);

}  // namespace

Realm::Inside::Inside(platform::Platform& p, RealmConfig c)
    : platform(p), config(std::move(c)), changed(p, p.control()) {
  begin(config.parties ? Successor{Protocol::simplex, config.parties->voters()} : Successor(), {});
}

// ---- one log after the other

void Realm::Inside::begin(const Successor& who, Slice began_with) {
  const auto former = log;
  legacy = std::move(began_with);
  stranger.clear();
  hosts.reset();
  parties.reset();
  const auto configure = [this](HostConfig& own) {
    own.legacy = legacy;
    if (!legacy.empty()) own.log = parse_legacy(legacy).value().number();
    own.on_legacy = [this](const NodeId& from, Slice theirs) { heard(from, std::move(theirs)); };
    own.on_end = [this] { changed.notify_all(); };
  };
  if (who.protocol == Protocol::simplex) {
    CouncilConfig own;
    static_cast<HostConfig&>(own) = config;
    own.electorate = Electorate::of(who.voters).value();
    own.secret = config.secret;
    configure(own);
    log = parties = std::make_shared<Council>(platform, std::move(own));
  } else {
    ServiceConfig own(config);
    configure(own);
    log = hosts = std::make_shared<Service>(platform, std::move(own));
  }
  log->on_change([this, now = log.get()](const std::string& guest) {
    if (tell && now == log.get()) tell(guest);
  });
  if (former) former->hand_on();
  changed.notify_all();
}

Task<void> Realm::Inside::live() {
  co_await find_present_log();
  for (;;) {
    const std::function<Task<void>(platform::Scope&)> sit = [this](platform::Scope& scope) -> Task<void> {
      scope.spawn(log->run());
      scope.spawn(look_after());
      while (!next) co_await changed.wait();
      scope.cancel();
    };
    co_await platform::in_scope(platform, sit);
    while (next) {
      std::string failure;
      try {
        co_await go_on(*next);
        next.reset();
      } catch (const Error& error) {
        failure = error.detail();
      }
      if (failure.empty()) break;
      platform.record("acp.disk_failed", {{"reason", failure}});
      co_await platform::sleep_for(platform, disk_retry);
    }
  }
}

// What it begins with is on this host's disk before it has a part in it, and what it had before goes afterwards.
Task<void> Realm::Inside::go_on(Slice begins_with) {
  const auto former = log;
  const bool by_hosts = hosts != nullptr;
  Successor who;
  if (!begins_with.empty()) who = parse_legacy(begins_with).value().last.seal()->next;
  if (who.protocol == Protocol::raft && !begins_with.empty()) {
    ServiceConfig own(config);
    own.legacy = begins_with;
    co_await Service::succeed(platform, own);
  }
  co_await keep(who, begins_with);
  begin(who, std::move(begins_with));
  platform.record("acp.goes_on", {{"log", log->reign().log()}, {"voters", who.voters.size()}});
  if (!by_hosts || !hosts) co_await former->forget();  // else the next one is in the same folder
}

// ---- the file: successor: length u16, bytes, legacy

Task<void> Realm::Inside::keep(Successor who, Slice began_with) {
  const ByteVector deciders = write(who);
  FieldWriter text;
  const ByteVector bytes = text.put_text(as_text(deciders)).put_bytes(began_with.bytes()).take();
  co_await platform::replace_file(platform.storage(), file, bytes);
  kept = true;
}

Task<void> Realm::Inside::keep_when_begun() {
  const ServiceStatus now = log->status();
  const bool has_begun = parties ? now.decided > 0 : now.part != Part::none;
  const Successor who = log->reign().present();
  if (!kept && !left && has_begun) co_await keep(who, legacy);
}

// No file: the host is new, or an agent ran here that did not pass registries on. That one decided among parties as
// soon as it was configured so, and left what it had before.
Task<void> Realm::Inside::find_present_log() {
  if (!co_await platform.storage().exists(file)) {
    if (parties && co_await platform.storage().exists(config.folder + "/snapshot") &&
        !co_await parties->may_have_begun())
      begin({}, {});
    co_return;
  }
  const auto in = co_await platform.storage().open(file, platform::OpenMode::read);
  const Bytes size = co_await in->size();
  ByteVector content(size.value);
  content.resize(co_await in->read_at(0, content));
  const Slice bytes = Slice::adopt(std::move(content));
  FieldReader from(bytes.bytes());
  const auto who = parse_successor(as_bytes(from.get_text()));
  Slice began_with = bytes.sub(bytes.size() - from.rest().size(), from.rest().size());
  if (!from.ok() || !who || (!began_with.empty() && !parse_legacy(began_with)))
    throw Error(
        Errc::storage_failed,
        "'" + std::string(file) + "' is damaged; remove it, and this host fetches the list of voters from its peers");
  kept = true;
  if (!began_with.empty() || *who != log->reign().present()) begin(*who, std::move(began_with));
}

// ---- the users

Realm::Realm(platform::Platform& platform, RealmConfig config)
    : inside_(std::make_shared<Inside>(platform, std::move(config))) {
  inside_->tell = [this](const std::string& guest) { Decisions::tell(guest); };
}

Realm::~Realm() { inside_->tell = nullptr; }

Task<void> Realm::run() {
  const auto inside = inside_;
  co_await inside->live();
}

void Realm::accept(std::shared_ptr<amst::Session> session, ByteVector first) {
  inside_->log->accept(std::move(session), std::move(first));
}

ServiceStatus Realm::status() const {
  ServiceStatus now = inside_->log->status();
  now.passes_on = inside_->whom_it_waits_for();
  if (now.trouble.empty() && !inside_->stranger.empty())
    now.trouble = "host '" + inside_->stranger +
                  "' belongs to another registry than this host; one of the two must leave its registry";
  return now;
}

Task<void> Realm::leave() {
  const auto inside = inside_;
  if (const auto hosts = inside->hosts) co_await hosts->leave();
  inside->left = true;
  co_await inside->platform.storage().remove(Inside::file);
}

std::shared_ptr<Service> Realm::hosts() const { return inside_->hosts; }

// A closed log decides nothing more, and what it knows may be old.
Task<void> Realm::Inside::until_open(TimePoint limit) {
  for (bool in_time = true; !log->reign().is_open();) {
    if (!in_time)
      throw Error(Errc::timed_out,
                  "the registry is being reconfigured, and the new voters do not respond yet; try again");
    in_time = co_await changed.wait_until(limit);
  }
}

Task<Answer> Realm::decide(Command command) {
  const auto inside = inside_;
  const TimePoint until = inside->platform.now() + inside->config.patience;
  for (;;) {
    co_await inside->until_open(until);
    const auto present = inside->log;
    const Answer answer = co_await present->decide(command);
    if (answer.ruling != Ruling::moved) co_return answer;
  }
}

Task<void> Realm::refresh() {
  const auto inside = inside_;
  const TimePoint until = inside->platform.now() + inside->config.patience;
  for (;;) {
    co_await inside->until_open(until);
    const auto present = inside->log;
    co_await present->refresh();
    if (inside->log == present && present->reign().is_open()) co_return;
  }
}

const Registry& Realm::known() const { return inside_->log->known(); }

}  // namespace dwcp::acp
