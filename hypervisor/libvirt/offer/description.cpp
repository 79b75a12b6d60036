#include "hypervisor/libvirt/offer/description.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "engine/migration/name_map.hpp"
#include "hypervisor/libvirt/host/shared_marks.hpp"

namespace dwcp::libvirt {
namespace {

using Json = nlohmann::json;

constexpr int description_format = 1;
constexpr std::size_t token_size = 16;
constexpr std::size_t disks_max = 256, checkpoints_max = 1024;

bool is_token(const std::string& text) {
  return text.size() == token_size &&
         std::all_of(text.begin(), text.end(), [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); });
}

// What is no unsigned integer is refused, not converted: a fraction beyond the range has no defined value.
std::uint64_t whole_number(const Json& value) { return value.get_ref<const Json::number_unsigned_t&>(); }

constexpr std::size_t names_max = 16;    // of one device
constexpr std::size_t backing_max = 64;  // files beneath one disk

// Of formats that only sources which let the destination decide have: what is left out says nothing.
Json particulars(const Disk& disk) {
  Json json{{"use", static_cast<unsigned>(disk.use)}, {"wish", static_cast<unsigned>(disk.wish)}};
  const auto put = [&](const char* key, const auto& value) {
    if (!value.empty()) json[key] = value;
  };
  if (disk.removable) json["removable"] = true;
  if (disk.snapshots > 0) json["snapshots"] = disk.snapshots;
  put("network", disk.network);
  put("mark", disk.mark);
  put("names", disk.names);
  put("beneath", disk.beneath);
  put("pool", disk.pool);
  put("volume", disk.volume);
  if (disk.stamp != FileStamp{})
    json["stamp"] = {{"inode", disk.stamp.inode},
                     {"size", disk.stamp.size.value},
                     {"modified_ns", static_cast<std::uint64_t>(disk.stamp.modified_ns)}};
  return json;
}

template <class Enumeration>
Enumeration one_of(const Json& value, Enumeration last) {
  const std::uint64_t number = whole_number(value);
  if (number > static_cast<std::uint64_t>(last))
    throw Error(Errc::protocol_error, "unknown enumeration value " + std::to_string(number));
  return static_cast<Enumeration>(number);
}

std::vector<std::string> texts(const Json& json, const char* key, std::size_t most) {
  auto all = json.value(key, std::vector<std::string>{});
  if (all.size() > most)
    throw Json::other_error::create(
        501, "'" + std::string(key) + "' has more than " + std::to_string(most) + " entries", nullptr);
  return all;
}

void read_particulars(const Json& json, Disk& disk) {
  disk.use = one_of(json.at("use"), DiskUse::read_only);
  disk.wish = one_of(json.at("wish"), DiskWish::keep);
  disk.removable = json.value("removable", false);
  disk.network = json.value("network", "");
  disk.mark = json.value("mark", "");
  disk.names = texts(json, "names", names_max);
  disk.beneath = texts(json, "beneath", backing_max);
  disk.pool = json.value("pool", "");
  disk.volume = json.value("volume", "");
  if (const auto it = json.find("snapshots"); it != json.end())
    disk.snapshots = static_cast<unsigned>(std::min<std::uint64_t>(whole_number(*it), ~0u));
  if (const auto it = json.find("stamp"); it != json.end())
    disk.stamp = {.inode = whole_number(it->at("inode")),
                  .size = Bytes(whole_number(it->at("size"))),
                  .modified_ns = static_cast<std::int64_t>(whole_number(it->at("modified_ns")))};
}

// The name goes into a path of this host.
bool is_mark(const std::string& name) {
  return name.empty() || (name.starts_with(mark_prefix) && is_token(name.substr(mark_prefix.size())));
}

// Older destinations ignore <encryption>, and would create a plain image. They refuse a format that they do not know.
constexpr std::string_view encrypted_suffix = "+encrypted";

Json disk_to_json(const Disk& disk, bool with_particulars) {
  Json json{{"target", disk.target},
            {"path", disk.path},
            {"format", disk.format + std::string(is_encrypted(disk) ? encrypted_suffix : "")},
            {"file", disk.file},
            {"travels", disk.travels},
            {"capacity_bytes", disk.capacity.value},
            {"allocation_bytes", disk.allocation.value}};
  if (with_particulars) json.update(particulars(disk));
  return json;
}

Disk disk_from_json(const Json& json) {
  Disk disk{.target = json.at("target").get<std::string>(),
            .path = json.at("path").get<std::string>(),
            .format = json.at("format").get<std::string>(),
            .file = json.at("file").get<bool>(),
            .travels = json.at("travels").get<bool>(),
            .capacity = Bytes(whole_number(json.at("capacity_bytes"))),
            .allocation = Bytes(whole_number(json.at("allocation_bytes")))};
  if (disk.format.ends_with(encrypted_suffix)) disk.format.resize(disk.format.size() - encrypted_suffix.size());
  return disk;
}

// From the XML, which sources of every version send. check_landing() reports XML that cannot be read.
void add_encryption(Description& description) {
  const auto facts = read_domain(description.xml);
  if (!facts) return;
  for (Disk& disk : description.disks)
    for (const auto* defined : {&facts->disks, &facts->volumes})
      if (const auto same = std::ranges::find(*defined, disk.target, &Disk::target); same != defined->end())
        disk.encryption = same->encryption;
}

void read_pending(const Json& json, Description& description) {
  description.pending_xml = json.at("xml").get<std::string>();
  if (json.at("disks").size() > disks_max)
    throw Error(Errc::protocol_error, "more than " + std::to_string(disks_max) + " disks are pending");
  for (const Json& one : json.at("disks")) {
    Disk& disk = description.pending_disks.emplace_back(disk_from_json(one));
    read_particulars(one, disk);
    if (!is_mark(disk.mark)) throw Error(Errc::protocol_error, "'" + disk.mark + "' is not a valid mark");
  }
}

}  // namespace

