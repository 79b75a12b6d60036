#include "engine/api/audit_log.hpp"

#include <span>

#include "engine/platform/deadline.hpp"

namespace dwcp::api {
namespace {

constexpr Duration again = std::chrono::seconds(10);

// Named by their first entries, so that their order is that of their names.
std::string file_name(std::uint64_t entry) {
  std::string number = std::to_string(entry);
  constexpr std::size_t digits = 12;
  if (number.size() < digits) number.insert(0, digits - number.size(), '0');
  return std::string(AuditLog::folder) + "/" + number + ".jsonl";
}

}  // namespace

void AuditLog::note(AuditEntry entry) {
  if (waiting_.size() >= waiting_max)
    ++left_out_;
  else
    waiting_.push_back(std::move(entry));
  changed_.notify_all();
}

// Behind what an earlier life wrote; a line that it did not finish is cut off.
Task<void> AuditLog::go_on() {
  const std::vector<std::string> names = co_await platform_.storage().list(folder);
  if (names.empty()) co_return;
  name_ = std::string(folder) + "/" + names.back();
  file_ = co_await platform_.storage().open(name_, platform::OpenMode::write);
  std::string content((co_await file_->size()).value, '\0');
  content.resize(co_await file_->read_at(0, std::as_writable_bytes(std::span(content))));
  const std::size_t end = content.rfind('\n');
  size_ = Bytes(end == std::string::npos ? 0 : end + 1);
  if (size_.value != content.size()) co_await file_->resize(size_);
  if (size_.value == 0) co_return;
  const std::size_t line = end == 0 ? std::string::npos : content.rfind('\n', end - 1);
  const std::size_t begin = line == std::string::npos ? 0 : line + 1;
  chain_ = AuditChain(std::string_view(content).substr(begin, end - begin));
}

Task<void> AuditLog::begin_file() {
  name_ = file_name(chain_.next());
  file_ = co_await platform_.storage().open(name_, platform::OpenMode::create);
  size_ = Bytes(0);
  std::vector<std::string> names = co_await platform_.storage().list(folder);
  for (std::size_t i = 0; i + files_max < names.size(); ++i)
    co_await platform_.storage().remove(std::string(folder) + "/" + names[i]);
}

// Entries that came meanwhile are for the next time.
Task<void> AuditLog::write_waiting() {
  if (!file_) co_await go_on();
  if (!file_ || size_ >= file_max) co_await begin_file();
  AuditChain chain = chain_;
  const std::size_t count = waiting_.size(), left_out = left_out_;
  std::string lines;
  for (std::size_t i = 0; i < count; ++i) lines += chain.add(waiting_[i]);
  if (left_out > 0) {
    const AuditEntry entry{.time = waiting_.back().time,
                           .what = "left out",
                           .about = std::to_string(left_out) + " entries that came faster than they could be written"};
    lines += chain.add(entry);
  }
  co_await file_->write_at(size_.value, std::as_bytes(std::span(lines)));
  co_await file_->sync();
  size_ += Bytes(lines.size());
  chain_ = chain;
  waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(count));
  left_out_ -= left_out;
  if (on_written_) on_written_(std::string_view(lines).substr(lines.rfind('\n', lines.size() - 2) + 1));
}

Task<void> AuditLog::run() {
  for (;;) {
    while (waiting_.empty()) co_await changed_.wait();
    std::string failure;
    try {
      co_await write_waiting();
      continue;
    } catch (const Error& error) {
      failure = error.detail();
    }
    file_.reset();  // what came of it is looked at anew
    platform_.record("audit.not_written", {{"reason", failure}, {"waiting", waiting_.size()}});
    co_await platform::sleep_for(platform_, again);
  }
}

}  // namespace dwcp::api
