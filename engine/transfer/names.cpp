#include "engine/transfer/names.hpp"

#include "engine/base/printable.hpp"
#include "engine/transfer/wire.hpp"

namespace dwcp::transfer {
namespace {

bool is_control(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte < 0x20 || byte == 0x7f;
}

const char* problem_with(std::string_view name) {
  if (name.empty()) return "is empty";
  if (name == "." || name == "..") return "is a directory";
  if (name.size() > Limits::name_length_max) return "is longer than 239 bytes";
  for (const char c : name) {
    if (c == '/') return "has a '/': all files are stored in one directory";
    if (is_control(c)) return "has a control character";
  }
  for (const std::string_view ours : {".partial", ".partial-blocks"})
    if (name.ends_with(ours)) return "has a suffix reserved for the receiver's partial files";
  return nullptr;
}

}  // namespace

Result<std::string> check_name(std::string_view name) {
  if (const char* problem = problem_with(name))
    return Failure(Errc::refused, "file name " + in_quotes(name) + " " + problem);
  return std::string(name);
}

std::string in_quotes(std::string_view name) { return "'" + printable(name) + "'"; }

}  // namespace dwcp::transfer
