// Files of keys and certificates, as commands make them.
#pragma once

#include <filesystem>
#include <initializer_list>
#include <string>

#include "engine/security/authority.hpp"

namespace dwcp::agent {

// From the kernel.
security::Entropy system_entropy();

// Whole, or not at all; a key is never open to others, not even for a moment. Throws Error(storage_failed).
void write_file(const std::filesystem::path& file, const std::string& text, bool secret);
void make_folder(const std::filesystem::path& folder);
// Before the first is written: a key beside another key's certificate would be of no use. Throws Error(already_exists).
void check_free(std::initializer_list<std::filesystem::path> files, const std::string& remedy);

// Now to so many days on. A clock that is a little behind shall take it as well.
security::Validity validity_of(unsigned days);
inline constexpr unsigned authority_days = 3650, host_days = 365;  // where nothing else is asked for

}  // namespace dwcp::agent
