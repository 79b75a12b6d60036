// The rollout record and maintenance windows, from any bytes.
#include "engine/node/rollout/record.hpp"
#include "engine/node/rollout/window.hpp"
#include "tests/fuzz/examples.hpp"

namespace dwcp::node {
namespace {

std::vector<ByteVector> examples() {
  Rollout rollout;
  rollout.spec.hook = "upgrade";
  rollout.hosts = {{"host-a"}, {"host-b", 1}};
  rollout.batch = {{1}};
  const ByteSpan window = as_bytes(std::string_view("Mon-Wed,Sat 22:00-04:30 +01:00"));
  return {encode_rollout(rollout), ByteVector(window.begin(), window.end())};
}

bool ever_opens(const MaintenanceWindow& window) {
  const CalendarTime first(window.opens - window.utc_offset.value_or(std::chrono::minutes(0)));
  for (std::chrono::days day{0}; day < std::chrono::weeks(1); ++day)
    if (window.contains(first + day)) return true;
  return false;
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzz::write_examples_if_asked(*argc, *argv, examples);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const ByteSpan bytes = std::as_bytes(std::span(data, size));
  if (const auto rollout = decode_rollout(bytes)) {
    const ByteVector encoded = encode_rollout(*rollout);
    const Rollout again = decode_rollout(encoded).value();
    if (encode_rollout(again) != encoded || again.batch_names() != rollout->batch_names()) std::abort();
  }
  if (const auto window = parse_window(std::string(as_text(bytes))); window && !ever_opens(*window)) std::abort();
  (void)utc_offset_at(as_text(bytes), CalendarTime());
  return 0;
}

}  // namespace dwcp::node
