// libFuzzer target: any bytes are rejected with a reason, or become a scenario that loads and accounts for them.
#include <filesystem>

#include "scenarios/format/load.hpp"
#include "scenarios/import/import.hpp"
#include "tests/fuzz/examples.hpp"

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  dwcp::fuzz::write_examples_if_asked(*argc, *argv, [] {
    std::vector<dwcp::ByteVector> examples;
    for (const auto& entry : std::filesystem::directory_iterator(DWCP_SOURCE_DIR "/tests/data/import")) {
      std::ifstream file(entry.path());
      const std::string text(std::istreambuf_iterator<char>(file), {});
      examples.emplace_back(dwcp::as_bytes(text).begin(), dwcp::as_bytes(text).end());
    }
    return examples;
  });
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace dwcp;
  importer::Options options;
  options.group = size % 4 == 1;
  options.local_disks = size % 4 == 2;
  importer::Imported imported;
  try {
    imported =
        importer::write_scenario(importer::read_sources({{"input", std::string(data, data + size)}}, options), options);
  } catch (const Error& error) {
    if (error.detail().empty()) std::abort();
    return 0;
  }
  const auto scenario = scenarios::read_scenario(config::parse_document(imported.yaml, "output").value(), "").value();
  if (scenario.vms.size() != imported.vms) std::abort();
  for (const importer::Ledger::Entry& entry : imported.ledger)
    if (entry.state == importer::Ledger::State::open) std::abort();
  return 0;
}
