// Binds a handler to an operation. Internal to this directory.
#pragma once

#include "engine/api/messages/operation.hpp"
#include "engine/api/routes.hpp"

namespace dwcp::api {

Response text_response(std::string text, unsigned status = 200, std::string type = "application/json");
// Runs `handler` on the host that "?host=" names.
Task<Response> handle_on_chosen_host(Service& service, const Call& call, Handler handler);

// A call whose body and query are valid. A handler takes it by value.
template <const auto& operation>
struct CallTo : Call {
  using Operation = std::remove_cvref_t<decltype(operation)>;
  static constexpr const Operation& info = operation;

  // Throws Error(bad_value).
  explicit CallTo(const Call& call)
      : Call(call), query(fields::decode_query<typename Operation::Query>(request.query)) {
    using Body = typename Operation::Body;
    if constexpr (requires { Body::parse(request.body); })
      body = Body::parse(request.body);
    else if constexpr (!std::is_same_v<Body, v1::None>)
      body = fields::decode_request<Body>(request.body);
  }

  Response reply(const typename Operation::Reply& message) const {
    return text_response(fields::encode(message), operation.status);
  }

  typename Operation::Query query;
  typename Operation::Body body = {};
};

Route untyped_route(const v1::OperationInfo& operation, Handler handler, const MessageTypes& types);

template <class TypedCall>
TypedCall call_of(Task<Response> (*handler)(Service&, TypedCall));

template <auto handler>
Task<Response> decode_and_handle(Service& service, const Call& call) {
  return handler(service, decltype(call_of(handler))(call));
}

// The route of the operation that the handler's signature names.
template <auto handler>
Route route() {
  using TypedCall = decltype(call_of(handler));
  using Operation = typename TypedCall::Operation;
  Handler handle = decode_and_handle<handler>;
  if constexpr (std::is_same_v<typename Operation::Query, v1::AgentChoice>)
    handle = [](Service& service, const Call& call) {
      return handle_on_chosen_host(service, call, decode_and_handle<handler>);
    };
  return untyped_route(TypedCall::info, handle,
                       {&fields::type_of<typename Operation::Body>(), &fields::type_of<typename Operation::Reply>(),
                        &fields::type_of<typename Operation::Query>()});
}

}  // namespace dwcp::api
