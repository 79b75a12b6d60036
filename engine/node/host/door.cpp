#include "engine/node/host/door.hpp"

namespace dwcp::node {
namespace {

constexpr const char* closed_mark = "takes-no-guests";  // a file that is there while the door is closed

}  // namespace

Task<void> Door::load() { open_ = !co_await platform_.storage().exists(closed_mark); }

// Guests are refused before that is durable, and taken after it is: whoever comes in between is not lost.
Task<void> Door::close() {
  open_ = false;
  const auto file = co_await platform_.storage().open(closed_mark, platform::OpenMode::create);
  co_await file->sync();
}

Task<void> Door::open() {
  co_await platform_.storage().remove(closed_mark);
  open_ = true;
}

std::string Door::objection() const {
  if (open_) return {};
  return "node '" + node_ + "' is in maintenance mode; run 'dwcp release " + node_ + "' to let it accept guests again";
}

}  // namespace dwcp::node
