#include "hypervisor/libvirt/relay/nbd_requests.hpp"

#include <gtest/gtest.h>

#include "tests/fuzz/libvirt/check.hpp"

namespace dwcp::libvirt {
namespace {

using testing::nbd_option;
using testing::nbd_request;
using testing::NbdFields;

constexpr std::uint16_t at_once = 1, no_hole = 2, fast = 16, with_payload = 32;
constexpr std::uint32_t export_name = 1, list = 3, go = 7;

ByteVector connection_of(const std::vector<ByteVector>& pieces) {
  ByteVector bytes(4);  // the client's flags
  for (const ByteVector& piece : pieces) bytes.insert(bytes.end(), piece.begin(), piece.end());
  return bytes;
}
// A name after its length, and no wish for information.
ByteVector wanted(std::string_view name) {
  ByteVector data(4 + name.size() + 2);
  store_be(data.data(), static_cast<std::uint32_t>(name.size()));
  std::copy_n(as_bytes(name).begin(), name.size(), data.begin() + 4);
  return data;
}

using Found = std::vector<std::pair<std::uint64_t, std::uint64_t>>;
Found zeros_in(NbdRequests& requests, ByteSpan bytes) {
  Found found;
  std::size_t at = 0;
  while (const auto zeros = requests.next(bytes, at)) found.emplace_back(zeros->from, zeros->length);
  EXPECT_EQ(at, bytes.size());
  return found;
}

TEST(NbdRequests, FindsZerosBetweenWhatElseIsAsked) {
  const ByteVector zeros = nbd_request({.type = testing::nbd_write_zeros, .from = 7, .length = 8});
  for (const bool wide : {false, true}) {
    const ByteVector bytes = connection_of(
        {nbd_option(list), nbd_option(go, wanted("drive-virtio-disk0")),
         nbd_request({.type = testing::nbd_write, .length = static_cast<std::uint32_t>(zeros.size()), .wide = wide}),
         zeros,  // what is written, not asked
         nbd_request({.type = testing::nbd_write_zeros, .from = std::uint64_t{1} << 40, .length = 65536, .wide = wide}),
         nbd_request({.type = testing::nbd_trim, .from = 1, .length = 2, .wide = wide}),
         nbd_request({.type = testing::nbd_write_zeros, .from = 512, .length = 1024, .wide = wide})});
    NbdRequests requests;
    EXPECT_EQ(zeros_in(requests, bytes), (Found{{std::uint64_t{1} << 40, 65536}, {512, 1024}}));
    EXPECT_EQ(requests.disk(), "drive-virtio-disk0");
  }
}

TEST(NbdRequests, PassesOverWhatAWideRequestBrings) {
  const ByteVector zeros = nbd_request({.type = testing::nbd_write_zeros, .from = 7, .length = 8});
  const ByteVector asks = nbd_request({.flags = with_payload,
                                       .type = testing::nbd_block_status,
                                       .length = static_cast<std::uint32_t>(zeros.size()),
                                       .wide = true});
  NbdRequests requests;
  EXPECT_EQ(zeros_in(requests, connection_of({asks, zeros, zeros})), (Found{{7, 8}}));
}

TEST(NbdRequests, KnowTheDiskByEitherOption) {
  NbdRequests old;
  zeros_in(old, connection_of({nbd_option(export_name, ByteVector(as_bytes("vda").begin(), as_bytes("vda").end()))}));
  EXPECT_EQ(old.disk(), "vda");
  NbdRequests lying;  // of a name that is longer than what holds it
  ByteVector data = wanted("vda");
  store_be(data.data(), std::uint32_t{1000});
  zeros_in(lying, connection_of({nbd_option(go, data)}));
  EXPECT_EQ(lying.disk().size(), 5u);
}

TEST(NbdRequests, ThatAreUnknownPassToTheEnd) {
  NbdRequests requests;
  const ByteVector zeros = nbd_request({.type = testing::nbd_write_zeros, .from = 7, .length = 8});
  EXPECT_EQ(zeros_in(requests, connection_of({ByteVector(5, std::byte{9}), zeros})), Found{});
  EXPECT_EQ(zeros_in(requests, zeros), Found{});
}

TEST(NbdRequests, BecomeDiscardsOfTheSameSize) {
  for (const bool wide : {false, true}) {
    const NbdFields fields{
        .flags = at_once | no_hole | fast, .type = testing::nbd_write_zeros, .from = 4096, .length = 512, .wide = wide};
    ByteVector bytes = connection_of({nbd_request(fields)});
    make_discard(bytes, 4);
    NbdFields discard = fields;
    discard.type = testing::nbd_trim;
    discard.flags = at_once;
    EXPECT_EQ(bytes, connection_of({nbd_request(discard)}));
  }
}

}  // namespace
}  // namespace dwcp::libvirt
