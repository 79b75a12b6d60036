#include "config/typed_text.hpp"

#include <algorithm>
#include <initializer_list>
#include <optional>

#include "engine/base/plain_blanks.hpp"
#include "engine/base/plain_text.hpp"

namespace dwcp::config {
namespace {

constexpr std::string_view typed_blanks = " \t\r";

// Calls `use` with each line and its number, until that says false.
template <class Use>
void each_typed_line(std::string_view text, Use use) {
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (!use(number, line)) return;
  }
}

std::string_view without_indent(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of(typed_blanks), line.size()));
  return line;
}

struct Marks {
  char plain;
  std::initializer_list<std::string_view> opening, closing;
};
const Marks double_marks{'"', {"“", "„", "”"}, {"”", "“"}};
const Marks single_marks{'\'', {"‘", "‚", "’"}, {"’", "‘"}};

std::size_t mark_at(std::string_view text, std::initializer_list<std::string_view> marks) {
  for (const std::string_view mark : marks)
    if (text.starts_with(mark)) return mark.size();
  return 0;
}

// Whether a key or a value may begin after this.
bool begins_scalar(std::string_view before) {
  const std::size_t last = before.find_last_not_of(typed_blanks);
  if (last == std::string_view::npos) return true;
  const char c = before[last];
  return c == '{' || c == '[' || (last + 1 < before.size() && (c == ':' || c == '-' || c == ','));
}

bool ends_scalar(std::string_view after) {
  const std::string_view next = without_indent(after);
  return next.empty() || std::string_view(",:]}").find(next.front()) != std::string_view::npos ||
         (next.front() == '#' && next.size() < after.size());
}

std::string with_plain_marks(std::string_view line, const Marks& marks) {
  // Within plain ones typographic marks are text.
  if (line.find(marks.plain) != std::string_view::npos) return std::string(line);
  std::string plain;
  while (!line.empty()) {
    const std::size_t opening = mark_at(line, marks.opening);
    if (opening > 0 && begins_scalar(plain)) {
      std::size_t end = opening;
      while (end < line.size() && mark_at(line.substr(end), marks.closing) == 0) ++end;
      const std::size_t closing = end < line.size() ? mark_at(line.substr(end), marks.closing) : 0;
      if (closing > 0 && ends_scalar(line.substr(end + closing))) {
        plain += marks.plain + std::string(line.substr(opening, end - opening)) + marks.plain;
        line.remove_prefix(end + closing);
        continue;
      }
    }
    plain += line.front();
    line.remove_prefix(1);
  }
  return plain;
}

}  // namespace

std::string typed_text(std::string_view bytes) {
  const std::string text = with_plain_blanks(plain_text(bytes));
  if (text.find("\xe2\x80") == std::string::npos) return text;  // with which all of those marks begin
  std::string typed;
  each_typed_line(text, [&](std::size_t, std::string_view line) {
    typed += with_plain_marks(with_plain_marks(line, double_marks), single_marks) + "\n";
    return true;
  });
  return typed;
}

Failure with_typed_cause(const Failure& failure, std::string_view text) {
  std::string cause;
  each_typed_line(text, [&](std::size_t number, std::string_view line) {
    const std::string_view content = without_indent(line);
    const std::string at = "; line " + std::to_string(number);
    if (content.empty() || content.front() == '#') return true;
    if (content.starts_with("```"))
      cause = at + " is a Markdown code fence; remove it";
    else if (content.starts_with("– ") || content.starts_with("— ") || content.starts_with("• "))
      cause = at + " begins with a character that looks like '-'; list items need an ASCII hyphen";
    else if (line.substr(0, line.size() - content.size()).find('\t') != std::string_view::npos)
      cause = at + " begins with a tab; indent YAML with spaces";
    return cause.empty();
  });
  return {failure.code, failure.detail + cause};
}

std::size_t second_document(std::string_view text) {
  std::size_t second = 0;
  bool begun = false;
  each_typed_line(text, [&](std::size_t number, std::string_view line) {
    const bool marker = line.starts_with("---") && (line.size() == 3 || typed_blanks.find(line[3]) != line.npos);
    if (marker && begun) second = number;
    const std::string_view content = without_indent(line);
    begun = begun || marker || !(content.empty() || content.front() == '#' || content.front() == '%');
    return second == 0;
  });
  return second;
}

}  // namespace dwcp::config
