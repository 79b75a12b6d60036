#include "hypervisor/libvirt/disks/disk_records.hpp"

#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;

constexpr int record_format = 1;

}  // namespace

std::string to_text(const DiskRecord& record) {
  Json files = Json::array();
  for (const RecordedFile& file : record.files)
    files.push_back({{"path", file.path},
                     {"made", file.made},
                     {"inode", file.stamp.inode},
                     {"size", file.stamp.size.value},
                     {"modified_ns", file.stamp.modified_ns}});
  return Json{{"format", record_format},  {"vm", record.vm},
              {"uuid", record.uuid},      {"step", static_cast<unsigned>(record.step)},
              {"boot", record.boot},      {"files", files},
              {"ejected", record.ejected}}
      .dump(1);
}

Result<DiskRecord> parse_disk_record(const std::string& text) {
  try {
    const Json json = Json::parse(text);
    const unsigned step = json.at("step").get<unsigned>();
    DiskRecord record{.vm = json.at("vm").get<std::string>(),
                      .uuid = json.at("uuid").get<std::string>(),
                      .step = static_cast<DiskStep>(step),
                      .boot = json.at("boot").get<std::string>(),
                      .files = {},
                      .ejected = json.at("ejected").get<std::vector<std::string>>()};
    if (json.at("format") != record_format || step < 1 || step > 3 || !is_uuid(record.uuid))
      return Failure(Errc::storage_failed, "a disk record has an invalid format, step or guest");
    for (const Json& file : json.at("files"))
      record.files.push_back({.path = file.at("path").get<std::string>(),
                              .made = file.at("made").get<bool>(),
                              .stamp = {.inode = file.at("inode").get<std::uint64_t>(),
                                        .size = Bytes(file.at("size").get<std::uint64_t>()),
                                        .modified_ns = file.at("modified_ns").get<std::int64_t>()}});
    return record;
  } catch (const Json::exception& error) {
    return Failure(Errc::storage_failed, std::string("a disk record cannot be read: ") + error.what());
  }
}

DiskRecords::DiskRecords(fs::path folder) : folder_(std::move(folder)) {
  std::error_code failed;
  fs::create_directories(folder_, failed);
  if (failed) throw Error(Errc::storage_failed, "creating directory " + folder_.string() + ": " + failed.message());
}

fs::path DiskRecords::file_of(const std::string& uuid) const { return folder_ / (uuid + ".json"); }

void DiskRecords::write(const DiskRecord& record) { replace_file(file_of(record.uuid), to_text(record)); }

void DiskRecords::erase(const std::string& uuid) { remove_file(file_of(uuid)); }

std::optional<DiskRecord> DiskRecords::find(const std::string& uuid) const {
  std::ifstream file(file_of(uuid));
  if (!file) return std::nullopt;
  std::ostringstream text;
  text << file.rdbuf();
  const auto record = parse_disk_record(text.str());
  if (!record || record->uuid != uuid) return std::nullopt;
  return *record;
}

std::vector<DiskRecord> DiskRecords::all() const {
  std::vector<DiskRecord> records;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder_, ignored)) {
    if (entry.path().extension() != ".json") continue;
    if (auto record = find(entry.path().stem().string())) records.push_back(std::move(*record));
  }
  return records;
}

}  // namespace dwcp::libvirt
