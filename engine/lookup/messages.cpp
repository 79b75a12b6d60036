#include "engine/lookup/messages.hpp"

#include <algorithm>

namespace dwcp::lookup {
namespace {

constexpr std::array<std::string_view, 5> index_state_names{"unusable", "none", "building", "ready", "failed"};
constexpr std::size_t problem_length_max = 1024;
constexpr unsigned matches_per_byte = 4;

Failure invalid(const char* message) { return {Errc::protocol_error, std::string(message) + " is invalid"}; }

void put_48(FieldWriter& out, std::uint64_t value) {
  out.put(static_cast<std::uint32_t>(value)).put(static_cast<std::uint16_t>(value >> 32));
}

std::uint64_t get_48(FieldReader& in) {
  const std::uint64_t low = in.get<std::uint32_t>();
  return low | std::uint64_t{in.get<std::uint16_t>()} << 32;
}

// A byte for each page: 1 to 255 pages after the previous one, or 0 and the whole address.
void put_address(FieldWriter& out, const hde::PageKey& address, const WantedPage* previous) {
  const bool is_near = previous != nullptr && previous->address.block == address.block &&
                       address.index.value - previous->address.index.value <= 0xff;
  out.put(static_cast<std::uint8_t>(is_near ? address.index.value - previous->address.index.value : 0));
  if (!is_near) put_48(out.put(address.block), address.index.value);
}

hde::PageKey get_address(FieldReader& in, const hde::PageKey& previous) {
  if (const auto distance = in.get<std::uint8_t>()) return {previous.block, previous.index + PageIndex(distance)};
  const auto block = in.get<std::uint32_t>();
  return {block, PageIndex(get_48(in))};
}

constexpr std::uint8_t located_flag = 0x80;
constexpr std::size_t named_disks_max = 256;
constexpr std::uint8_t whole_location = 0, no_location = 1, same_location = 128;

// A byte for each: the distance from the previous one plus `same_location`, or one of the two marks.
void put_locations(FieldWriter& out, std::span<const Location> locations) {
  Location previous = 0;
  for (const Location location : locations) {
    const std::uint64_t near = location - previous + same_location;
    if (location == nowhere)
      out.put(no_location);
    else if (near > no_location && near <= 0xff)
      out.put(static_cast<std::uint8_t>(near));
    else
      put_48(out.put(whole_location), location);
    if (location != nowhere) previous = location;
  }
}

std::vector<Location> get_locations(FieldReader& in, std::size_t count) {
  std::vector<Location> locations(count, nowhere);
  Location previous = 0;
  for (Location& location : locations)
    if (const auto mark = in.get<std::uint8_t>(); mark != no_location)
      location = previous = mark == whole_location ? get_48(in) : (previous + mark - same_location) << 16 >> 16;
  return locations;
}

void put_hashes(FieldWriter& out, const Query& query, const WantedPage& page) {
  if (query.is_located) {
    if (query.step <= Step::edges) out.put(static_cast<std::uint16_t>(page.key));
  } else {
    if (query.step <= Step::edges) put_48(out, page.key);
    if (query.step >= Step::edges) put_48(out, page.edges.head);
    if (query.step >= Step::edges) put_48(out, page.edges.tail);
  }
  if (query.step == Step::pieces)
    for (const std::uint16_t hash : page.pieces) out.put(hash);
}

void get_hashes(FieldReader& in, const Query& query, WantedPage& page) {
  if (query.step <= Step::edges) page.key = query.is_located ? in.get<std::uint16_t>() : get_48(in);
  if (query.step >= Step::edges && !query.is_located) page.edges = {get_48(in), get_48(in)};
  if (query.step == Step::pieces)
    for (std::uint16_t& hash : page.pieces) hash = in.get<std::uint16_t>();
}

void get_trailer(FieldReader& in, Query& query) {
  if (query.is_located) {
    query.locations = get_locations(in, query.pages.size() * (query.step == Step::exact ? 1 : 2));
    while (query.step == Step::hello && in.ok() && !in.at_end() && query.disks.size() < named_disks_max)
      query.disks.emplace_back(in.get_text());
  } else if (query.step == Step::exact && !in.at_end()) {
    query.probe.resize(shift_count);
    for (Key& key : query.probe) key = get_48(in);
  }
}

template <std::size_t size>
void get_array(FieldReader& in, std::array<std::byte, size>& into) {
  std::ranges::copy(in.get_bytes(size), into.begin());
}

bool has_ascending_addresses(const Query& query) {
  return query.step < Step::exact ||
         std::ranges::adjacent_find(query.pages, std::greater_equal<>(), &WantedPage::address) == query.pages.end();
}

}  // namespace

std::string_view name_of(IndexState state) { return index_state_names.at(static_cast<std::size_t>(state)); }

std::vector<security::GmacTag> proofs_of(const security::GmacKey& key, std::span<const ByteSpan> pages) {
  return security::gmac_tags(key, pages, Answer::pages_per_proof);
}

ByteVector encode(const Query& query) {
  FieldWriter out;
  const unsigned step = static_cast<unsigned>(query.step) | (query.is_located ? located_flag : 0U);
  out.put(query.id).put(static_cast<std::uint8_t>(step)).put(static_cast<std::uint16_t>(query.pages.size()));
  if (query.step == Step::sample) out.put(query.time_left_ms);
  if (query.step >= Step::exact) out.put(query.version).put_bytes(query.proof_key);
  if (query.step >= Step::edges) out.put(query.shift);
  const WantedPage* previous = nullptr;
  for (const WantedPage& page : query.pages) {
    if (query.step >= Step::exact) put_address(out, page.address, std::exchange(previous, &page));
    put_hashes(out, query, page);
  }
  put_locations(out, query.locations);
  for (const std::string& disk : query.disks) out.put_text(disk);
  for (const Key key : query.probe) put_48(out, key);
  return out.take();
}

Result<Query> decode_query(ByteSpan bytes) {
  FieldReader in(bytes);
  Query query;
  query.id = in.get<std::uint64_t>();
  const auto step = in.get<std::uint8_t>();
  query.step = static_cast<Step>(step & ~located_flag);
  query.is_located = (step & located_flag) != 0;
  const auto count = in.get<std::uint16_t>();
  if (query.step > Step::pieces || (query.step == Step::sample && query.is_located) ||
      count > (query.step == Step::hello ? 0 : hde::max_batch_pages))
    return invalid("the head of a page lookup");
  if (query.step == Step::sample) query.time_left_ms = in.get<std::uint32_t>();
  if (query.step >= Step::exact) {
    query.version = in.get<std::uint32_t>();
    get_array(in, query.proof_key);
  }
  if (query.step >= Step::edges) query.shift = in.get<std::uint8_t>();
  query.pages.resize(count);
  hde::PageKey address;
  for (WantedPage& page : query.pages) {
    if (query.step >= Step::exact) page.address = address = get_address(in, address);
    get_hashes(in, query, page);
  }
  get_trailer(in, query);
  if (!in.ok() || !in.at_end() || query.shift >= shift_count || !has_ascending_addresses(query) ||
      (query.step >= Step::exact && query.version == 0))
    return invalid("a page lookup");
  return query;
}

ByteVector encode(const Answer& answer) {
  FieldWriter out;
  out.put(answer.id).put(answer.probe_hits).put(static_cast<std::uint16_t>(answer.matches.size()));
  ByteVector packed((answer.matches.size() + matches_per_byte - 1) / matches_per_byte);
  for (std::size_t page = 0; page < answer.matches.size(); ++page)
    packed[page / matches_per_byte] |= static_cast<std::byte>(answer.matches[page]) << page % matches_per_byte * 2;
  out.put_bytes(packed);
  for (const PieceMask mask : answer.masks) out.put(mask);
  for (const security::GmacTag& proof : answer.proofs) out.put_bytes(proof);
  return out.take();
}

Result<Answer> decode_answer(ByteSpan bytes) {
  FieldReader in(bytes);
  Answer answer;
  answer.id = in.get<std::uint64_t>();
  answer.probe_hits = in.get<std::uint64_t>();
  const std::size_t count = in.get<std::uint16_t>();
  const ByteSpan packed = in.get_bytes((count + matches_per_byte - 1) / matches_per_byte);
  if (!in.ok() || count > hde::max_batch_pages) return invalid("the head of a page lookup's answer");
  std::size_t applied = 0;
  for (std::size_t page = 0; page < count; ++page) {
    const auto match =
        static_cast<Match>(packed[page / matches_per_byte] >> page % matches_per_byte * 2 & std::byte{3});
    answer.matches.push_back(match);
    if (match == Match::part) answer.masks.push_back(in.get<PieceMask>());
    if (match == Match::part || match == Match::whole) ++applied;
  }
  answer.proofs.resize((applied + Answer::pages_per_proof - 1) / Answer::pages_per_proof);
  for (security::GmacTag& proof : answer.proofs) get_array(in, proof);
  if (!in.ok() || !in.at_end()) return invalid("the answer to a page lookup");
  return answer;
}

ByteVector encode(const IndexRequest& request) {
  FieldWriter out;
  out.put(static_cast<std::uint8_t>(request.build)).put(static_cast<std::uint16_t>(request.sample.size()));
  for (const Key key : request.sample) put_48(out, key);
  return out.take();
}

Result<IndexRequest> decode_index_request(ByteSpan bytes) {
  FieldReader in(bytes);
  const auto build = in.get<std::uint8_t>();
  IndexRequest request{build == 1, std::vector<Key>(in.get<std::uint16_t>())};
  for (Key& key : request.sample) key = get_48(in);
  if (!in.ok() || !in.at_end() || build > 1 || request.sample.size() > IndexRequest::sample_max)
    return invalid("a request for a disk index");
  return request;
}

ByteVector encode(const IndexStatus& status) {
  FieldWriter out;
  out.put(static_cast<std::uint8_t>(status.state)).put(status.indexed.value).put(status.allocated.value);
  return out.put(status.sample_hits).put_text(status.problem.substr(0, problem_length_max)).take();
}

Result<IndexStatus> decode_index_status(ByteSpan bytes) {
  FieldReader in(bytes);
  IndexStatus status;
  status.state = static_cast<IndexState>(in.get<std::uint8_t>());
  status.indexed = Bytes(in.get<std::uint64_t>());
  status.allocated = Bytes(in.get<std::uint64_t>());
  status.sample_hits = in.get<std::uint32_t>();
  status.problem = in.get_text();
  if (!in.ok() || !in.at_end() || status.state > IndexState::failed || status.problem.size() > problem_length_max)
    return invalid("the status of a disk index");
  return status;
}

}  // namespace dwcp::lookup
