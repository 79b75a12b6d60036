#include "hypervisor/libvirt/replication/records.hpp"

#include <nlohmann/json.hpp>

#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr int record_version = 1;

}  // namespace

RecordedImage* find_image(ImageRecord& record, const std::string& target) {
  for (RecordedImage& image : record.images)
    if (image.disk.target == target) return &image;
  return nullptr;
}

ImageRecord load_record(const fs::path& file) {
  if (!is_occupied(file)) return {};
  try {
    const auto stored = nlohmann::json::parse(read_file(file));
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
  const std::string text = nlohmann::json{{"format", record_version},    {"vm", record.vm},     {"uuid", record.uuid},
                                          {"renaming", record.renaming}, {"time", record.time}, {"images", images}}
                               .dump(1);
  make_directory(file.parent_path(), 0700);
  if (!is_occupied(file) || read_file(file) != text) replace_file(file, text);
}

void erase_record(const fs::path& file) {
  if (fs::remove(file)) sync_path(file.parent_path());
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
  for (const fs::path& file : files_with_prefix(context.config.state / "replicas", ""))
    if (is_uuid(file.stem())) uuids.push_back(file.stem());
  return uuids;
}

std::vector<ImageRecord> preserved_records(const Context& context, const std::string& uuid) {
  std::vector<ImageRecord> records;
  for (const fs::path& file : files_with_prefix(context.config.state / "preserved", uuid))
    if (file.extension() == ".json") records.push_back(load_record(file));
  return records;
}

}  // namespace dwcp::libvirt::replicas
