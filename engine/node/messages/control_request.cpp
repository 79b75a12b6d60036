#include "engine/node/messages/control_request.hpp"

#include "engine/node/messages/control.hpp"

namespace dwcp::node {
namespace {

ControlRequest read(std::string_view line, std::optional<std::uint64_t>& id) {
  messages::ControlCall call{.version = std::nullopt};
  const fields::Type& type = fields::type_of<messages::ControlCall>();
  fields::read_json(line, type, &call, fields::Reading::loose);
  id = call.id;
  if (!call.version)
    throw Error(Errc::version_mismatch, "the request lacks \"dwcp\":" + std::to_string(control_version));
  if (*call.version != control_version)
    throw Error(Errc::version_mismatch, "the request has version " + std::to_string(*call.version) +
                                            "; this agent supports " + std::to_string(control_version));
  fields::read_json(line, type, &call, fields::Reading::request);  // with the fields of its verb
  const VmId& vm = call.order.vm;
  if (call.verb == "status") return {StatusRequest{vm.text.empty() ? std::nullopt : std::optional(vm)}};
  if (call.verb == "cancel") return {CancelRequest{vm}};
  if (call.verb == "follow") return {FollowRequest{vm}};
  messages::check_options(call.order);
  return {MigrateRequest{call.order, call.follow}};
}

}  // namespace

Result<ControlRequest> parse_request(std::string_view line, std::optional<std::uint64_t>& id) {
  id.reset();
  if (line.size() > request_size_max)
    return Failure(Errc::frame_too_large, "a request of " + std::to_string(line.size()) + " bytes; expected at most " +
                                              std::to_string(request_size_max));
  try {
    return read(line, id);
  } catch (const Error& error) {
    return Failure(error.code(), error.detail());
  }
}

std::string order_text(const Order& order) { return fields::encode(messages::MigrationOrder{order}); }

Result<Order> parse_order(std::string_view text) {
  try {
    fields::decode_loosely<messages::MigrationOrder>(text);  // what is no JSON object is a protocol error
    const Order order = fields::decode_request<messages::MigrationOrder>(text);
    messages::check_options(order);
    return order;
  } catch (const Error& error) {
    return Failure(error.code(), error.detail());
  }
}

migration::Tuning parse_tuning(std::string_view text) {
  const migration::Tuning tuning = fields::decode_request<messages::Tuning>(text);
  messages::check_tuning(tuning);
  return tuning;
}

}  // namespace dwcp::node
