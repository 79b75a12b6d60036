// The input files and the --out file of a command that converts one into the other. All functions throw Error.
#pragma once

#include <filesystem>
#include <string>

#include "engine/base/units.hpp"

namespace dwcp::cli {

// Also reads pipes, and standard input as "-". `remedy` is for a file that is too large.
std::string read_input(const std::filesystem::path& file, Bytes size_max, const std::string& remedy);
void check_not_output(const std::filesystem::path& input, const std::filesystem::path& out);
void check_output(const std::filesystem::path& out, bool force);
void write_output(const std::filesystem::path& out, const std::string& text);

}  // namespace dwcp::cli
