// Forwarding header: keeps the released include path working.
#pragma once

#include "engine/node/forecasts/past_reports.hpp"
#include "engine/node/messages/control_report.hpp"
