// Turns the remedy of a finding into an API request and a command.
#pragma once

#include <optional>

#include "engine/api/messages/hosts.hpp"

namespace dwcp::api {

std::optional<v1::RemedyOperation> operation_for(const node::FindingAction& remedy);

}  // namespace dwcp::api
