#include "bench/peers/prediction/trace_files.hpp"

#include <gmock/gmock.h>
#include <unistd.h>
#include <zlib.h>

#include <fstream>

#include "bench/peers/prediction/lines.hpp"

namespace dwcp::bench {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::SizeIs;

class TraceFiles : public testing::Test {
 protected:
  TraceFiles() : folder_(std::filesystem::temp_directory_path() / ("dwcp-traces-" + std::to_string(getpid()))) {
    std::filesystem::create_directories(folder_ / "more");
  }
  ~TraceFiles() override { std::filesystem::remove_all(folder_); }

  std::filesystem::path write(const std::string& name, const std::string& text) {
    std::ofstream(folder_ / name, std::ios::binary) << text;
    return folder_ / name;
  }
  std::filesystem::path pack(const std::string& name, const std::string& text) {
    const gzFile out = gzopen((folder_ / name).c_str(), "wb");
    gzwrite(out, text.data(), static_cast<unsigned>(text.size()));
    gzclose(out);
    return folder_ / name;
  }
  static std::string refusal(const TraceChoice& choice) {
    try {
      read_traces(choice);
    } catch (const Error& error) {
      return error.detail();
    }
    return "none";
  }

  std::filesystem::path folder_;
};

std::string seconds(int count) {
  std::string text;
  for (int i = 0; i < count; ++i) text += std::to_string(i) + " 5\n";
  return text;
}

TEST_F(TraceFiles, AreFoundInFoldersAndUnpacked) {
  write("bus.1.log", seconds(20));
  pack("bus.2.log.gz", seconds(30));
  write("more/tram.3.log", seconds(40));
  write("more/.hidden", "no trace");
  write("README.md", "Measured by bus.\n");
  const Traces traces = read_traces({.paths = {folder_}});
  ASSERT_THAT(traces.lines, SizeIs(3));
  EXPECT_EQ(traces.lines[0].set, "bus");
  EXPECT_THAT(traces.lines[1].bins, SizeIs(30));
  EXPECT_EQ(traces.lines[2].set, "tram");
  ASSERT_THAT(traces.left_out, SizeIs(1));
  EXPECT_THAT(traces.left_out[0], HasSubstr("README.md', line 1: expected two numbers"));
  EXPECT_EQ(traces.taken.begin()->first, "seconds and Mbit/s (assumed)");
}

TEST_F(TraceFiles, ThoseThatWereNamedMustBeTraces) {
  EXPECT_THAT(refusal({.paths = {write("a.txt", "0 1\n1 x\n")}}), HasSubstr("a.txt', line 2: expected two numbers"));
  EXPECT_THAT(refusal({.paths = {write("short.txt", seconds(3))}}), HasSubstr("too short, with 3 values"));
  EXPECT_THAT(refusal({.paths = {write("ms.txt", "0 1\n1001 1\n2002 1\n")}}), HasSubstr("--unit ms says"));
  EXPECT_THAT(refusal({.paths = {write("rare.txt", "s Mbit/s\n0 1\n300 1\n600 1\n")}}), HasSubstr("300 s apart"));
  EXPECT_THAT(refusal({.paths = {write("a.xlsx", "PK\x03\x04...")}}), HasSubstr("a CSV, would be right"));
  EXPECT_THAT(refusal({.paths = {folder_ / "more"}}), HasSubstr("there is no file in"));
  const auto cut = pack("cut.gz", seconds(5000));
  std::filesystem::resize_file(cut, std::filesystem::file_size(cut) / 2);
  EXPECT_THAT(refusal({.paths = {cut}}), HasSubstr("gzip cannot unpack it"));
}

TEST_F(TraceFiles, SessionsAreDividedInTheirOrder) {
  for (int i = 1; i <= 10; ++i) write("bus." + std::to_string(i), seconds(10 + i));
  const auto lengths = [&](TraceChoice::Part part) {
    std::vector<std::size_t> all;
    for (const Line& line : read_traces({.paths = {folder_}, .part = part}).lines) all.push_back(line.bins.size());
    return all;
  };
  EXPECT_THAT(lengths(TraceChoice::Part::held_out), ElementsAre(17, 18, 19, 20));
  EXPECT_THAT(lengths(TraceChoice::Part::built_on), SizeIs(6));
}

TEST(BinsOf, AGapIsNotFilledWithTheValueBeforeIt) {
  using namespace std::chrono_literals;
  std::vector<scenarios::RateSample> trace;
  for (int i = 0; i < 10; ++i) trace.push_back({i * 1s, BitRate(100)});
  for (int i = 0; i < 10; ++i) trace.push_back({25s + i * 1s, BitRate(i == 3 ? 0 : 200)});
  const auto bins = bins_of(trace);
  ASSERT_THAT(bins, SizeIs(20));
  EXPECT_EQ(bins[9].to - bins[0].from, 10s);
  EXPECT_EQ(bins[10].from - bins[9].to, 15s);
  EXPECT_EQ(bins[10].value, 200);
  EXPECT_EQ(bins[13].value, 0);
}

}  // namespace
}  // namespace dwcp::bench
