// libFuzzer target: any bytes as a message of an edge link, and the state in a report.
#include "engine/edge/messages.hpp"
#include "tests/fuzz/examples.hpp"

namespace dwcp::edge {
namespace {

std::vector<ByteVector> examples() {
  const EdgeHost host{"shop-1", "shop", "0A", {}, {"192.0.2.1:4700"}};
  const Report report{1, 2, "", compress_state(R"({"guests":[]})").value()};
  return {encode(Hello{host.lan}), encode(report), encode(Update{{host, "192.0.2.9", {}, {}, report}}),
          encode(Roster{{{"core", host.lan, true}}, {host}, {"0B"}, {{"old"}}, {}})};
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzz::write_examples_if_asked(*argc, *argv, examples);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto message = decode(std::as_bytes(std::span(data, size)));
  if (!message) return 0;
  const ByteVector canonical = encode(*message);
  if (canonical.size() != size || encode(decode(canonical).value()) != canonical) std::abort();
  if (const auto* report = std::get_if<Report>(&*message))
    if (const auto state = expand_state(report->state); state && state->size() > state_size_max) std::abort();
  return 0;
}

}  // namespace dwcp::edge
