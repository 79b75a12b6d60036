// What tests of the agent's parts look at besides results: errors, and descriptors that stay open.
#pragma once

#include <filesystem>
#include <string>

#include "engine/base/error.hpp"

namespace dwcp::cli {

// As people are told it; "nothing" where all went well.
template <class Work>
std::string thrown_by(const Work& work) {
  try {
    work();
  } catch (const Error& error) {
    return Failure(error.code(), error.detail()).message();
  }
  return "nothing";
}

inline std::ptrdiff_t open_descriptors() {
  return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {});
}

}  // namespace dwcp::cli
