// libFuzzer target: any lines give contiguous timelines, and incidents that do not end before they start.
#include <sstream>

#include "engine/history/incidents.hpp"
#include "tests/fuzz/examples.hpp"

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  dwcp::fuzz::write_examples_if_asked(*argc, *argv, [] {
    const dwcp::ByteSpan text = dwcp::as_bytes(std::string_view(R"([0,"host","a","recording",{}]
[0,"guest","u","running",{"name":"web"}]
[900,"migration","m","completed",{"uuid":"u","to":"b","downtime":"50","paused_ago":"60"}]
[5000,"guest","u","crashed",{}]
[6000,"problem","disk","error",{"age":"100"}]
[7000,"unreachable","b","dead",{}]
[8000,"lost","b","confirmed",{}]
[9000,"removed","b","confirmed",{}])"));
    return std::vector<dwcp::ByteVector>{{text.begin(), text.end()}};
  });
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace dwcp::history;
  const std::string raw(data, data + size);
  const Time until(Millis(20'000)), now(Millis(90'000));
  std::string text;
  std::istringstream lines(raw);
  for (std::string line; std::getline(lines, line);) text += checksummed_line(line);
  const Observations all({{{"1", "a", {}, until, text.size()}, text}, {{"2", "b", {}, until, size}, raw}});
  const std::vector<Timeline> guests = timelines(all, now);
  for (const Timeline& guest : guests)
    for (std::size_t i = 0; i < guest.periods.size(); ++i)
      if (guest.periods[i].when.to != (i + 1 < guest.periods.size() ? guest.periods[i + 1].when.from : now))
        std::abort();
  for (const Incident& incident : incidents(all, guests, now))
    if (!incident.when.contains(incident.detected)) std::abort();
  return 0;
}
