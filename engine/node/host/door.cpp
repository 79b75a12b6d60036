#include "engine/node/host/door.hpp"

#include <algorithm>

#include "engine/platform/state_file.hpp"

namespace dwcp::node {
namespace {

// The mark alone decides whether the host is closed, as it does for agents without holds.
constexpr const char *closed_mark = "takes-no-guests", *holds_file = "maintenance-holds";
constexpr std::uint8_t holds_version = 1;

ByteVector encode_holds(const std::vector<Hold>& holds) {
  FieldWriter writer;
  writer.put(static_cast<std::uint8_t>(holds.size()));
  for (const Hold& hold : holds) writer.put_text(hold.owner).put_text(hold.asked_by).put_text(hold.reason);
  return writer.take();
}

std::vector<Hold> decode_holds(ByteSpan bytes) {
  FieldReader reader(bytes);
  std::vector<Hold> holds(reader.get<std::uint8_t>());
  for (Hold& hold : holds)
    for (std::string* text : {&hold.owner, &hold.asked_by, &hold.reason}) *text = reader.get_text();
  return holds;
}

bool is_of_plan(const Hold& hold) { return hold.owner.starts_with(Hold::plan_prefix); }

}  // namespace

Task<void> Door::load() {
  open_ = !co_await platform_.storage().exists(closed_mark);
  if (open_) co_return;
  try {
    const auto stored = co_await platform::read_state_file(platform_.storage(), holds_file, holds_version);
    if (stored) holds_ = decode_holds(*stored);
  } catch (const Error& error) {
    platform_.record("maintenance.holds_unreadable", {{"reason", error.detail()}});
  }
  if (holds_.empty()) holds_.push_back({Hold::by_unknown});
}

// Guests are refused before that is durable, and taken after it is: whoever comes in between is not lost.
Task<void> Door::hold(Hold hold) {
  open_ = false;
  std::erase_if(holds_, [&hold](const Hold& other) { return other.owner == hold.owner; });
  holds_.push_back(std::move(hold));
  if (static_cast<std::size_t>(std::ranges::count_if(holds_, is_of_plan)) > plan_holds_max)
    holds_.erase(std::ranges::find_if(holds_, is_of_plan));
  return store();
}

Task<void> Door::release(std::function<bool(const Hold&)> ends) {
  std::erase_if(holds_,
                [&](const Hold& hold) { return ends(hold) && !(hook_running_ && hold.owner == Hold::by_hook); });
  return store();
}

Task<void> Door::close() { return hold({}); }

Task<void> Door::open() {
  return release([](const Hold&) { return true; });
}

Task<void> Door::store() {
  while (storing_) co_await stored_.wait();
  storing_ = true;
  std::exception_ptr failure;
  try {
    platform::Storage& storage = platform_.storage();
    if (holds_.empty()) {
      co_await storage.remove(closed_mark);
      open_ = holds_.empty();
      co_await storage.remove(holds_file);
    } else {
      co_await platform::write_state_file(storage, holds_file, holds_version, encode_holds(holds_));
      const auto mark = co_await storage.open(closed_mark, platform::OpenMode::create);
      co_await mark->sync();
    }
  } catch (...) {
    failure = std::current_exception();
  }
  storing_ = false;
  stored_.notify_all();
  if (failure) std::rethrow_exception(failure);
}

std::string Door::objection() const { return open_ ? "" : maintenance_objection(node_, holds_); }

std::string maintenance_objection(const std::string& node, const std::vector<Hold>& holds) {
  std::string owners;
  for (const Hold& hold : holds) owners += (owners.empty() ? ", held by " : " and ") + hold.text();
  const bool in_rollout = std::ranges::count(holds, Hold::by_rollout, &Hold::owner) > 0;
  return "node '" + node + "' is in maintenance mode" + owners +
         (in_rollout ? "; see 'dwcp rollout status'"
                     : "; run 'dwcp release " + node + "' to let it accept guests again");
}

}  // namespace dwcp::node
