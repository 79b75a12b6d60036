// Expected text that DWCP_UPDATE_SNAPSHOTS=1 rewrites (README.md). The files have the format of snapshot.py.
#pragma once

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <utility>

#include "tests/paths.hpp"

// Compares `text` with the test's next snapshot in snapshots/FILE.txt, beside this file, when the test ends.
#define EXPECT_SNAPSHOT(text) ::dwcp::snapshot::Collector::instance().add(__FILE__, __LINE__, (text))
// For a test whose whole output is one file. `path` is relative to the checkout.
#define EXPECT_SNAPSHOT_FILE(path, text) EXPECT_TRUE(::dwcp::snapshot::match_file(::dwcp::source_path(path), (text)))

namespace dwcp::snapshot {

inline bool is_updating() {
  const char* value = std::getenv("DWCP_UPDATE_SNAPSHOTS");
  return value != nullptr && std::string_view(value) == "1";
}

inline std::string read(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file, std::ios::binary).rdbuf();
  return text.str();
}

inline ::testing::AssertionResult compare(const std::filesystem::path& file, const std::string& expected,
                                          const std::string& actual) {
  ::testing::AssertionResult same = ::testing::internal::CmpHelperEQ("snapshot", "actual", expected, actual);
  return same ? same
              : same << "\n"
                     << file
                     << ": if the change is intended, run ./dwcp test --update-snapshots and review the difference";
}

inline ::testing::AssertionResult match_file(const std::filesystem::path& file, const std::string& text,
                                             bool update = is_updating()) {
  if (update && read(file) != text) std::ofstream(file, std::ios::binary) << text;
  return compare(file, read(file), text);
}

// One snapshot as it is stored. Lines that could be taken for a heading are escaped.
inline std::string entry(const std::string& test, const std::string& text) {
  std::string stored = "=== " + test + "\n";
  std::istringstream lines(text + "\n");
  for (std::string line; std::getline(lines, line);)
    stored += (line.starts_with("=== ") || line.starts_with('\\') ? "\\" : "") + line + "\n";
  return stored;
}

// The stored entries of each test.
inline std::map<std::string, std::string> entries_by_test(const std::string& text) {
  std::map<std::string, std::string> entries;
  std::istringstream lines(text);
  for (std::string line, test; std::getline(lines, line);) {
    if (line.starts_with("=== ")) test = line.substr(4);
    entries[test] += line + "\n";
  }
  return entries;
}

// Replaces the entries of `test`, and drops those of tests that are not in `existing`.
inline void update(const std::filesystem::path& file, const std::string& test, const std::string& entries,
                   const std::set<std::string>& existing) {
  std::filesystem::create_directories(file.parent_path());
  // ctest runs the cases of one file in parallel processes.
  const int lock = ::open(file.parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  EXPECT_EQ(::flock(lock, LOCK_EX), 0) << file;
  auto all = entries_by_test(read(file));
  all[test] = entries;
  std::string text;
  for (const auto& [name, stored] : all)
    if (existing.contains(name)) text += stored;
  EXPECT_TRUE(match_file(file, text, true));
  ::close(lock);
}

// Collects the snapshots of the running test, so that a missing one fails as a changed one does.
class Collector final : public ::testing::EmptyTestEventListener {
 public:
  static Collector& instance() {
    static Collector* const collector = [] {
      auto* const made = new Collector;  // GoogleTest owns its listeners
      ::testing::UnitTest::GetInstance()->listeners().Append(made);
      return made;
    }();
    return *collector;
  }

  void add(const char* source, int line, const std::string& text) {
    if (entries_.empty()) source_ = source, line_ = line;
    entries_ += entry(name_of(*::testing::UnitTest::GetInstance()->current_test_info()), text);
  }

  void OnTestEnd(const ::testing::TestInfo& test) override {
    if (entries_.empty()) return;
    const std::string actual = std::exchange(entries_, {});
    const std::filesystem::path source = std::filesystem::path(source_path()) / source_;
    const std::filesystem::path file = source.parent_path() / "snapshots" / (source.stem().string() + ".txt");
    if (is_updating()) return update(file, name_of(test), actual, existing_tests());
    if (const auto same = compare(file, entries_by_test(read(file))[name_of(test)], actual); !same)
      ADD_FAILURE_AT(source_, line_) << same.message();
  }

 private:
  static std::string name_of(const ::testing::TestInfo& test) {
    return std::string(test.test_suite_name()) + "." + test.name();
  }

  static std::set<std::string> existing_tests() {
    std::set<std::string> names;
    const ::testing::UnitTest& all = *::testing::UnitTest::GetInstance();
    for (int suite = 0; suite < all.total_test_suite_count(); ++suite)
      for (int test = 0; test < all.GetTestSuite(suite)->total_test_count(); ++test)
        names.insert(name_of(*all.GetTestSuite(suite)->GetTestInfo(test)));
    return names;
  }

  std::string entries_;
  const char* source_ = nullptr;
  int line_ = 0;
};

}  // namespace dwcp::snapshot
