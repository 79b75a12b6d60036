#include "engine/api/messages/history.hpp"

namespace dwcp::fields {

void describe(Table& field, history::SegmentInfo& segment) {
  field.response("HistorySegment", "What one agent observed without interruption.");
  field("id", segment.id, "Unique in the cluster.").required();
  field("host", segment.host, "The observer.").required();
  field("start", segment.start, "Its first observation.").required();
  field("until", segment.until, "Its last one so far.").required();
  field("size_bytes", segment.size, "Of its text.").required();
}

}  // namespace dwcp::fields

namespace dwcp::api::v1 {

void PeriodQuery::describe(fields::Table& field) {
  field.request("PeriodQuery", "A period.");
  field("from", from, "The start of the period.");
  field("to", to, "Its end.");
}

void SloQuery::describe(fields::Table& field) {
  field.request("SloQuery", "By default, all guests during history.window.");
  field("from", from, "The start of the period.");
  field("to", to, "Its end.");
  field("guest", guest, "A name, a UUID, or a pattern with an asterisk.");
  field("objective", objective, "Overrides history.objective, such as 0.999.");
  field("timeline", timeline, "Include each guest's periods.").otherwise(true);
}

void HistoryIndex::describe(fields::Table& field) {
  field.response("HistoryIndex", "The history segments that one host stores.");
  field("time", time, "The host's clock.").required();
  field("segments", segments, "Including copies.").required();
}

void HistoryTextQuery::describe(fields::Table& field) {
  field.request("HistoryTextQuery", "A part of a segment.");
  field("offset", offset, "Bytes to skip.");
}

void HistoryText::describe(fields::Table& field) {
  field.response("HistoryText", "The lines of a segment.");
  field("segment", segment, "The segment.").required();
  field("text", text, "From the offset on.").required();
}

}  // namespace dwcp::api::v1
