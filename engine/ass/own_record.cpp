#include "engine/ass/own_record.hpp"

#include <algorithm>

namespace dwcp::ass {
namespace {

Error beyond(const std::string& what, std::size_t is, std::size_t most) {
  return {Errc::out_of_budget,
          what + " is " + std::to_string(is) + "; at most " + std::to_string(most) + " is allowed"};
}

}  // namespace

OwnRecord::OwnRecord(Directory& hosts, Guard& guard, std::vector<platform::Endpoint> endpoints)
    : hosts_(hosts), guard_(guard), learns_endpoints_(endpoints.empty()), endpoints_(std::move(endpoints)) {}

void OwnRecord::publish(std::string_view section, ByteVector bytes) {
  const std::string what = "section '" + std::string(section) + "' of this host: ";
  if (section.empty() || section.size() > section_name_max)
    throw beyond(what + "its name's length", section.size(), section_name_max);
  if (bytes.size() > section_size_max) throw beyond(what + "its size", bytes.size(), section_size_max);
  const auto known = sections_.find(section);
  if (known == sections_.end() && sections_.size() >= sections_max)
    throw beyond(what + "the number of sections", sections_.size() + 1, sections_max);
  if (known != sections_.end() && std::ranges::equal(known->second.bytes(), bytes)) return;
  sections_.insert_or_assign(std::string(section), Slice::adopt(std::move(bytes)));
  is_due_ = true;
}

void OwnRecord::seen_at(const platform::Endpoint& endpoint) {
  if (!learns_endpoints_ || std::ranges::find(endpoints_, endpoint) != endpoints_.end()) return;
  if (endpoints_.size() == Record::endpoints_max) endpoints_.erase(endpoints_.begin());
  endpoints_.push_back(endpoint);
  is_due_ = true;
}

void OwnRecord::begin(std::uint32_t life, TimePoint now) {
  guard_.begin(life);
  Host* self = hosts_.self();
  if (!self) {
    self = hosts_.add(guard_.self());
    self->since = now;
  }
  self->record.stamp = {life, 0};
  for (SectionTitle& title : self->record.sections) title.changed = 0;
  is_due_ = true;
  renew(now);
}

void OwnRecord::renew(TimePoint now) {
  Host& self = *hosts_.self();
  self.known = now;
  if (!std::exchange(is_due_, false)) return;
  Record& record = self.record;
  record.host = guard_.name();
  ++record.stamp.count;
  record.left = left_;
  record.endpoints = endpoints_;
  std::vector<SectionTitle> titles;
  self.sections.clear();
  for (const auto& [name, bytes] : sections_) {
    SectionTitle title{name, record.stamp.count, static_cast<std::uint32_t>(bytes.size()),
                       guard_.fingerprint(bytes.bytes())};
    const auto old = std::ranges::find(record.sections, name, &SectionTitle::name);
    const bool is_same = old != record.sections.end() && old->size == title.size && old->content == title.content;
    if (is_same) title.changed = old->changed;
    if (!is_same) hosts_.note({record.host, name});
    titles.push_back(std::move(title));
    self.sections.push_back(bytes);
  }
  record.sections = std::move(titles);
  self.signed_record = guard_.sign(record);
  hosts_.tell(self);
}

}  // namespace dwcp::ass
