// Latencies between sites, racks or hosts: a matrix, or a list of pairs.
#include "scenarios/import/cells.hpp"
#include "scenarios/import/readers.hpp"

namespace dwcp::importer {
namespace {

struct Measurement {
  std::string where, from, to, time, rate;  // `where` is also its entry in the ledger
};

struct PairColumns {
  std::optional<std::size_t> from, to, time, rate;

  explicit PairColumns(const SheetRow& header) {
    for (std::size_t i = 0; i < header.cells.size(); ++i) {
      const std::string name = parse_heading(header[i]).name;
      if (is_one_of(name, {"from", "source", "src"})) from = i;
      if (is_one_of(name, {"to", "destination", "target", "dst"})) to = i;
      if (is_one_of(name, {"rtt", "latency", "ping", "delay"})) time = i;
      if (is_one_of(name, {"rate", "bandwidth"})) rate = i;
    }
  }
  bool complete() const { return from && to && time; }
};

std::size_t label_column(const SheetRow& row) {
  std::size_t column = 0;
  while (row[column].empty()) ++column;
  return column;
}

// Rows and columns that people add around a matrix.
bool is_margin(const std::string& label) {
  return is_one_of(key_of(label), {"total", "sum", "average", "avg", "mean", "median", "min", "max", "remarks", "notes",
                                   "comment", "comments"});
}

std::vector<Measurement> matrix_cells(const Sheet& sheet, std::size_t header, std::set<std::string>& nodes,
                                      Fleet& fleet) {
  constexpr std::size_t nodes_max = 200;  // their mesh has 19,900 links
  const SheetRow& first = sheet.rows[header + 1];
  const std::size_t labels = label_column(first);
  for (std::size_t r = header + 1; r < sheet.rows.size(); ++r)
    if (const SheetRow& row = sheet.rows[r];
        row.filled() > 1 && row.cells != sheet.rows[header].cells && label_column(row) != labels)
      reject(sheet.where(label_column(row) > labels ? row : first),
             "the row has no name; add one, or remove the row (--latency-unit sets the unit)");
  SheetRow names = sheet.rows[header];
  if (key_of(names[labels]) == key_of(first[labels])) names.cells.insert(names.cells.begin(), "");  // no corner cell
  if (names.width() > labels + 1 + nodes_max)
    reject(sheet.file, "a matrix has at most " + std::to_string(nodes_max) + " columns; remove some");
  std::set<std::string> columns, rows;
  for (std::size_t i = labels + 1; i < names.width(); ++i)
    if (!names[i].empty() && !columns.insert(key_of(names[i])).second)
      reject(sheet.where(names), "two columns are named '" + names[i] + "'; rename one");
  for (std::size_t i = labels + 1; i < names.width(); ++i)
    if (!is_margin(names[i])) nodes.insert(names[i]);
  std::vector<Measurement> all;
  for (std::size_t r = header + 1; r < sheet.rows.size(); ++r) {
    const SheetRow& row = sheet.rows[r];
    const std::string& from = row[labels];
    if (row.cells == names.cells || row.cells == sheet.rows[header].cells) {
      fleet.ledger.skip(sheet.where(row), "it repeats the header");
      continue;
    }
    if (row.filled() == 1) {
      fleet.ledger.skip(sheet.where(row), "it has no latency");
      continue;
    }
    if (is_margin(from)) {
      fleet.skip(sheet.where(row), "skipped rows and columns of " + sheet.file, from);
      continue;
    }
    fleet.ledger.use(sheet.where(row));
    nodes.insert(from);
    if (!columns.contains(key_of(from)))
      fleet.note("rows of " + sheet.file + " without a column became nodes too; check their spelling", from);
    if (!rows.insert(key_of(from)).second) reject(sheet.where(row), "two rows are named '" + from + "'; rename one");
    if (rows.size() > nodes_max)
      reject(sheet.file, "a matrix has at most " + std::to_string(nodes_max) + " rows; remove some");
    for (std::size_t i = labels + 1; i < row.width(); ++i) {
      if (is_margin(names[i])) fleet.note("skipped rows and columns of " + sheet.file, names[i]);
      if (is_blank(row[i]) || is_margin(names[i])) continue;
      if (names[i].empty())
        reject(sheet.where(row),
               "'" + row[i] + "' is in a column without a name; name the column, or quote decimal commas");
      all.push_back({sheet.where(row) + ", column '" + names[i] + "'", from, names[i], row[i], ""});
    }
  }
  return all;
}

// Averages the directions of each pair.
void add_pairs(const std::vector<FleetLink>& measured, Fleet& fleet) {
  std::map<std::pair<std::string, std::string>, std::vector<FleetLink>> pairs;
  for (const FleetLink& link : measured) pairs[std::minmax(key_of(link.from), key_of(link.to))].push_back(link);
  std::set<std::string> nodes;
  for (const auto& [ends, links] : pairs) {
    nodes.insert({ends.first, ends.second});
    FleetLink mean = links.front();
    double seconds = 0;
    for (const FleetLink& link : links) {
      seconds += to_seconds(*link.delay);
      if (link.rate) mean.rate = std::min(*link.rate, mean.rate.value_or(*link.rate));
      if (*link.delay > *mean.delay * 1.1 || *mean.delay > *link.delay * 1.1)
        fleet.note("averaged latencies that differ by more than 10%", mean.from + " to " + mean.to);
    }
    mean.delay = from_seconds(seconds / static_cast<double>(links.size()));
    fleet.add(std::move(mean));
  }
  if (const std::size_t missing = nodes.size() * (nodes.size() - 1) / 2 - pairs.size())
    fleet.note("pairs without a latency have no direct link: " + std::to_string(missing));
}

}  // namespace

bool is_latency_header(const Sheet& sheet, std::size_t header) {
  const SheetRow& names = sheet.rows[header];
  if (PairColumns(names).complete()) return true;
  // In a symmetric matrix without names, the first row of values also equals the first column.
  const auto is_value = [](const std::string& cell) {
    return is_blank(cell) || cell.find_first_not_of("0123456789.,") == std::string::npos;
  };
  if ((header > 0 || !names[0].empty()) && std::ranges::all_of(names.cells, is_value)) return false;
  std::set<std::string> columns;
  for (const std::string& name : names.cells) columns.insert(key_of(name));
  columns.erase("");
  // Other tables also repeat their names, as in a list of flows between servers.
  std::size_t matches = 0, numbers = 0, words = 0;
  const std::set<std::string> all_names = columns;
  for (std::size_t r = header + 1; r < sheet.rows.size(); ++r) {
    const SheetRow& row = sheet.rows[r];
    if (columns.erase(key_of(row[label_column(row)])) == 0) continue;
    ++matches;
    for (std::size_t i = label_column(row) + 1; i < row.width(); ++i) {
      if (is_blank(row[i])) continue;
      if (row[i].find_first_of("0123456789") <= 1)
        ++numbers;
      else if (all_names.contains(key_of(row[i])))
        return false;
      else if (!is_margin(names[i]))
        ++words;
    }
  }
  return matches >= 2 && (numbers > 0 || words == 0);
}

void read_latencies(const Sheet& sheet, std::size_t header, const Options& options, Fleet& fleet) {
  const SheetRow& names = sheet.rows[header];
  const PairColumns list(names);
  std::vector<Measurement> all;
  std::set<std::string> nodes;
  if (!list.complete()) all = matrix_cells(sheet, header, nodes, fleet);
  for (std::size_t r = header + 1; list.complete() && r < sheet.rows.size(); ++r) {
    const SheetRow& row = sheet.rows[r];
    if (row.width() > names.cells.size())
      reject(sheet.where(row), "more cells than the header has; quote decimal commas");
    if (row.filled() == 1 || row.cells == names.cells) {
      fleet.ledger.skip(sheet.where(row), "it has no latency");
      continue;
    }
    nodes.insert({row[*list.from], row[*list.to]});
    all.push_back(
        {sheet.where(row), row[*list.from], row[*list.to], row[*list.time], list.rate ? row[*list.rate] : ""});
  }

  const Heading heading = parse_heading(names[list.complete() ? *list.time : label_column(sheet.rows[header + 1])]);
  std::string unit = options.latency_unit;
  // A header without a corner cell begins with a site, which may be called "US".
  const bool is_site = !all.empty() && key_of(all.front().from) == key_of(names[0]);
  if (unit.empty()) unit = !is_site && unit_factor(Dimension::time, heading.unit) ? heading.unit : "ms";
  const bool one_way = options.one_way || heading.name.starts_with("oneway");
  fleet.note(std::string("latencies are read as ") + (one_way ? "one-way delays" : "round-trip times (--one-way)") +
             ", bare numbers as " + unit + " (--latency-unit)");
  const std::string rate_unit =
      list.rate && options.rate_unit.empty() ? parse_heading(names[*list.rate]).unit : options.rate_unit;

  CellReader numbers(options.decimal, sheet.separator);
  for (const Measurement& one : all) numbers.observe(one.time);
  std::vector<FleetLink> measured;
  const auto read = [&](const Measurement& one) {
    if (key_of(one.from).empty() || key_of(one.to).empty()) throw BadRow(one.where, "an endpoint has no name; add one");
    FleetLink link{.from = one.from, .to = one.to, .end_to_end = true};
    link.delay = Duration(numbers.read(one.where, one.time, Dimension::time, unit)) / (one_way ? 1 : 2);
    if (!is_blank(one.rate))
      link.rate =
          BitRate(numbers.read(one.where, one.rate, Dimension::rate, rate_unit, "pass one, as in --rate-unit Mbit/s"));
    if (*link.delay == Duration(0))
      fleet.skip(one.where, "a latency of 0 counts as not measured", one.from + " to " + one.to);
    else
      measured.push_back(std::move(link));
  };
  RowErrors errors(options, fleet);
  for (const Measurement& one : all)
    if (key_of(one.from) != key_of(one.to))
      errors.attempt(one.where, [&] { read(one); });
    else if (list.complete())
      fleet.ledger.skip(one.where, "it leads from a node to itself");
  errors.finish(sheet.file);
  if (measured.empty()) reject(sheet.file, "there is no latency between two different nodes");
  add_pairs(measured, fleet);
  for (const std::string& node : nodes) {
    const std::string item = sheet.file + ", node '" + node + "'";
    if (fleet.nodes.contains(key_of(node)))
      fleet.ledger.use(item);
    else if (!key_of(node).empty())
      fleet.skip(item, "skipped nodes without a latency to another node", node);
  }
}

}  // namespace dwcp::importer
