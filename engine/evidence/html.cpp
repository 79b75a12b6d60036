#include <cmath>

#include "engine/base/printable.hpp"
#include "engine/evidence/formats.hpp"
#include "engine/node/state/calendar.hpp"

namespace dwcp::evidence {
namespace {

constexpr std::size_t html_rows_max = 2000;

constexpr const char* html_head = R"(<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<style>
body { font: 15px/1.5 system-ui, sans-serif; color: #1c2330; background: #fff; max-width: 76rem; margin: 2rem auto; padding: 0 1rem }
h2 { margin: 2.5rem 0 .3rem; padding-top: 1rem; border-top: 1px solid #ccd2dc }
h3 { font-size: 1rem; margin: 1.2rem 0 .3rem }
h3::first-letter, th::first-letter { text-transform: uppercase }
p { margin: .4rem 0 }
div { overflow-x: auto }
table { border-collapse: collapse; width: 100%; font-size: 13px; font-variant-numeric: tabular-nums }
th, td { text-align: left; vertical-align: top; padding: .3rem .6rem; border-bottom: 1px solid #e3e7ee; white-space: nowrap }
th { background: #f3f5f9 }
.long { white-space: normal; overflow-wrap: anywhere; min-width: 12rem }
.note { color: #566074 }
.finding, .gap { padding: .3rem .7rem; border-left: 4px solid #b3261e; background: #fdf0ef; overflow-wrap: anywhere }
.gap { border-color: #a86b00; background: #fdf8ec }
@media print { body { margin: 0 } table { font-size: 9px } th, td { white-space: normal } }
</style>
)";

// All text that is not a literal passes through here, and never into an attribute.
std::string element(const std::string& tag, const std::string& text, const std::string& attributes = {}) {
  std::string html = "<" + tag + (attributes.empty() ? "" : " ") + attributes + ">";
  for (const char c : printable(text))
    html += c == '<' || c == '&' ? "&#" + std::to_string(c) + ";" : std::string(1, c);
  return html + "</" + tag + ">";
}

std::string heading_of(std::string key) {
  if (key.ends_with("_s")) key.replace(key.size() - 2, 2, " (s)");
  std::ranges::replace(key, '_', ' ');
  return key;
}

std::string cell(const Json& value) {
  constexpr std::size_t unbroken_max = 26;  // a timestamp fits
  if (value.is_boolean()) return element("td", value == true ? "yes" : "no");
  if (value.is_number_float()) return element("td", Json(std::round(value.get<double>() * 1000) / 1000).dump());
  if (!value.is_string()) return element("td", value.is_null() ? "" : value.dump());
  const std::string text = value;
  return element("td", text, text.size() > unbroken_max ? "class=long" : "");
}

std::string records_table(const Json& rows) {
  std::vector<std::string> keys;
  for (const auto& column : rows.front().items())
    if (column.key() != "digest" && column.key() != "uuid") keys.push_back(column.key());
  std::string html = "<div><table><tr>";
  for (const std::string& key : keys) html += element("th", heading_of(key));
  for (std::size_t i = 0; i < std::min(rows.size(), html_rows_max); ++i) {
    html += "\n<tr>";
    for (const std::string& key : keys) html += cell(rows[i].at(key));
  }
  html += "</table></div>\n";
  if (rows.size() > html_rows_max)
    html +=
        element("p", std::to_string(rows.size() - html_rows_max) + " more rows are in evidence.json.", "class=note");
  return html;
}

std::string controls_text(const Item& item) {
  std::string text;
  for (const std::string& control : item.controls) text += (text.empty() ? "" : " · ") + control;
  return text;
}

std::string summary_table(const std::vector<Item>& items) {
  std::string html = "<div><table><tr><th>Item<th>Findings<th>Gaps<th>Supports";
  for (const Item& item : items)
    html += "\n<tr><td>" + element("a", item.title, "href=#" + item.id) +
            element("td", std::to_string(item.findings.size()), item.findings.empty() ? "" : "class=finding") +
            cell(item.gaps.size()) + cell(controls_text(item));
  return html + "</table></div>\n";
}

std::string item_section(const Item& item) {
  std::string html = element("h2", item.title, "id=" + item.id) + element("p", item.about);
  for (const std::string& finding : item.findings) html += element("p", "Finding: " + finding + ".", "class=finding");
  for (const std::string& gap : item.gaps) html += element("p", "Gap: " + gap + ".", "class=gap");
  for (const auto& list : item.records.items())
    html += element("h3", heading_of(list.key())) + records_table(list.value());
  return html + (item.records.empty() ? element("p", "No records.", "class=note") : "") + "\n";
}

}  // namespace

std::string html_report(const Sources& sources, const std::vector<Item>& items) {
  const std::string title = "Audit evidence for cluster " + sources.cluster;
  std::string html = html_head + element("title", title) + element("h1", title) +
                     element("p", "Period " + interval_text(sources.query.period) + ". Collected by " +
                                      sources.collector + " at " + node::to_text(sources.created) + ".") +
                     element("p", disclaimer, "class=note") + summary_table(items);
  for (const Item& item : items) html += item_section(item);
  return html + "</html>\n";
}

}  // namespace dwcp::evidence
