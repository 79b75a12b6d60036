#include "scenarios/format/trace_columns.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "scenarios/format/calendar_times.hpp"
#include "scenarios/format/column_units.hpp"
#include "scenarios/format/number_table.hpp"
#include "scenarios/format/trace_samples.hpp"

namespace dwcp::scenarios {
namespace {

constexpr double since_start_max = 1e8;  // what is more counts from 1970
constexpr double since_1970_min = 1e9;   // in any unit: 2001 and later
constexpr std::string_view two_numbers = "expected two numbers: seconds and Mbit/s";
constexpr double default_rate_scale = 1e6;

using Cells = std::vector<std::string>;

struct Columns {
  std::optional<std::size_t> time;  // none: values come at equal distances
  std::size_t rate = 0;
  ColumnMeaning of_time = {}, of_rate = {};
  bool calendar = false;
};

bool same_word(std::string_view a, std::string_view b) {
  return std::ranges::equal(a, b, [](char x, char y) {
    const auto small = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
    return small(x) == small(y);
  });
}

// A column by its name or number; nothing where there is none.
std::optional<std::size_t> column_called(const std::string& name, const NumberTable& table) {
  const auto& header = table.header();
  for (std::size_t i = 0; i < header.size(); ++i)
    if (same_word(header[i], name)) return i;
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), number);
  const std::size_t count = std::max(header.size(), table.first().cells.size());
  if (error != std::errc{} || end != name.data() + name.size() || number < 1 || number > count) return std::nullopt;
  return number - 1;
}

std::string names_of(const NumberTable& table) {
  constexpr std::size_t shown_max = 20;
  const auto& header = table.header();
  if (header.empty()) return "1 to " + std::to_string(table.first().cells.size());
  std::string names;
  for (std::size_t i = 0; i < std::min(header.size(), shown_max); ++i) names += (i > 0 ? ", '" : "'") + header[i] + "'";
  return header.size() > shown_max ? names + ", ..." : names;
}

// Of cells without names: one with a clock, and a number; a date may stand apart.
void find_in_first_row(const Cells& cells, std::optional<std::size_t>& time, std::optional<std::size_t>& rate) {
  std::size_t numbers = 0, words = 0;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const bool is_number = NumberReader().read(cells[i]).has_value();
    const auto at = is_number ? std::nullopt : parse_calendar_time(cells[i]);
    if (at && at->has_clock) time = i;
    if (is_number) rate = i;
    numbers += is_number;
    words += !is_number && !at;
  }
  if (numbers != 1 || words > 0 || !time) time = rate = std::nullopt;
}

void find_by_header(const Cells& header, Columns& columns, std::optional<std::size_t>& time,
                    std::optional<std::size_t>& rate) {
  for (std::size_t i = 0; i < header.size(); ++i) {
    const ColumnMeaning meaning = meaning_of(header[i]);
    if (meaning.of == ColumnMeaning::Of::time && (!time || meaning.certainty > columns.of_time.certainty)) {
      time = i;
      columns.of_time = meaning;
    }
    if (meaning.of == ColumnMeaning::Of::rate && (!rate || meaning.certainty > columns.of_rate.certainty)) {
      rate = i;
      columns.of_rate = meaning;
    }
  }
}

Result<void> find_as_wished(const NumberTable& table, const TraceWishes& wishes, Columns& columns,
                            std::optional<std::size_t>& time, std::optional<std::size_t>& rate) {
  const auto find = [&](const std::string& name, std::optional<std::size_t>& column,
                        ColumnMeaning& meaning) -> Result<void> {
    if (name.empty()) return {};
    column = column_called(name, table);
    if (!column)
      return wrong_sample(table.first().line, "there is no column '" + name + "'; available: " + names_of(table));
    meaning = *column < table.header().size() ? meaning_of(table.header()[*column]) : ColumnMeaning{};
    return {};
  };
  if (auto found = find(wishes.time_column, time, columns.of_time); !found) return found;
  return find(wishes.rate_column, rate, columns.of_rate);
}

