// A small file that is replaced as a whole: version u8, payload, hash64 of both.
#pragma once

#include <optional>
#include <string>

#include "engine/platform/storage.hpp"

namespace dwcp::platform {

// Replaces any file by way of NAME.new: atomic, and durable when it returns. Returns the open file. Calls for one name
// must not overlap. Throws Error as the storage does.
Task<std::shared_ptr<File>> replace_file(Storage& storage, std::string name, ByteSpan content);

// Returns nothing if the file does not exist. Throws Error(storage_failed) if it is damaged or has another version.
Task<std::optional<ByteVector>> read_state_file(Storage& storage, std::string name, std::uint8_t version);
// Atomic, and durable when it returns. Calls for one name must not overlap. Throws Error as the storage does.
Task<void> write_state_file(Storage& storage, std::string name, std::uint8_t version, ByteVector payload);

}  // namespace dwcp::platform
