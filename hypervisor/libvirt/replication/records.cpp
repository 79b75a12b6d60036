#include "hypervisor/libvirt/replication/records.hpp"

#include <nlohmann/json.hpp>
#include <set>

#include "engine/base/checksum.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr int record_version = 1;
constexpr const char* record_mirror_suffix = ".mirror";

fs::path mirror_of(fs::path file) { return file += record_mirror_suffix; }

// Older agents neither write nor check it.
std::string record_checksum(nlohmann::json record) {
  record.erase("checksum");
  return std::to_string(hash64(as_bytes(record.dump())));
}

// Also those of which only the mirror is left.
std::set<fs::path> records_in(const fs::path& directory, const std::string& prefix) {
  std::set<fs::path> files;
  for (fs::path& file : files_with_prefix(directory, prefix)) {
    if (file.extension() == record_mirror_suffix) file.replace_extension();
    if (file.extension() == ".json") files.insert(file);
  }
  return files;
}

ImageRecord parse_record(const fs::path& file) {
  try {
    const auto stored = nlohmann::json::parse(read_file(file));
    if (stored.contains("checksum") && stored.at("checksum") != record_checksum(stored))
      throw Error(Errc::storage_failed, file.string() + " is damaged; restore or remove it");
    if (stored.at("format") != record_version)
      throw Error(Errc::storage_failed,
                  file.string() + " has format " + stored["format"].dump() + "; upgrade this agent");
    ImageRecord record{stored.at("vm"), stored.at("uuid"), {}, stored.at("renaming"), stored.at("time")};
    for (const nlohmann::json& image : stored.at("images")) {
      const Disk disk{.target = image.at("disk"),
                      .path = image.at("path"),
                      .format = image.at("format"),
                      .capacity = Bytes(image.at("size").get<std::uint64_t>()),
                      .encryption = {image.at("encryption"), image.at("secret_uuid"), image.at("secret_usage")}};
      record.images.push_back({disk, image.at("identity"), image.at("renamed")});
    }
    return record;
  } catch (const nlohmann::json::exception& error) {
    throw Error(Errc::storage_failed, file.string() + " is damaged; restore or remove it: " + error.what());
  }
}

}  // namespace

RecordedImage* find_image(ImageRecord& record, const std::string& target) {
  for (RecordedImage& image : record.images)
    if (image.disk.target == target) return &image;
  return nullptr;
}

ImageRecord load_record(const fs::path& file) {
  const fs::path mirror = mirror_of(file);
  try {
    if (is_occupied(file)) return parse_record(file);
  } catch (const Error&) {
    if (!is_occupied(mirror)) throw;
  }
  return is_occupied(mirror) ? parse_record(mirror) : ImageRecord{};
}

void store_record(const fs::path& file, const ImageRecord& record) {
  nlohmann::json images = nlohmann::json::array();
  for (const auto& [disk, identity, renamed] : record.images)
    images.push_back({{"disk", disk.target},
                      {"path", disk.path},
                      {"format", disk.format},
                      {"size", disk.capacity.value},
                      {"encryption", disk.encryption.format},
                      {"secret_uuid", disk.encryption.secret_uuid},
                      {"secret_usage", disk.encryption.secret_usage},
                      {"identity", identity},
                      {"renamed", renamed}});
  nlohmann::json stored{{"format", record_version},    {"vm", record.vm},     {"uuid", record.uuid},
                        {"renaming", record.renaming}, {"time", record.time}, {"images", images}};
  stored["checksum"] = record_checksum(stored);
  const std::string text = stored.dump(1);
  make_directory(file.parent_path(), 0700);
  for (const fs::path& copy : {mirror_of(file), file})
    if (!is_occupied(copy) || read_file(copy) != text) replace_file(copy, text);
}

void erase_record(const fs::path& file) {
  for (const fs::path& copy : {mirror_of(file), file})
    if (fs::remove(copy)) sync_path(file.parent_path());
}

fs::path replica_record(const Context& context, const std::string& uuid) {
  if (!is_uuid(uuid)) throw Error(Errc::bad_value, "'" + uuid + "' is not a UUID");
  return context.config.state / "replicas" / (uuid + ".json");
}

fs::path copy_record(const Context& context, const std::string& uuid) {
  return replica_record(context, uuid).replace_extension(".copy.json");
}

fs::path preserved_record(const Context& context, const ImageRecord& record) {
  return context.config.state / "preserved" / (record.uuid + "-" + std::to_string(record.time) + ".json");
}

std::vector<std::string> replica_uuids(const Context& context) {
  std::vector<std::string> uuids;
  for (const fs::path& file : records_in(context.config.state / "replicas", ""))
    if (is_uuid(file.stem())) uuids.push_back(file.stem());
  return uuids;
}

std::vector<ImageRecord> preserved_records(const Context& context, const std::string& uuid) {
  std::vector<ImageRecord> records;
  for (const fs::path& file : records_in(context.config.state / "preserved", uuid))
    records.push_back(load_record(file));
  return records;
}

}  // namespace dwcp::libvirt::replicas