Result<Columns> columns_of(const NumberTable& table, const TraceWishes& wishes) {
  const Cells& first = table.first().cells;
  const std::size_t count = std::max(first.size(), table.header().size());
  Columns columns;
  std::optional<std::size_t> time, rate;
  find_by_header(table.header(), columns, time, rate);
  if (table.header().empty() && count > 2) find_in_first_row(first, time, rate);
  if (auto found = find_as_wished(table, wishes, columns, time, rate); !found) return found.error();
  const bool without_times = wishes.every > Duration(0) && wishes.time_column.empty();
  if (without_times) time.reset();
  if (count == 1 && without_times) rate = 0;
  if (count == 2 && !without_times) {
    if (time.has_value() != rate.has_value()) (time ? rate : time) = 1 - (time ? *time : *rate);
    if (!time) time = 0, rate = 1;
  }
  if (count < 2 && !without_times) return wrong_sample(table.first().line, std::string(two_numbers));
  if (!rate || (!time && !without_times) || rate == time)
    return wrong_sample(table.first().line, std::string(two_numbers) + "; with " + std::to_string(count) +
                                                " columns, a header must name them, such as 's' and 'Mbit/s'" +
                                                (table.header().empty() ? "" : ", not " + names_of(table)));
  columns.time = time;
  columns.rate = *rate;
  if (wishes.time_scale > 0) columns.of_time.scale = wishes.time_scale;
  if (wishes.rate_scale > 0) columns.of_rate.scale = wishes.rate_scale;
  constexpr std::size_t calendar_digits = 14;
  if (time && *time < first.size())
    columns.calendar = parse_calendar_time(first[*time]).has_value() &&
                       (first[*time].size() == calendar_digits || !NumberReader().read(first[*time]));
  return columns;
}

// What programs write where they have measured nothing.
bool is_missing(const std::string& cell) {
  constexpr std::array<std::string_view, 7> words{"", "-", "na", "n/a", "nan", "null", "none"};
  return std::ranges::any_of(words, [&](std::string_view word) { return same_word(word, cell); });
}

// Times of a calendar count from the first: of seconds, milliseconds, microseconds or nanoseconds since 1970.
double scale_of_epoch(double first) { return first < 1e11 ? 1 : first < 1e14 ? 1e-3 : first < 1e17 ? 1e-6 : 1e-9; }

std::string unit_of(double scale, bool of_time) {
  struct Unit {
    double scale;
    const char* name;
  };
  constexpr std::array<Unit, 5> times{{{1, "seconds"}, {1e-3, "ms"}, {1e-6, "us"}, {1e-9, "ns"}, {60, "minutes"}}};
  constexpr std::array<Unit, 8> rates{{{1, "bit/s"},
                                       {1e3, "kbit/s"},
                                       {1e6, "Mbit/s"},
                                       {1e9, "Gbit/s"},
                                       {8, "B/s"},
                                       {8e3, "kB/s"},
                                       {8e6, "MB/s"},
                                       {8e9, "GB/s"}}};
  const auto find = [&](const auto& units) -> std::string {
    const auto unit = std::ranges::find(units, scale, &Unit::scale);
    return unit != units.end() ? unit->name : figure(scale) + (of_time ? " s" : " bit/s");
  };
  return of_time ? find(times) : find(rates);
}

// One row after the other, as the columns say.
class RowReader {
 public:
  RowReader(const Columns& columns, const TraceWishes& wishes, bool has_header)
      : columns_(columns), every_(wishes.every), has_header_(has_header), samples_(wishes) {}

