#include "cli/import/files.hpp"

#include <fstream>
#include <iostream>

#include "agent/native/written_files.hpp"
#include "scenarios/import/fleet.hpp"

namespace dwcp::cli {

std::string read_input(const std::filesystem::path& file, Bytes size_max, const std::string& remedy) {
  std::ifstream stream;
  if (file != "-") stream.open(file, std::ios::binary);
  std::istream& in = file == "-" ? std::cin : stream;
  if (!in) throw Error(Errc::not_found, "file '" + file.string() + "' does not exist or cannot be read");
  std::string bytes, block(1 << 16, '\0');
  while (in.read(block.data(), std::ssize(block)) || in.gcount() > 0) {
    bytes.append(block, 0, static_cast<std::size_t>(in.gcount()));
    if (bytes.size() > size_max.value)
      importer::reject(file.string(), "larger than " + to_string(size_max) + "; " + remedy);
  }
  if (in.bad()) throw Error(Errc::storage_failed, "reading '" + file.string() + "' failed");
  return bytes;
}

void check_not_output(const std::filesystem::path& input, const std::filesystem::path& out) {
  std::error_code error;
  if (std::filesystem::equivalent(input, out, error))
    importer::reject(input.string(), "--out would overwrite this input; choose another name");
}

void check_output(const std::filesystem::path& out, bool force) {
  std::error_code error;
  if (!force && std::filesystem::exists(out, error))
    throw Error(Errc::already_exists, "'" + out.string() + "'; pass --force to overwrite it");
  if (std::filesystem::exists(out, error) && !std::filesystem::is_regular_file(out, error))
    importer::reject(out.string(), "not a regular file; leave out --out to print the result");
}

void write_output(const std::filesystem::path& out, const std::string& text) {
  std::error_code error;
  std::filesystem::create_directories(out.parent_path(), error);  // write_file() reports a failure
  agent::write_file(out, text, false);
}

}  // namespace dwcp::cli