std::string to_text(const Description& d) {
  Json disks = Json::array();
  for (const Disk& disk : d.disks) disks.push_back(disk_to_json(disk, d.destination_decides));
  Json json{{"format", description_format},
            {"token", d.token},
            {"qemu_version", d.qemu_version},
            {"xml", d.xml},
            {"disks", disks},
            {"autostart", d.autostart}};
  if (d.destination_decides)
    json["destination_decides"] = {
        {"copy_storage", d.copy_storage}, {"overwrite", d.overwrite}, {"eject", d.eject}, {"host_uuid", d.host_uuid}};
  if (!d.pending_xml.empty()) {
    json["pending"] = {{"xml", d.pending_xml}, {"disks", Json::array()}};
    for (const Disk& disk : d.pending_disks) json["pending"]["disks"].push_back(disk_to_json(disk, true));
  }
  if (d.can_map) json["map"] = d.map;
  if (!d.checkpoints.empty()) json["checkpoints"] = d.checkpoints;
  if (d.direct) json["direct"] = true;
  if (d.was_off) json["was_off"] = true;
  if (d.balloon_size > Bytes(0)) json["balloon_size"] = d.balloon_size.value;
  if (!d.host_cpu.names.empty()) json["host_cpu"] = {{"vendor", d.host_cpu.vendor}, {"features", d.host_cpu.names}};
  return json.dump();
}

Result<Description> parse_description(const std::string& text) {
  const auto bad = [](const std::string& what) {
    return Failure(Errc::protocol_error, "the source's description of its guest " + what);
  };
  try {
    const Json json = Json::parse(text);
    if (json.at("format") != description_format)
      return Failure(Errc::version_mismatch, "the source describes guests in format " + json.at("format").dump() +
                                                 "; this agent reads format " + std::to_string(description_format));
    Description d;
    d.token = json.at("token").get<std::string>();
    d.qemu_version = whole_number(json.at("qemu_version"));
    d.xml = json.at("xml").get<std::string>();
    d.autostart = json.value("autostart", false);  // older agents do not say it
    if (!is_token(d.token)) return bad("has the token '" + d.token + "'; expected 16 hexadecimal digits");
    if (json.at("disks").size() > disks_max) return bad("names more than " + std::to_string(disks_max) + " disks");
    for (const Json& one : json.at("disks")) d.disks.push_back(disk_from_json(one));
    add_encryption(d);
    d.can_map = json.contains("map");
    d.map = texts(json, "map", migration::NameMap::rules_max);
    d.checkpoints = texts(json, "checkpoints", checkpoints_max);
    d.direct = json.value("direct", false);
    d.was_off = json.value("was_off", false);
    if (json.contains("balloon_size")) d.balloon_size = Bytes(whole_number(json.at("balloon_size")));
    if (const auto cpu = json.find("host_cpu"); cpu != json.end()) {
      d.host_cpu.vendor = cpu->value("vendor", "");
      d.host_cpu.names = texts(*cpu, "features", CpuFeatures::names_max);
    }
    if (json.contains("pending")) read_pending(json.at("pending"), d);
    const auto decides = json.find("destination_decides");
    if (decides == json.end()) return d;
    d.destination_decides = true;
    d.copy_storage = decides->at("copy_storage").get<bool>();
    d.overwrite = decides->at("overwrite").get<bool>();
    d.eject = decides->at("eject").get<bool>();
    d.host_uuid = decides->at("host_uuid").get<std::string>();
    for (std::size_t i = 0; i < d.disks.size(); ++i) {
      read_particulars(json.at("disks")[i], d.disks[i]);
      if (!is_mark(d.disks[i].mark)) return bad("has the invalid mark '" + d.disks[i].mark + "'");
    }
    return d;
  } catch (const Json::exception& error) {
    return bad(std::string("cannot be read: ") + error.what());
  } catch (const Error& error) {
    return bad("cannot be read: " + error.detail());
  }
}

std::string version_text(unsigned long version) {
  return std::to_string(version / 1'000'000) + '.' + std::to_string(version / 1'000 % 1'000) + '.' +
         std::to_string(version % 1'000);
}

bool may_lie_at(const std::filesystem::path& path, const std::vector<std::filesystem::path>& folders) {
  if (!path.is_absolute()) return false;
  std::error_code failed;
  const auto really = std::filesystem::weakly_canonical(path, failed);
  if (failed) return false;
  return std::any_of(folders.begin(), folders.end(), [&](const std::filesystem::path& folder) {
    const auto inside = really.lexically_relative(std::filesystem::weakly_canonical(folder, failed));
    return !failed && !inside.empty() && inside != "." && *inside.begin() != "..";
  });
}

}  // namespace dwcp::libvirt
