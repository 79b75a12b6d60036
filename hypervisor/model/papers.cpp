#include "hypervisor/model/papers.hpp"

#include <algorithm>
#include <array>
#include <sstream>

namespace dwcp::model {

namespace {

constexpr std::array<std::string_view, 4> place_words{"local", "shared", "copy", "keep"};
constexpr std::string_view agreement_head = "disks:";

std::size_t disk_named(const std::string& name, const std::vector<DiskConfig>& disks) {
  const auto found = std::ranges::find(disks, name, &DiskConfig::name);
  if (found != disks.end()) return static_cast<std::size_t>(found - disks.begin());
  std::string names;
  for (const DiskConfig& disk : disks) names += (names.empty() ? "" : ", ") + disk.name;
  throw Error(Errc::hypervisor_failed,
              "the guest has no disk '" + name + "'; it has: " + (names.empty() ? "none" : names));
}

}  // namespace

std::string to_text(const Papers& papers, const std::vector<DiskConfig>& disks) {
  std::string text = papers.uuid;
  for (std::size_t i = 0; i < disks.size(); ++i)
    text += " " + disks[i].name + "=" + std::string(place_words[static_cast<std::size_t>(papers.disks[i])]);
  return text;
}

std::string uuid_of_papers(const std::string& text) { return text.substr(0, text.find(' ')); }

Papers parse_papers(const std::string& text, const std::vector<DiskConfig>& disks) {
  std::istringstream words(text);
  Papers papers;
  words >> papers.uuid;
  papers.disks.assign(disks.size(), DiskPlace::local);
  for (std::string word; words >> word;) {
    const std::size_t equals = std::min(word.find('='), word.size() - 1);
    const auto place = std::ranges::find(place_words, std::string_view(word).substr(equals + 1));
    if (place == place_words.end())
      throw Error(Errc::hypervisor_failed, "'" + word + "' is not a valid description of a modelled disk");
    papers.disks[disk_named(word.substr(0, equals), disks)] = static_cast<DiskPlace>(place - place_words.begin());
  }
  return papers;
}

void apply(const migration::DiskChoice& choice, const std::vector<DiskConfig>& disks, Papers& papers) {
  for (const std::string& name : choice.copy) papers.disks[disk_named(name, disks)] = DiskPlace::copy;
  for (const std::string& name : choice.keep) papers.disks[disk_named(name, disks)] = DiskPlace::keep;
}

std::string agreement(const std::set<std::size_t>& travelling, const std::vector<DiskConfig>& disks) {
  std::string text(agreement_head);
  for (const std::size_t disk : travelling) text += " " + disks[disk].name;
  return text;
}

std::set<std::size_t> parse_agreement(const std::string& text, const std::vector<DiskConfig>& disks) {
  std::istringstream words(text);
  std::string word;
  words >> word;
  if (word != agreement_head)
    throw Error(Errc::hypervisor_failed, "'" + text + "' is not a valid disk agreement between modelled hosts");
  std::set<std::size_t> travelling;
  while (words >> word && word != replica_word && word != cache_word && word != index_word)
    travelling.insert(disk_named(word, disks));
  return travelling;
}

}  // namespace dwcp::model
