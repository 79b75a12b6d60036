#include "hypervisor/libvirt/relay/source_calls.hpp"

#include <gtest/gtest.h>

#include "hypervisor/libvirt/relay/rpc_frames.hpp"
#include "tests/fuzz/libvirt/check.hpp"

namespace dwcp::libvirt {
namespace {

using CallWords = std::vector<std::uint32_t>;

CallWords xdr_string(const std::string& text) {
  CallWords words(1 + (text.size() + 3) / 4);
  words[0] = static_cast<std::uint32_t>(text.size());
  for (std::size_t i = 0; i < text.size(); ++i)
    words[1 + i / 4] |= std::uint32_t{static_cast<std::uint8_t>(text[i])} << (24 - i % 4 * 8);
  return words;
}

ByteVector call_of_parts(std::uint32_t procedure, const std::vector<CallWords>& parts) {
  CallWords words;
  for (const CallWords& part : parts) words.insert(words.end(), part.begin(), part.end());
  return testing::rpc_frame({.procedure = procedure}, words);
}

constexpr std::uint32_t live_flag = 1, protected_flag = 1 << 8;
const CallWords uuid_and_id{1, 2, 3, 4, 77};

ByteVector perform_with(std::uint32_t flags) {
  return call_of_parts(305, {xdr_string("web-1"), uuid_and_id, {0, 0}, xdr_string("<qemu-migration/>"), {flags}});
}

ByteVector finish_with(const std::string& domain, std::uint32_t cancelled = 0) {
  const std::string cookie = "<qemu-migration><name>web-1</name>" + domain + "<statistics/></qemu-migration>" + '\0';
  return call_of_parts(306, {{1},
                             xdr_string("destination_xml"),
                             {7},
                             xdr_string("<domain type='kvm'>live</domain>"),
                             xdr_string(cookie),
                             {live_flag, cancelled}});
}

TEST(SourceCalls, CancelTheJobOfTheSameDomain) {
  const ByteVector perform = perform_with(live_flag | protected_flag);
  EXPECT_TRUE(is_perform(perform));
  EXPECT_FALSE(is_perform(finish_with("")));
  EXPECT_EQ(cancellation_for(perform).value(),
            call_of_parts(307, {xdr_string("web-1"), uuid_and_id, {0, 0, live_flag | protected_flag, 1}}));
  EXPECT_TRUE(is_confirm(cancellation_for(perform).value()));
  EXPECT_FALSE(is_confirm(perform));
  EXPECT_TRUE(cancellation_for(call_of_parts(305, {{4000}})).has_error());
}

TEST(SourceCalls, AssociateOneDescriptorWithTheSameDomain) {
  ByteVector expected = call_of_parts(443, {{1}, xdr_string("web-1"), uuid_and_id, xdr_string("group"), {0}});
  store_be(expected.data() + 16, std::uint32_t{4});
  EXPECT_EQ(association_for(perform_with(live_flag), "group").value(), expected);
  EXPECT_TRUE(association_for(call_of_parts(305, {{4000}}), "group").has_error());
}

TEST(SourceCalls, LetPerformStartItsOwnJob) {
  ByteVector perform = perform_with(live_flag | protected_flag);
  start_own_job(perform);
  EXPECT_EQ(perform, perform_with(live_flag));
}

TEST(SourceCalls, ReplaceOnlyTheCookiesDefinitionWhateverItsLength) {
  for (std::size_t length = 0; length < 40; ++length) {
    const std::string edited = "<domain type='kvm'>" + std::string(length, 'x') + "</domain>";
    ByteVector frame = finish_with("<domain type='kvm'><metadata><domain a=''></domain></metadata></domain>");
    ASSERT_TRUE(replace_definition(frame, edited).has_value());
    EXPECT_EQ(frame, finish_with(edited));
  }
  ByteVector without = finish_with("");
  EXPECT_TRUE(replace_definition(without, "<domain/>").has_error());
  EXPECT_EQ(without, finish_with(""));
}

TEST(SourceCalls, ClearOnlyThePausedFlag) {
  ByteVector frame = finish_with("");
  leave_paused(frame);
  clear_paused_flag(frame);
  EXPECT_EQ(frame, finish_with(""));
}

TEST(SourceCalls, CancelAFinish) {
  ByteVector frame = finish_with("");
  cancel_finish(frame);
  EXPECT_EQ(judge_client_frame(frame), RpcVerdict::finish_cancelled);
}

TEST(SourceCalls, DeclineKeepalivesAndNoOtherFeature) {
  const ByteVector query = call_of_parts(60, {{10}});
  const ByteVector reply = decline_keepalives(query).value();
  EXPECT_TRUE(is_reply(reply));
  EXPECT_EQ(header_of(reply).serial, header_of(query).serial);
  EXPECT_EQ(load_be<std::uint32_t>(reply.data() + reply.size() - 4), 0U);
  EXPECT_EQ(decline_keepalives(call_of_parts(60, {{13}})), std::nullopt);
}

TEST(SourceCalls, AnswerOnlyTheKnownFeatureQueriesForTheDestination) {
  for (const std::uint32_t feature : {10U, 13U, 14U, 15U})
    EXPECT_EQ(answer_for_destination(call_of_parts(60, {{feature}})).value().back(), std::byte(feature == 13));
  EXPECT_EQ(answer_for_destination(call_of_parts(60, {{12}})), std::nullopt);
  EXPECT_EQ(answer_for_destination(call_of_parts(66, {{13}})), std::nullopt);
}

}  // namespace
}  // namespace dwcp::libvirt
