// Changes to the calls that libvirt's client makes for an outgoing migration (remote_protocol.x gives their layouts).
// Each takes a whole frame of RpcSplitter. Pure.
#pragma once

#include <optional>
#include <string>

#include "engine/base/bytes.hpp"
#include "engine/base/error.hpp"

namespace dwcp::libvirt {

// ---- calls to the source's daemon

// Perform3, which runs QEMU's migration.
bool is_perform(ByteSpan frame);
// Confirm3, which ends the migration at the source.
bool is_confirm(ByteSpan frame);
// A Confirm3 after which the guest stays at the source.
bool is_cancelling_confirm(ByteSpan frame);
// The Confirm3 that cancels the migration for which `perform` is the next call. It has the same serial number.
// Errors: protocol_error.
Result<ByteVector> cancellation_for(ByteVector perform);
// The virDomainFDAssociate call that gives the same domain a group of one descriptor, which must follow the frame. It
// has the same serial number. Errors: protocol_error.
Result<ByteVector> association_for(ByteVector perform, std::string_view group);
// Makes a Perform3 start a job of its own, instead of continuing that of Begin3.
void start_own_job(ByteVector& perform);

// ---- calls to the destination's daemon

// The reply "no" if the frame asks whether the daemon has keepalives. The agents' session detects a lost path instead.
std::optional<ByteVector> decline_keepalives(ByteSpan frame);
// The same, and the replies to the other feature queries that need no round trip: a migration uses no callbacks, and
// every supported libvirt has migration parameters.
std::optional<ByteVector> answer_for_destination(ByteSpan frame);
// Replaces the persistent definition in the cookie of a Finish3. Errors: protocol_error.
Result<void> replace_definition(ByteVector& finish, const std::string& domain_xml);
// Makes a Finish3 say that the guest was running.
void clear_paused_flag(ByteVector& finish);
// Makes a Finish3 discard the guest at the destination.
void cancel_finish(ByteVector& finish);

}  // namespace dwcp::libvirt
