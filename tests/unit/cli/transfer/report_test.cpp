// What became of a transfer, as people and programs are told.
#include "cli/transfer/report.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <nlohmann/json.hpp>

namespace dwcp::cli {
namespace {

using transfer::FileOutcome;

transfer::Report a_transfer() {
  transfer::Report report;
  report.files = {{"a", MiB(9), MiB(2), FileOutcome::completed}};
  report.total = MiB(9);
  report.carried = MiB(8);
  report.reused = MiB(2);
  report.resent = MiB(1);
  report.wire = MiB(3);
  report.time = std::chrono::seconds(2);
  report.reconnects = 6;
  report.streams = 4;
  report.security = "TLSv1.3";
  return report;
}

TEST(TransferReport, OfAFileIsOneLine) {
  const auto line = [](FileOutcome outcome) {
    return describe(transfer::FileReport{"a.img", GiB(2), MiB(5), outcome, {Errc::storage_full, "no room"}});
  };
  EXPECT_EQ(line(FileOutcome::stored), "stored     'a.img'  2 GiB");
  EXPECT_EQ(line(FileOutcome::same), "same       'a.img'  2 GiB");
  EXPECT_EQ(line(FileOutcome::completed), "completed  'a.img'  2 GiB, 5 MiB reused");
  EXPECT_EQ(line(FileOutcome::failed), "failed     'a.img'  2 GiB: storage full: no room");
}

TEST(TransferReport, TheSummaryTellsOnlyWhatHappened) {
  transfer::Report report = a_transfer();
  EXPECT_EQ(summary(report),
            "10 MiB in 2 s (5 MiB/s): 8 MiB transferred as 3 MiB on the wire, 2 MiB reused, 6 reconnects");
  report.reconnects = 1;
  EXPECT_NE(summary(report).find(", 1 reconnect"), std::string::npos);
  report.reused = Bytes(0);
  report.reconnects = 0;
  EXPECT_EQ(summary(report), "8 MiB in 2 s (4 MiB/s): 8 MiB transferred as 3 MiB on the wire");
}

nlohmann::json without_process(const std::string& text) {
  auto told = nlohmann::json::parse(text);
  told.erase("process_memory_peak_bytes");
  told.erase("process_cpu_s");
  return told;
}

TEST(TransferReport, ProgramsGetEveryFigure) {
  transfer::Report report = a_transfer();
  auto expected = nlohmann::json::parse(R"({
    "schema": 1, "command": "send", "ok": true,
    "files": [{"name": "a", "size_bytes": 9437184, "reused_bytes": 2097152, "outcome": "completed"}],
    "total_bytes": 9437184, "carried_bytes": 8388608, "reused_bytes": 2097152, "resent_bytes": 1048576,
    "wire_bytes": 3145728, "time_s": 2.0, "rate_bytes_per_s": 5242880, "reconnects": 6, "streams": 4,
    "security": "TLSv1.3", "classes": {}})");
  EXPECT_EQ(without_process(to_json("send", report, {})), expected);

  report.classes[hde::PageClass::zero] = {1, Bytes(4096), Bytes(0)};
  report.classes[hde::PageClass::raw] = {2, Bytes(8192), Bytes(8000)};
  report.congestion = "bbr";
  report.congestion_trials = 5;
  report.congestion_kept = 3;
  expected.update(nlohmann::json::parse(R"({
    "classes": {"zero": {"pages": 1, "in_bytes": 4096, "out_bytes": 0},
                "raw": {"pages": 2, "in_bytes": 8192, "out_bytes": 8000}},
    "congestion": {"control": "bbr", "trials": 5, "trials_kept": 3}})"));
  EXPECT_EQ(without_process(to_json("send", report, {})), expected);
}

TEST(TransferReport, IsNotOkWhenItOrAFileFailed) {
  transfer::Report report = a_transfer();
  const auto ended = without_process(to_json("receive", report, {Errc::timed_out, "nobody came"}));
  EXPECT_EQ(ended.at("ok"), false);
  EXPECT_EQ(ended.at("error"), "timed out: nobody came");
  report.files.push_back({"\xff", MiB(1), Bytes(0), FileOutcome::failed, {Errc::storage_full, "no room"}});
  const auto refused = without_process(to_json("receive", report, {}));
  EXPECT_EQ(refused.at("ok"), false);
  EXPECT_FALSE(refused.contains("error"));
  EXPECT_EQ(refused.at("files").at(1).at("name"), "\uFFFD");
  EXPECT_EQ(refused.at("files").at(1).at("error"), "storage full: no room");
}

TEST(TransferReport, WhatTheProcessTookIsInBytesAndSeconds) {
  rusage before{}, after{};
  ::getrusage(RUSAGE_SELF, &before);
  const auto told = nlohmann::json::parse(to_json("send", {}, {}));
  ::getrusage(RUSAGE_SELF, &after);
  const auto microseconds = [](const rusage& of) {
    return (of.ru_utime.tv_sec + of.ru_stime.tv_sec) * 1'000'000 + of.ru_utime.tv_usec + of.ru_stime.tv_usec;
  };
  const long processor = std::lround(told.at("process_cpu_s").get<double>() * 1e6);
  EXPECT_GE(processor, microseconds(before));
  EXPECT_LE(processor, microseconds(after));
  // The kernel counts pages only roughly.
  EXPECT_GE(told.at("process_memory_peak_bytes").get<long>(), before.ru_maxrss * 1024 / 2);
  EXPECT_LE(told.at("process_memory_peak_bytes").get<long>(), after.ru_maxrss * 1024 * 2);
}

}  // namespace
}  // namespace dwcp::cli
