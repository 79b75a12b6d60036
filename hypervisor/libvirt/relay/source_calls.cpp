#include "hypervisor/libvirt/relay/source_calls.hpp"

#include "hypervisor/libvirt/daemon/xdr.hpp"
#include "hypervisor/libvirt/relay/rpc_frames.hpp"

namespace dwcp::libvirt {
namespace {

constexpr std::uint32_t supports_feature_procedure = 60, perform_procedure = 305, confirm_procedure = 307,
                        fd_associate_procedure = 443;
constexpr std::uint32_t call_with_descriptors = 4;   // VIR_NET_CALL_WITH_FDS
constexpr std::uint32_t keepalive_feature = 10;      // VIR_DRV_FEATURE_PROGRAM_KEEPALIVE
constexpr std::uint32_t change_protection = 1 << 8;  // VIR_MIGRATE_CHANGE_PROTECTION
constexpr std::uint32_t paused_flag = 1 << 5;        // VIR_MIGRATE_PAUSED
constexpr std::size_t xdr_word = 4, procedure_offset = 12, type_offset = 16;

std::uint32_t last_word(ByteSpan frame) { return load_be<std::uint32_t>(frame.data() + frame.size() - xdr_word); }
void set_last_word(ByteVector& frame, std::uint32_t value) { store_be(frame.data() + frame.size() - xdr_word, value); }
void update_length(ByteVector& frame) { store_be(frame.data(), static_cast<std::uint32_t>(frame.size())); }

constexpr std::uint32_t migration_parameters_feature = 13, event_callback_feature = 14, close_callback_feature = 15;

std::optional<ByteVector> feature_reply(ByteSpan frame, std::uint32_t feature, bool is_supported) {
  if (!is_call(frame) || header_of(frame).procedure != supports_feature_procedure ||
      frame.size() != rpc_header_size + xdr_word || last_word(frame) != feature)
    return std::nullopt;
  ByteVector reply(frame.begin(), frame.end());
  store_be(reply.data() + type_offset, static_cast<std::uint32_t>(RpcType::reply));
  set_last_word(reply, is_supported ? 1 : 0);
  return reply;
}

// These calls begin with the domain: its name, its UUID and its ID.
Result<ByteVector> call_on_same_domain(ByteVector call, std::uint32_t procedure, ByteSpan arguments) {
  constexpr std::size_t uuid_and_id = 20;
  XdrReader body(MutableByteSpan(call).subspan(rpc_header_size));
  body.bytes();
  body.skip(uuid_and_id);
  if (body.failed() || body.left() < xdr_word)
    return Failure(Errc::protocol_error, "libvirt's Perform call cannot be read");
  call.resize(call.size() - body.left());
  call.insert(call.end(), arguments.begin(), arguments.end());
  store_be(call.data() + procedure_offset, procedure);
  update_length(call);
  return call;
}

}  // namespace

bool is_perform(ByteSpan frame) { return is_call(frame) && header_of(frame).procedure == perform_procedure; }

bool is_confirm(ByteSpan frame) { return is_call(frame) && header_of(frame).procedure == confirm_procedure; }

bool is_cancelling_confirm(ByteSpan frame) { return is_confirm(frame) && last_word(frame) != 0; }

Result<ByteVector> cancellation_for(ByteVector perform) {
  const std::uint32_t flags = last_word(perform);
  // No parameters and no cookie.
  return call_on_same_domain(std::move(perform), confirm_procedure, xdr_words({0, 0, flags, 1}));
}

Result<ByteVector> association_for(ByteVector perform, std::string_view group) {
  ByteVector arguments;
  append_xdr_string(arguments, group);
  append_xdr_word(arguments, 0);  // flags
  Result<ByteVector> call = call_on_same_domain(std::move(perform), fd_associate_procedure, arguments);
  if (!call) return call;
  const ByteVector descriptors = xdr_words({1});
  call->insert(call->begin() + rpc_header_size, descriptors.begin(), descriptors.end());
  store_be(call->data() + type_offset, call_with_descriptors);
  update_length(*call);
  return call;
}

void start_own_job(ByteVector& perform) { set_last_word(perform, last_word(perform) & ~change_protection); }

std::optional<ByteVector> decline_keepalives(ByteSpan frame) { return feature_reply(frame, keepalive_feature, false); }

std::optional<ByteVector> answer_for_destination(ByteSpan frame) {
  for (const std::uint32_t feature : {keepalive_feature, event_callback_feature, close_callback_feature})
    if (auto reply = feature_reply(frame, feature, false)) return reply;
  return feature_reply(frame, migration_parameters_feature, true);
}

// The cookie is XML that libvirt has written, so the text is spliced: a parser would drop comments from <metadata>.
Result<void> replace_definition(ByteVector& finish, const std::string& domain_xml) {
  constexpr std::string_view opening = "<domain ", closing = "</domain>";
  XdrReader body(MutableByteSpan(finish).subspan(rpc_header_size));
  parameters_in(body);
  const std::size_t cookie_offset = finish.size() - body.left();
  std::string cookie = body.text();
  const std::size_t first = cookie.find(opening), last = cookie.rfind(closing);
  if (body.failed() || first == std::string::npos || last == std::string::npos || last < first)
    return Failure(Errc::protocol_error, "libvirt's Finish call carries no definition");
  cookie.replace(first, last + closing.size() - first, domain_xml);

  const ByteVector rest(finish.end() - static_cast<std::ptrdiff_t>(body.left()), finish.end());
  finish.resize(cookie_offset);
  append_xdr_string(finish, cookie);
  finish.insert(finish.end(), rest.begin(), rest.end());
  update_length(finish);
  return {};
}

void clear_paused_flag(ByteVector& finish) {
  std::byte* const flags = finish.data() + finish.size() - 2 * xdr_word;
  store_be(flags, load_be<std::uint32_t>(flags) & ~paused_flag);
}

void cancel_finish(ByteVector& finish) { set_last_word(finish, 1); }

}  // namespace dwcp::libvirt
