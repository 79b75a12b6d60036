#include "tests/unit/scenarios/format/schema_validator.hpp"

#include <nlohmann/json.hpp>

// std::optional asks whether these classes can be copied, and so whether they convert to JSON, before valijson has defined their
// iterators. An empty serializer answers no without looking at them.
namespace valijson::adapters {
class NlohmannJsonArray;
class NlohmannJsonObject;
}  // namespace valijson::adapters
template <>
struct nlohmann::adl_serializer<valijson::adapters::NlohmannJsonArray> {};
template <>
struct nlohmann::adl_serializer<valijson::adapters::NlohmannJsonObject> {};

#include <valijson/adapters/nlohmann_json_adapter.hpp>
#include <valijson/schema.hpp>
#include <valijson/schema_parser.hpp>
#include <valijson/validation_results.hpp>
#include <valijson/validator.hpp>

#include "scenarios/format/table.hpp"

namespace dwcp::scenarios {

std::vector<Problem> problems_by_schema(const Document& document) {
  static const auto schema = [] {  // parsed once; never changes
    auto parsed = std::make_unique<valijson::Schema>();
    const Json json = to_json_schema(scenario_shape(), "dwcp scenario");
    valijson::SchemaParser().populateSchema(valijson::adapters::NlohmannJsonAdapter(json), *parsed);
    return parsed;
  }();
  valijson::ValidationResults results;
  valijson::Validator validator;
  if (validator.validate(*schema, valijson::adapters::NlohmannJsonAdapter(document.root), &results)) return {};
  std::vector<Problem> problems;
  for (const auto& error : results) {
    std::string pointer;
    for (std::size_t i = 1; i < error.context.size(); ++i) {  // the first is "<root>"; the others "[key]"
      const std::string& step = error.context[i];
      pointer += "/" + escape_step(step.size() > 2 ? step.substr(1, step.size() - 2) : step);
    }
    problems.push_back({document.position(pointer), error.description});
  }
  return problems;
}

}  // namespace dwcp::scenarios
