// A folder of a test's own, and what became of files in it.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <functional>

#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::cli {

class OwnFiles : public testing::Test {
 protected:
  std::filesystem::path at(const std::string& name) const { return folder_.path() / name; }
  std::string named(const std::string& name) const { return at(name).string(); }

  static std::string content_of(const std::filesystem::path& file) {
    std::ifstream in(file, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  static unsigned mode_of(const std::filesystem::path& file) {
    return static_cast<unsigned>(std::filesystem::status(file).permissions());
  }
  // As the user reads it.
  static std::string thrown_by(const std::function<void()>& action) {
    try {
      action();
    } catch (const Error& error) {
      return Failure(error.code(), error.detail()).message();
    }
    return "nothing";
  }
  template <class T>
  static std::string failure_in(const Result<T>& result) {
    return result ? "nothing" : result.error().message();
  }

 private:
  platform::native::TemporaryFolder folder_;
};

}  // namespace dwcp::cli
