#include "hypervisor/libvirt/relay/approval.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <pugixml.hpp>
#include <string_view>

#include "hypervisor/libvirt/daemon/xdr.hpp"
#include "hypervisor/libvirt/relay/rpc_frames.hpp"
#include "hypervisor/libvirt/xml/next_definition.hpp"
#include "hypervisor/libvirt/xml/xml_resources.hpp"

namespace dwcp::libvirt {
namespace {

constexpr std::uint32_t procedure_open = 1, procedure_prepare = 303, procedure_finish = 306;

// VIR_MIGRATE_: LIVE, PERSIST_DEST, UNDEFINE_SOURCE, PAUSED, NON_SHARED_DISK, COMPRESSED, POSTCOPY, PARALLEL,
// NON_SHARED_SYNCHRONOUS_WRITES, POSTCOPY_RESUME.
constexpr std::uint32_t flags_known =
    1u << 0 | 1u << 3 | 1u << 4 | 1u << 5 | 1u << 6 | 1u << 11 | 1u << 15 | 1u << 17 | 1u << 18 | 1u << 19;
// Of QEMU's own work; they make nothing here but threads, of which QEMU takes 255 at most.
constexpr std::array<std::string_view, 4> harmless{"auto_converge.initial", "auto_converge.increment", "bandwidth",
                                                   "parallel.connections"};

Failure refused(const std::string& what) {
  return Failure(Errc::refused, "the request from the source's libvirt does not match the offer: " + what);
}

std::optional<Failure> objection(const Approval& approval, const RpcParameter& parameter) {
  const auto same = [&](const std::string& right) -> std::optional<Failure> {
    if (parameter.text == right) return std::nullopt;
    return refused(parameter.name + " '" + parameter.text + "'; expected '" + right + "'");
  };
  const std::string& name = parameter.name;
  if (name == "destination_name") return same(approval.vm);
  if (name == "migrate_uri") return same(approval.stream_uri);
  if (name == "listen_address" && !approval.listen_address.empty()) return same(approval.listen_address);
  if (name == "disks_uri") return same(approval.disks_uri);
  if (name == "compression") return same("zstd");
  if (name == "migrate_disks") {
    if (std::ranges::find(approval.disks, parameter.text) != approval.disks.end()) return std::nullopt;
    return refused("disk '" + parameter.text + "' was not selected for copying");
  }
  if (name == "destination_xml" || name == "persistent_xml") {
    pugi::xml_document given;
    if (!load_untrusted(given, parameter.text)) return refused("a guest whose description cannot be read");
    if (given.child("domain").child_value("name") != approval.vm)
      return refused("a guest named '" + std::string(given.child("domain").child_value("name")) + "'");
    std::set<std::string> allowed = named_resources(approval.xml);
    if (name == "persistent_xml") allowed.merge(named_resources(approval.pending_xml));
    const std::string more = first_beyond(named_resources(parameter.text), allowed);
    if (!more.empty()) return refused("a guest with '" + more + "'");
    return std::nullopt;
  }
  if (std::ranges::find(harmless, name) != harmless.end()) return std::nullopt;
  return refused("parameter '" + name + "'");
}

// libvirt carries what one daemon tells the other through its client as XML; whitespace between elements means nothing.
Result<void> drop_foreign_definition(const Approval& approval, MutableByteSpan cookie, std::string& dropped) {
  const std::string text(as_text(cookie));
  if (text.empty()) return {};
  auto restricted = restrict_definition(text, approval.xml, approval.pending_xml);
  if (!restricted) return refused("a cookie that cannot be read");
  dropped = restricted->dropped;
  if (dropped.empty()) return {};
  const std::size_t size = text.find_last_not_of('\0') + 1;
  if (restricted->text.size() > size) return refused("a definition with " + dropped);
  restricted->text.resize(size, ' ');
  std::ranges::copy(as_bytes(restricted->text), cookie.begin());
  return {};
}

}  // namespace

std::set<std::string> named_resources(const std::string& domain_xml) {
  pugi::xml_document document;
  return load_untrusted(document, domain_xml) ? resources_in(document.child("domain")) : std::set<std::string>();
}

Result<void> hold_to(const Approval& approval, ByteVector& call, std::string& dropped) {
  const std::uint32_t procedure = header_of(call).procedure;
  XdrReader body(MutableByteSpan(call).subspan(rpc_header_size));
  const Failure unreadable = refused("a call that cannot be read");
  if (procedure == procedure_open) {
    const std::string uri = body.word() != 0 ? body.text() : "";
    if (body.failed()) return unreadable;
    if (uri != approval.connection) return refused("connection '" + uri + "'; expected '" + approval.connection + "'");
    return {};
  }
  if (procedure != procedure_prepare && procedure != procedure_finish) return {};
  bool bound = approval.listen_address.empty(), named = false, described = false;
  for (const RpcParameter& parameter : parameters_in(body)) {
    if (const auto wrong = objection(approval, parameter)) return *wrong;
    bound |= parameter.name == "listen_address";
    named |= parameter.name == "destination_name";
    described |= parameter.name == "destination_xml";
  }
  const MutableByteSpan cookie = body.bytes();
  const std::uint32_t flags = body.word();
  if (body.failed()) return unreadable;
  if (const std::uint32_t unknown = flags & ~flags_known) return refused("migration flags " + std::to_string(unknown));
  if (procedure == procedure_prepare && !bound) return refused("no listen address");
  // The daemon finds the guest by them.
  if (procedure == procedure_prepare ? !described : !named) return refused("a guest without a name");
  return drop_foreign_definition(approval, cookie, dropped);
}

}  // namespace dwcp::libvirt
