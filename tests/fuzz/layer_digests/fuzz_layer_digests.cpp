// libFuzzer target: any bytes as the digests of an image layer.
#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>

#include "engine/lookup/layer_digests.hpp"
#include "tests/fuzz/examples.hpp"

namespace dwcp::lookup {
namespace {

struct MemoryFile final : platform::File {
  Task<Bytes> size() override { co_return Bytes(contents.size()); }
  Task<std::size_t> read_at(std::uint64_t offset, MutableByteSpan into) override {
    const ByteSpan rest = ByteSpan(contents).subspan(std::min(offset, contents.size()));
    const std::size_t count = std::min(rest.size(), into.size());
    std::ranges::copy(rest.first(count), into.begin());
    co_return count;
  }
  Task<void> write_at(std::uint64_t offset, ByteSpan bytes) override {
    contents.resize(std::max(contents.size(), offset + bytes.size()));
    std::ranges::copy(bytes, contents.data() + offset);
    co_return;
  }
  Task<void> resize(Bytes size) override { co_return contents.resize(size.value); }
  Task<void> sync() override { co_return; }

  ByteVector contents;
};

void run(Task<void> task) {
  asio::io_context context;
  asio::co_spawn(context, std::move(task), [](const std::exception_ptr& error) {
    if (error) std::rethrow_exception(error);
  });
  context.run();
}

// Segments that are accepted must be written again as the same bytes.
Task<void> check_round_trip(std::shared_ptr<MemoryFile> input) {
  const auto output = std::make_shared<MemoryFile>();
  const DigestFile original(input), copy(output);
  const DigestSummary summary = co_await original.read_summary();
  DigestSummary copied;
  DigestSegment segment;
  while (copied.end < summary.end) {
    const std::uint64_t start = copied.end;
    const std::uint64_t next = co_await original.read(start, true, segment);
    co_await copy.append(segment, copied);
    if (next != copied.end || !std::ranges::equal(ByteSpan(output->contents).subspan(start),
                                                  ByteSpan(input->contents).subspan(start, next - start)))
      std::abort();
  }
}

std::vector<ByteVector> examples() {
  const auto output = std::make_shared<MemoryFile>();
  const DigestFile file(output);
  DigestSummary summary;
  std::vector<ByteVector> all;
  for (const DigestSegment& segment : {DigestSegment{}, {0, {1}, {2}}, {9, {3, 4, 5}, {6, 7, 8}}}) {
    run(file.append(segment, summary));
    all.push_back(output->contents);
  }
  return all;
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzz::write_examples_if_asked(*argc, *argv, examples);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const ByteSpan bytes = std::as_bytes(std::span(data, size));
  const auto input = std::make_shared<MemoryFile>();
  input->contents.assign(bytes.begin(), bytes.end());
  try {
    run(check_round_trip(input));
  } catch (const Error& error) {
    if (error.code() != Errc::checksum_mismatch) std::abort();
  }
  return 0;
}

}  // namespace dwcp::lookup
