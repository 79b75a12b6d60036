// libFuzzer target: any bytes as a message of disk lookups.
#include "engine/lookup/resolution.hpp"
#include "engine/lookup/search.hpp"
#include "tests/fuzz/examples.hpp"

namespace dwcp::lookup {
namespace {

const ByteVector& content() {
  static const ByteVector bytes = [] {
    ByteVector made(block_size);
    for (std::size_t at = 0; at < made.size(); ++at) made[at] = static_cast<std::byte>(at * at >> 3);
    return made;
  }();
  return bytes;
}

// Every other key is found in the one block.
void check_query(ByteSpan bytes) {
  const auto query = decode_query(bytes);
  if (!query) return;
  if (decode_query(encode(*query)).value() != *query) std::abort();
  std::vector<Location> found = keys_to_find(*query);
  for (Location& location : found) location = location % 2 == 0 ? nowhere : 0;
  if (query->is_located) found = query->locations;
  const auto blocks = std::make_shared<Blocks>();
  blocks->at.emplace(0, content());
  const Resolution resolution = resolve(*query, found, blocks);
  if (decode_answer(encode(resolution.answer)).value() != resolution.answer) std::abort();
}

// The key depends on the answer, so that the fuzzer cannot learn a proof.
void check_answer(ByteSpan bytes) {
  const auto answer = decode_answer(bytes);
  if (!answer) return;
  security::GmacKey key{};
  store_le(key.data(), hash64(bytes));
  Search search({{{0, PageIndex(0)}, Version(2), content()}}, Version(1));
  search.exact(key);
  try {
    search.take(*answer);
  } catch (const Error&) {
    return;
  }
  if (search.held(0)) std::abort();
}

std::vector<ByteVector> examples() {
  std::vector<ByteVector> all{encode(Answer{1, {Match::whole}, {}, {{}}}), encode(IndexRequest{true, {7, 9}}),
                              encode(IndexStatus{IndexState::failed, KiB(4), KiB(8), 1, "gone"})};
  const WantedPage page{{0, PageIndex(3)}, key_of(hash128(content())), {1, 3}, piece_hashes(content(), 0)};
  for (const Step step : {Step::sample, Step::exact, Step::edges, Step::pieces})
    all.push_back(encode(Query{.id = 1, .step = step, .pages = {page}, .version = 1, .shift = 5}));
  all.push_back(encode(Query{.is_located = true, .disks = {"vda", "vdb"}}));
  all.push_back(encode(Query{
      .step = Step::edges, .pages = {page}, .version = 1, .shift = 5, .is_located = true, .locations = {0, nowhere}}));
  return all;
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzz::write_examples_if_asked(*argc, *argv, examples);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const ByteSpan bytes = std::as_bytes(std::span(data, size));
  check_query(bytes);
  check_answer(bytes);
  if (const auto request = decode_index_request(bytes); request && encode(*request).size() != size) std::abort();
  if (const auto status = decode_index_status(bytes); status && encode(*status).size() != size) std::abort();
  return 0;
}

}  // namespace dwcp::lookup
