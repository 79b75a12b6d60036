// What a person sees of a migration's forecast.
#pragma once

#include "engine/api/messages/migrations.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

std::string render_forecast(const api::v1::Forecast& forecast, const reports::Style& style);

}  // namespace dwcp::cli
