#include "hypervisor/libvirt/disks/disk_choice.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace dwcp::libvirt {
namespace {

using Json = nlohmann::json;

constexpr int answer_format = 1, difference_format = 2, marks_format = 1;
constexpr std::size_t answer_disks_max = 256;

bool contains(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// Why a disk can never be copied; empty: it can.
std::string never_copied(const Disk& disk) {
  if (disk.use == DiskUse::read_only)
    return name_of(disk) + " is read-only and is never copied; put the same file on the destination";
  if (disk.use == DiskUse::shareable)
    return name_of(disk) + " is writable by several guests and is never copied, because the copies would diverge";
  return {};
}

void check_named(const std::string& target, const DomainFacts& facts, bool copied) {
  const auto is_it = [&](const auto& disk) { return disk.target == target; };
  if (const auto disk = std::find_if(facts.disks.begin(), facts.disks.end(), is_it); disk != facts.disks.end()) {
    if (const std::string why = never_copied(*disk); copied && !why.empty()) throw Error(Errc::bad_value, why);
    return;
  }
  const auto remote = std::find_if(facts.remote_disks.begin(), facts.remote_disks.end(), is_it);
  if (remote != facts.remote_disks.end()) {
    if (copied)
      throw Error(Errc::bad_value, "disk " + target + " is " + remote->kind +
                                       ": the destination's QEMU also accesses it and would copy it onto itself");
    return;
  }
  std::string known;
  for (const Disk& disk : facts.disks) known += (known.empty() ? "" : ", ") + disk.target;
  for (const RemoteDisk& disk : facts.remote_disks) known += (known.empty() ? "" : ", ") + disk.target;
  throw Error(Errc::bad_value,
              "the guest has no disk '" + target + "'; it has " + (known.empty() ? std::string("none") : known));
}

Verdict turned_down(std::string why) { return {Fate::refused, std::move(why)}; }

Verdict judge_read_only(const Disk& disk, const Sight& sight, bool eject) {
  if (sight.exists) return {Fate::stays};
  if (!disk.removable)
    return turned_down(name_of(disk) + " is read-only and missing here; put the same file on the destination");
  if (eject) return {Fate::ejected};
  return turned_down("the medium of drive " + disk.target + " (" + disk.path +
                     ") is missing here; put the same file on the destination, or eject it (--eject)");
}

Verdict judge_shareable(const Disk& disk, const Sight& sight) {
  if (!sight.exists) return turned_down(name_of(disk) + " is shared by several guests and missing here");
  if (sight.sharing == Sharing::apart)
    return turned_down(name_of(disk) + " is shared by several guests, but that path is a different disk here");
  return {Fate::stays};
}

Verdict judge_missing(const Disk& disk, bool copy_storage) {
  if (disk.wish == DiskWish::keep)
    return turned_down(name_of(disk) + " is missing here and excluded from copying (--keep-disk)");
  if (disk.network.empty() || copy_storage || disk.wish == DiskWish::copy) return {Fate::travels};
  return turned_down(name_of(disk) + " is missing here; the source accesses it over " + disk.network +
                     ": give this host access too, or copy it (--copy-disk " + disk.target + ")");
}

}  // namespace

void apply_choice(DomainFacts& facts, const migration::MoveOptions& options) {
  const migration::DiskChoice& choice = options.disks;
  for (const std::string& target : choice.copy) check_named(target, facts, true);
  for (const std::string& target : choice.keep) {
    check_named(target, facts, false);
    if (contains(choice.copy, target))
      throw Error(Errc::bad_value,
                  "disk " + target + " cannot be both copied (--copy-disk) and kept in place (--keep-disk)");
  }
  for (Disk& disk : facts.disks) {
    if (contains(choice.copy, disk.target)) disk.wish = DiskWish::copy;
    if (contains(choice.keep, disk.target)) disk.wish = DiskWish::keep;
    // A destination that does not look takes the user at his word, but for what it may well reach by itself.
    disk.travels = disk.wish == DiskWish::copy || (options.copy_disks && disk.wish == DiskWish::none &&
                                                   disk.use == DiskUse::own && disk.network.empty());
  }
}

Verdict judge(const Disk& disk, const Sight& sight, bool copy_storage, bool eject) {
  if (!sight.exists && sight.may_appear && disk.wish == DiskWish::keep && !disk.removable) return {Fate::stays};
  if (disk.use == DiskUse::read_only) return judge_read_only(disk, sight, eject);
  if (disk.use == DiskUse::shareable) return judge_shareable(disk, sight);
  if (!sight.exists) return judge_missing(disk, copy_storage);
  switch (sight.sharing) {
    case Sharing::one:
      if (disk.wish != DiskWish::copy) return {Fate::stays};
      return turned_down(name_of(disk) + " is the same storage on both hosts and cannot be copied onto itself; omit " +
                         "--copy-disk " + disk.target);
    case Sharing::apart:
      if (disk.wish != DiskWish::keep) return {Fate::travels};
      return turned_down(name_of(disk) + " cannot be kept in place (--keep-disk): that path is a different disk here");
    case Sharing::unknown:
      break;
  }
  if (disk.wish != DiskWish::none) return {disk.wish == DiskWish::copy ? Fate::travels : Fate::stays};
  return turned_down(
      "cannot determine whether " + name_of(disk) + " is the same storage on both hosts" +
      (disk.file && disk.mark.empty() ? ", because the source's agent cannot write to its directory" : "") +
      "; declare it shared (--keep-disk " + disk.target + ") or copy it (--copy-disk " + disk.target + ")");
}

Verdict judge_of_old_source(const Disk& disk, const Sight& sight) {
  if (!disk.travels) {
    if (sight.exists) return {Fate::stays};
    return turned_down(name_of(disk) + " is missing; share it between the hosts, or copy it (--copy-storage)");
  }
  if (!sight.exists) return {Fate::travels};
  return turned_down(name_of(disk) + " exists here, and the source's agent is too old to detect shared storage; " +
                     "omit --copy-storage if the disk is shared, otherwise remove it here or upgrade that agent");
}

std::string to_text(const Agreement& a) {
  Json json{{"format", answer_format}, {"copy", a.copy}, {"eject", a.eject}, {"sync_writes", true}, {"zstd", a.zstd}};
  if (!a.direct.empty()) json["direct"] = a.direct;
  if (!a.direct_obstacle.empty()) json["direct_obstacle"] = a.direct_obstacle;
  if (a.keeps_state) json["map"] = a.map;
  if (a.marks) json["marks"] = marks_format;
  if (a.deflates) json["deflates"] = true;
  if (a.acknowledges) json["acknowledges"] = true;
  if (a.reads_bitmaps) json["reads_bitmaps"] = true;
  if (a.prepared_by_hook) json["prepared_by_hook"] = true;
  if (a.difference) json["difference"] = difference_format;
  return json.dump();
}

bool lets_writes_wait(const std::string& answer) {
  const Json json = Json::parse(answer, nullptr, false);
  return json.is_object() && json.value("sync_writes", Json()) == true;
}

Result<Agreement> parse_agreement(const std::string& text) {
  const auto bad = [](const std::string& what) {
    return Failure(Errc::protocol_error, "the destination's reply about the guest's disks " + what);
  };
  try {
    const Json json = Json::parse(text);
    if (json.at("format") != answer_format) return bad("is in format " + json.at("format").dump());
    Agreement a;
    a.copy = json.at("copy").get<std::vector<std::string>>();
    a.eject = json.at("eject").get<std::vector<std::string>>();
    a.zstd = json.value("zstd", false);  // older agents do not say it
    a.direct = json.value("direct", "");
    a.direct_obstacle = json.value("direct_obstacle", "");
    a.marks = json.value("marks", Json()) == marks_format;
    a.deflates = json.value("deflates", false);
    a.acknowledges = json.value("acknowledges", false);
    a.reads_bitmaps = json.value("reads_bitmaps", false);
    a.prepared_by_hook = json.value("prepared_by_hook", false);
    a.difference = json.value("difference", Json()) == difference_format;
    a.keeps_state = json.contains("map");
    a.map = json.value("map", a.map);
    if (a.copy.size() > answer_disks_max || a.eject.size() > answer_disks_max)
      return bad("names more than " + std::to_string(answer_disks_max) + " disks");
    return a;
  } catch (const Json::exception& error) {
    return bad(std::string("cannot be read: ") + error.what());
  }
}

Agreement settle(const std::vector<Disk>& disks, const std::string& answer) {
  Agreement agreed;
  if (answer.empty()) {
    for (const Disk& disk : disks)
      if (disk.travels) agreed.copy.push_back(disk.target);
    return agreed;
  }
  agreed = parse_agreement(answer).value();
  const auto check = [&](const std::vector<std::string>& targets, const char* what, auto may) {
    for (const std::string& target : targets)
      if (std::none_of(disks.begin(), disks.end(), [&](const Disk& d) { return d.target == target && may(d); }))
        throw Error(Errc::protocol_error,
                    "the destination wants disk '" + target + "' " + what + ", which does not match the offer");
  };
  check(agreed.copy, "copied", [](const Disk& d) { return never_copied(d).empty() && d.wish != DiskWish::keep; });
  check(agreed.eject, "ejected", [](const Disk& d) { return d.removable && d.use == DiskUse::read_only; });
  return agreed;
}

bool all_written_are_copied(const DomainFacts& facts, const Agreement& agreed) {
  const auto stays = [&](const auto& disk) {
    return disk.use != DiskUse::read_only && std::ranges::count(agreed.copy, disk.target) == 0;
  };
  return std::ranges::none_of(facts.disks, stays) && std::ranges::none_of(facts.volumes, stays) &&
         std::ranges::none_of(facts.remote_disks, stays);
}

}  // namespace dwcp::libvirt
