#include "hypervisor/libvirt/migration/definition_watch.hpp"

#include <pugixml.hpp>

#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/offer/mapping.hpp"
#include "hypervisor/libvirt/xml/next_definition.hpp"
#include "hypervisor/libvirt/xml/xml_resources.hpp"

namespace dwcp::libvirt {
namespace {

constexpr unsigned live_flags = VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_MIGRATABLE;
constexpr unsigned persistent_flags = live_flags | VIR_DOMAIN_XML_INACTIVE;

// The guest itself changes the balloon's size and the clock's offset, and both travel in QEMU's stream.
std::string without_guest_state(const std::string& live_xml) {
  pugi::xml_document document;
  if (!load_untrusted(document, live_xml)) return live_xml;
  document.child("domain").remove_child("currentMemory");
  document.child("domain").remove_child("clock");
  return serialized(document);
}

}  // namespace

DefinitionWatch::DefinitionWatch(platform::Platform& platform, Calls& calls, Terms terms)
    : platform_(platform), calls_(calls), terms_(std::move(terms)) {}

Task<std::string> DefinitionWatch::read(unsigned flags) {
  return calls_.run(
      [vm = terms_.vm, flags](virConnectPtr connection) { return read_xml(must_find(connection, vm).get(), flags); });
}

Task<void> DefinitionWatch::check() {
  const std::uint64_t number = ++reads_begun_;
  std::string now = co_await read(persistent_flags);
  if (number < newest_read_) co_return;
  newest_read_ = number;
  if (now == definition_) co_return;
  if (const std::string added = first_unoffered(terms_.live_xml, terms_.pending_xml, now); !added.empty())
    conflict_ = "the definition of guest '" + terms_.vm.text + "' was edited to use '" + added +
                "', which the destination has not checked";
  is_edited_ = !definition_.empty();
  definition_ = std::move(now);
}

Task<void> DefinitionWatch::remember_devices() {
  const std::string live = co_await read(live_flags);
  devices_ = without_guest_state(live);
}

Task<void> DefinitionWatch::verify_devices() {
  if (devices_.empty()) co_return;
  const std::string live = co_await read(live_flags);
  const std::string before = std::exchange(devices_, {});
  if (!before.empty() && before != without_guest_state(live))
    conflict_ = "the devices of guest '" + terms_.vm.text + "' changed while its staging began";
}

std::optional<std::string> DefinitionWatch::take_edit() {
  sent_ = definition_;
  if (!is_edited_) return std::nullopt;
  return mapped_xml(definition_, migration::NameMap(terms_.map));
}

Task<void> DefinitionWatch::save_late_edit() {
  if (!sent_) co_return;
  const auto save = [terms = terms_, sent = *sent_](virConnectPtr connection) {
    const Domain domain = look_up(connection, terms.vm);
    if (!domain || !is_persistent(domain.get())) return std::string();
    const std::string now = read_xml(domain.get(), persistent_flags);
    if (now == sent) return std::string();
    std::error_code reported_below;
    std::filesystem::create_directories(terms.late_edits, reported_below);
    std::filesystem::permissions(terms.late_edits, std::filesystem::perms::owner_all, reported_below);  // passwords
    const std::filesystem::path file = terms.late_edits / (uuid_of(domain.get()) + ".xml");
    replace_file(file, now);
    return file.string();
  };
  sent_.reset();
  try {
    const std::string file = co_await calls_.run(save);
    if (file.empty()) co_return;
    const std::string reason = "it was edited during the switchover; copy " + file +
                               " to the destination, and apply it there with virsh define";
    platform_.record("libvirt.definition_dropped", {{"vm", terms_.vm.text}, {"reason", reason}});
  } catch (const Error& error) {
    platform_.record("libvirt.definition_unread", {{"vm", terms_.vm.text}, {"reason", error.what()}});
  }
}

}  // namespace dwcp::libvirt
