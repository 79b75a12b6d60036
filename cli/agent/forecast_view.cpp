#include "cli/agent/forecast_view.hpp"

#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

using reports::Ink;
using reports::paint;

constexpr std::size_t label_width = 13, figure_width = 11;

class ForecastView {
 public:
  ForecastView(const api::v1::Forecast& forecast, const reports::Style& style) : f_(forecast), style_(style) {}

  std::string render() {
    line(paint(style_, Ink::bold, printable(f_.guest)) + "  " + printable(f_.from) + " → " + printable(f_.to) + "  " +
         verdict());
    if (const std::string refusal = printable(f_.refusal); !refusal.empty()) {
      wrapped(refusal);
      return text_;
    }
    row("total time", f_.total_time, f_.time_max);
    row("downtime", f_.downtime, f_.downtime_max);
    row("on the wire", f_.bytes_wire, std::nullopt);
    if (const unsigned percent = f_.throttle_percent.value_or(0); percent > 0)
      line(label("throttled") + reports::pad_left(std::to_string(percent) + " %", figure_width) +
           dim("   of its CPU time, to converge"));
    line("");
    wrapped(printable(f_.text) + ".");
    if (const std::string why = printable(f_.unchecked); !why.empty())
      wrapped("The destination was not checked: " + why + ".");
    for (const std::string& warning : f_.warnings) wrapped("Warning: " + printable(warning) + ".");
    line("");
    std::string from;
    for (const node::KnownFrom& source : f_.made_of)
      from += (from.empty() ? "" : " · ") + printable(source.what) + ": " + printable(source.says);
    wrapped("based on: " + from);
    if (f_.ends) line(dim("nine of ten migrations fall within these ranges"));
    return text_;
  }

 private:
  std::string dim(const std::string& words) const { return paint(style_, Ink::dim, words); }
  std::string label(const char* name) const { return dim(reports::pad_right(name, label_width)); }
  void line(const std::string& words) { text_ += words.empty() ? "\n" : "  " + words + "\n"; }

  std::string verdict() const {
    using Ends = pba::MigrationForecast::Ends;
    if (!f_.refusal.empty()) return paint(style_, Ink::bad, "✗ would be refused");
    if (!f_.ends) return paint(style_, Ink::bad, "? unknown");
    if (f_.ends == Ends::no) return paint(style_, Ink::bad, "✗ does not converge");
    if (f_.fits == node::Fits::no) return paint(style_, Ink::bad, "✗ takes too long");
    if (f_.ends == Ends::perhaps || f_.fits == node::Fits::perhaps) return paint(style_, Ink::accent, "? uncertain");
    return paint(style_, Ink::good, "✓ feasible");
  }

  template <class T>
  void row(const char* name, const std::optional<pba::Range<T>>& range, std::optional<Duration> limit) {
    if (!range) return;
    const std::string spread = to_string(range->least) + " to " + to_string(range->most);
    line(label(name) + reports::pad_left(to_string(range->likely), figure_width) + "   " +
         reports::pad_right(spread, 2 * figure_width + 2) +
         (limit > Duration(0) ? dim("  limit " + to_string(*limit)) : ""));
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

  const api::v1::Forecast& f_;
  const reports::Style& style_;
  std::string text_;
};

}  // namespace

std::string render_forecast(const api::v1::Forecast& forecast, const reports::Style& style) {
  return ForecastView(forecast, style).render();
}

}  // namespace dwcp::cli