  Result<void> add(const NumberTable::Row& row) {
    const auto cell = [&](std::size_t at) { return at < row.cells.size() ? row.cells[at] : std::string(); };
    const bool left_out =
        has_header_ && (is_missing(cell(columns_.rate)) || (columns_.time && is_missing(cell(*columns_.time))));
    const std::size_t index = rows_++;
    if (left_out && left_out_++ == 0) first_left_out_ = row.line;
    if (left_out) return {};
    double seconds = to_seconds(every_) * static_cast<double>(index);
    if (columns_.time) {
      const auto time = time_of(cell(*columns_.time));
      if (!time) return wrong_sample(row.line, time.error().detail);
      seconds = *time;
    }
    const auto rate = number_of(cell(columns_.rate));
    if (!rate) return wrong_sample(row.line, rate.error().detail);
    const double bits = columns_.of_rate.scale > 0 ? columns_.of_rate.scale : default_rate_scale;
    return samples_.add(row.line, seconds, bits == default_rate_scale ? *rate : *rate * bits / default_rate_scale);
  }

  Result<RateTrace> finish(const NumberTable& table) {
    if (const std::string doubtful = numbers_.doubtful(); !doubtful.empty())
      return wrong_sample(
          table.first().line,
          "ambiguous number: '" + doubtful +
              "' may have a decimal comma or a thousands separator; use a decimal point or no separator");
    RateTrace trace{samples_.take(), !columns_.time || columns_.calendar || since_epoch_ || columns_.of_time.scale > 0,
                    columns_.of_rate.scale > 0};
    if (trace.samples.empty()) return Failure(Errc::bad_value, "there is no sample");
    trace.taken = described(table.header());
    trace.left_out = left_out_;
    trace.first_left_out = first_left_out_;
    return trace;
  }

 private:
  Result<double> number_of(const std::string& cell) {
    const auto value = numbers_.read(cell);
    if (!value) return Failure(Errc::bad_value, std::string(two_numbers) + "; '" + cell + "' is not a number");
    return *value;
  }

  Result<double> time_of(const std::string& cell) {
    if (columns_.calendar) {
      const auto time = calendar_.add(cell);
      if (!time) return time.error();
      if (!origin_) origin_ = *time;
      return *time - *origin_;
    }
    const auto value = number_of(cell);
    if (!value) return value.error();
    if (!origin_) {
      since_epoch_ = *value > since_start_max;
      origin_ = since_epoch_ ? *value : 0;
      const double said = columns_.of_time.scale;
      time_scale_ = said > 0 && *value < since_1970_min ? said : since_epoch_ ? scale_of_epoch(*value) : 1;
    }
    return (*value - *origin_) * time_scale_;
  }

  std::string described(const Cells& header) const {
    const auto column = [&](std::size_t at) { return at < header.size() ? "'" + header[at] + "' as " : ""; };
    const double bits = columns_.of_rate.scale > 0 ? columns_.of_rate.scale : default_rate_scale;
    std::string text = !columns_.time ? "one value every " + to_string(every_)
                                      : column(*columns_.time) + (columns_.calendar ? "date and time"
                                                                  : since_epoch_    ? "time since 1970"
                                                                                    : unit_of(time_scale_, true));
    text += " and " + column(columns_.rate) + unit_of(bits, false);
    return columns_.of_rate.scale > 0 ? text : text + " (assumed)";
  }

  Columns columns_;
  Duration every_;
  bool has_header_;
  TraceSamples samples_;
  NumberReader numbers_;
  CalendarTimes calendar_;
  std::optional<double> origin_;
  double time_scale_ = 1;
  bool since_epoch_ = false;
  std::size_t rows_ = 0, left_out_ = 0, first_left_out_ = 0;
};

}  // namespace

Result<RateTrace> read_trace_columns(std::string_view text, const TraceWishes& wishes) {
  auto table = NumberTable::of(text, two_numbers);
  if (!table) return table.error();
  if (table->first().line == 0) return Failure(Errc::bad_value, "there is no sample");
  const auto columns = columns_of(*table, wishes);
  if (!columns) return columns.error();
  RowReader reader(*columns, wishes, !table->header().empty());
  while (true) {
    const auto row = table->next();
    if (!row) return row.error();
    if (row->line == 0) return reader.finish(*table);
    if (auto added = reader.add(*row); !added) return added.error();
  }
}

}  // namespace dwcp::scenarios
