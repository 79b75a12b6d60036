#include "cli/agent/forecast_view.hpp"

#include "cli/agent/foreign_json.hpp"

namespace dwcp::cli {
namespace {

using reports::Ink;
using reports::paint;
using ForecastJson = nlohmann::ordered_json;

constexpr std::size_t label_width = 13, figure_width = 11;

std::string shown_time(double seconds) { return to_string(from_seconds(seconds)); }
std::string shown_size(double bytes) { return to_string(Bytes(static_cast<std::uint64_t>(bytes))); }

class ForecastView {
 public:
  ForecastView(const ForecastJson& forecast, const reports::Style& style) : f_(forecast), style_(style) {}

  std::string render() {
    line(paint(style_, Ink::bold, text_of(f_, "guest")) + "  " + text_of(f_, "from") + " → " + text_of(f_, "to") +
         "  " + verdict());
    if (const std::string refusal = text_of(f_, "refusal"); !refusal.empty()) {
      wrapped(refusal);
      return text_;
    }
    row("total time", "total_time_s", shown_time, limit("time_max_s"));
    row("downtime", "downtime_s", shown_time, limit("downtime_max_s"));
    row("on the wire", "bytes_wire", shown_size, "");
    if (const double percent = number_of(f_, "throttle_percent"); percent > 0)
      line(label("throttled") + reports::pad_left(std::to_string(static_cast<int>(percent)) + " %", figure_width) +
           dim("   of its CPU time, to converge"));
    line("");
    wrapped(text_of(f_, "text") + ".");
    if (const std::string why = text_of(f_, "unchecked"); !why.empty())
      wrapped("The destination was not checked: " + why + ".");
    line("");
    std::string from;
    for (const ForecastJson& source : f_.value("made_of", ForecastJson::array()))
      from += (from.empty() ? "" : " · ") + text_of(source, "what") + ": " + text_of(source, "says");
    wrapped("based on: " + from);
    if (is_known()) line(dim("nine of ten migrations fall within these ranges"));
    return text_;
  }

 private:
  bool is_known() const { return !text_of(f_, "ends").empty(); }
  std::string dim(const std::string& words) const { return paint(style_, Ink::dim, words); }
  std::string label(const char* name) const { return dim(reports::pad_right(name, label_width)); }
  void line(const std::string& words) { text_ += words.empty() ? "\n" : "  " + words + "\n"; }

  std::string verdict() const {
    const std::string ends = text_of(f_, "ends"), fits = text_of(f_, "fits");
    if (!text_of(f_, "refusal").empty()) return paint(style_, Ink::bad, "✗ would be refused");
    if (ends.empty()) return paint(style_, Ink::bad, "? unknown");
    if (ends == "no") return paint(style_, Ink::bad, "✗ does not converge");
    if (fits == "no") return paint(style_, Ink::bad, "✗ takes too long");
    if (ends == "perhaps" || fits == "perhaps") return paint(style_, Ink::accent, "? uncertain");
    return paint(style_, Ink::good, "✓ feasible");
  }

  std::string limit(const char* key) const {
    const double most = number_of(f_, key);
    return most > 0 ? "limit " + to_string(from_seconds(most)) : "";
  }

  template <class Show>
  void row(const char* name, const char* key, const Show& show, const std::string& limited) {
    const auto range = f_.find(key);
    if (range == f_.end() || !range->is_object()) return;
    const std::string spread = show(number_of(*range, "least")) + " to " + show(number_of(*range, "most"));
    line(label(name) + reports::pad_left(show(number_of(*range, "likely")), figure_width) + "   " +
         reports::pad_right(spread, 2 * figure_width + 2) + (limited.empty() ? "" : dim("  " + limited)));
  }

  // Broken between words.
  void wrapped(const std::string& text) {
    const std::size_t width = style_.width > 4 ? style_.width - 4 : 1;
    std::string part;
    for (std::size_t at = 0; at < text.size();) {
      const std::size_t end = std::min(text.find(' ', at), text.size());
      const std::string word = text.substr(at, end - at);
      at = end + 1;
      if (!part.empty() && reports::columns(part) + 1 + reports::columns(word) > width) {
        line(part);
        part.clear();
      }
      part += (part.empty() ? "" : " ") + word;
    }
    line(part);
  }

  const ForecastJson& f_;
  const reports::Style& style_;
  std::string text_;
};

}  // namespace

std::string render_forecast(const nlohmann::ordered_json& forecast, const reports::Style& style) {
  return ForecastView(forecast, style).render();
}

}  // namespace dwcp::cli
