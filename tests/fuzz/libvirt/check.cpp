#include "tests/fuzz/libvirt/check.hpp"

#include <algorithm>

#include "hypervisor/libvirt/difference/frames.hpp"
#include "hypervisor/libvirt/difference/mirror_splitter.hpp"
#include "hypervisor/libvirt/disks/disk_choice.hpp"
#include "hypervisor/libvirt/host/image_header.hpp"
#include "hypervisor/libvirt/offer/description.hpp"
#include "hypervisor/libvirt/relay/approval.hpp"
#include "hypervisor/libvirt/relay/nbd_requests.hpp"
#include "hypervisor/libvirt/relay/rpc_frames.hpp"
#include "hypervisor/libvirt/relay/source_calls.hpp"
#include "hypervisor/libvirt/relay/write_behind.hpp"

namespace dwcp::libvirt::testing {
namespace {

constexpr std::uint32_t remote_program = 0x20008086, keepalive_program = 0x6b656570;
constexpr std::uint32_t finish3_params = 306;
constexpr unsigned checks = 4;

struct Cut {
  std::vector<ByteVector> frames;
  bool refused = false;
};

Cut cut(ByteSpan bytes, std::size_t piece) {
  Cut result;
  RpcSplitter splitter;
  while (!bytes.empty()) {
    const std::size_t count = std::min(piece, bytes.size());
    splitter.feed(bytes.first(count));
    bytes = bytes.subspan(count);
    for (;;) {
      auto frame = splitter.next();
      if (!frame) {
        result.refused = true;
        return result;
      }
      if (!*frame) break;
      result.frames.push_back(std::move(**frame));
    }
  }
  return result;
}

std::string check_frame(ByteSpan frame) {
  const RpcHeader header = header_of(frame);
  const RpcVerdict verdict = judge_client_frame(frame);
  const bool is_call = header.program == remote_program && header.type == static_cast<std::uint32_t>(RpcType::call);
  if (verdict == RpcVerdict::pass && !is_call && header.program != keepalive_program)
    return "something passes that is neither a call nor a sign of life";
  const bool finishes = verdict == RpcVerdict::finish || verdict == RpcVerdict::finish_cancelled;
  if (finishes && !(is_call && header.procedure == finish3_params)) return "another call is taken for Finish";
  if (verdict == RpcVerdict::pass && is_call && header.procedure == finish3_params)
    return "Finish passes without the hand-over's decision";
  if (is_reply(frame) && is_keepalive_ping(frame)) return "a sign of life is taken for a reply";
  if (is_reply(frame) && answer_in(frame).failed && answer_in(frame).message.size() > 1000)
    return "a daemon's words are longer than the bound";
  if (verdict == RpcVerdict::finish) {
    ByteVector paused(frame.begin(), frame.end());
    leave_paused(paused);
    if (judge_client_frame(paused) != RpcVerdict::finish) return "a Finish is none when it leaves the guest paused";
    if (replace_definition(paused, "<domain/>") && load_be<std::uint32_t>(paused.data()) != paused.size())
      return "a Finish with another definition has the wrong length";
  }
  if (is_perform(frame))
    if (const auto confirm = cancellation_for(ByteVector(frame.begin(), frame.end()));
        confirm && header_of(*confirm).serial != header.serial)
      return "a cancellation has another serial number than its Perform";
  if (is_call) {
    Approval approval;
    approval.vm = "web-1";
    approval.xml = domain_xml();
    approval.connection = "qemu:///system";
    ByteVector held(frame.begin(), frame.end());
    std::string dropped;
    const auto verdict_on_it = hold_to(approval, held, dropped);
    if (verdict_on_it.has_error() && verdict_on_it.error().detail.empty()) return "a refusal without a reason";
    if (held.size() != frame.size()) return "a call has another length when something was blanked out";
  }
  return {};
}

ByteVector chosen(unsigned which, ByteSpan body) {
  ByteVector bytes(1 + body.size());
  bytes.front() = static_cast<std::byte>(which);
  std::copy(body.begin(), body.end(), bytes.begin() + 1);
  return bytes;
}

Description description() {
  Description d;
  d.token = "0123456789abcdef";
  d.qemu_version = 10'000'002;
  d.xml = domain_xml();
  d.disks = {{.target = "vda",
              .path = "/var/lib/libvirt/images/web-1.qcow2",
              .format = "qcow2",
              .file = true,
              .travels = true,
              .capacity = GiB(20),
              .allocation = GiB(3),
              .mark = ".dwcp-seen-0123456789abcdef",
              .stamp = {.inode = 12, .size = GiB(3), .modified_ns = 1},
              .beneath = {"/var/lib/libvirt/images/base.qcow2"}},
             {.target = "vdb", .path = "/dev/vg/data", .format = "raw", .file = false, .names = {"wwid naa.1"}}};
  d.destination_decides = true;
  return d;
}

}  // namespace

ByteVector rpc_frame(const FrameFields& f, const std::vector<std::uint32_t>& arguments) {
  std::vector<std::uint32_t> words{0, f.program, f.version, f.procedure, f.type, f.serial, f.status};
  words.insert(words.end(), arguments.begin(), arguments.end());
  words.front() = static_cast<std::uint32_t>(words.size() * 4);
  ByteVector frame(words.size() * 4);
  for (std::size_t i = 0; i < words.size(); ++i) store_be(frame.data() + i * 4, words[i]);
  return frame;
}

ByteVector nbd_request(const NbdFields& f) {
  ByteVector bytes(f.wide ? 32 : 28);
  store_be(bytes.data(), f.wide ? std::uint32_t{0x21e41c71} : std::uint32_t{0x25609513});
  store_be(bytes.data() + 4, f.flags);
  store_be(bytes.data() + 6, f.type);
  store_be(bytes.data() + 8, f.cookie);
  store_be(bytes.data() + 16, f.from);
  store_be(bytes.data() + (f.wide ? 28 : 24), f.length);
  return bytes;
}

ByteVector nbd_reply(std::uint64_t cookie, std::uint32_t error) {
  ByteVector bytes(16);
  store_be(bytes.data(), std::uint32_t{0x67446698});
  store_be(bytes.data() + 4, error);
  store_be(bytes.data() + 8, cookie);
  return bytes;
}

ByteVector nbd_chunk(const NbdFields& f, ByteSpan data) {
  ByteVector bytes = nbd_request(f);
  bytes.resize(f.wide ? 32 : 20);
  store_be(bytes.data(), f.wide ? std::uint32_t{0x6e8a278c} : std::uint32_t{0x668e33ef});
  store_be(bytes.data() + bytes.size() - 4, static_cast<std::uint32_t>(data.size()));
  bytes.insert(bytes.end(), data.begin(), data.end());
  return bytes;
}

ByteVector nbd_option(std::uint32_t kind, ByteSpan data) {
  ByteVector bytes(16);
  std::ranges::copy(as_bytes("IHAVEOPT"), bytes.begin());
  store_be(bytes.data() + 8, kind);
  store_be(bytes.data() + 12, static_cast<std::uint32_t>(data.size()));
  bytes.insert(bytes.end(), data.begin(), data.end());
  return bytes;
}

std::string check_stream(ByteSpan bytes, std::size_t piece) {
  const Cut once = cut(bytes, std::max<std::size_t>(bytes.size(), 1)), pieces = cut(bytes, piece);
  if (once.frames != pieces.frames || once.refused != pieces.refused) return "other pieces make other frames";
  auto at = bytes.begin();
  for (const ByteVector& frame : once.frames) {
    if (frame.size() < 28 || frame.size() != load_be<std::uint32_t>(frame.data())) return "a frame of a wrong length";
    if (!std::equal(frame.begin(), frame.end(), at)) return "a frame is not what was fed";
    at += static_cast<std::ptrdiff_t>(frame.size());
    if (auto wrong = check_frame(frame); !wrong.empty()) return wrong;
  }
  return {};
}

std::string check_description(ByteSpan bytes) {
  const auto first = parse_description(std::string(as_text(bytes)));
  if (first.has_error()) return first.error().detail.empty() ? "a refusal without a reason" : "";
  if (first->disks.size() > 256) return "more disks than the bound were accepted";
  if (first->token.find_first_not_of("0123456789abcdef") != std::string::npos || first->token.size() != 16)
    return "a token that is none was accepted";
  const std::string again = to_text(*first);
  const auto second = parse_description(again);
  if (second.has_error()) return "what was accepted is refused when it is written again: " + second.error().message();
  if (to_text(*second) != again) return "a description reads differently from how it is written";
  return check_domain(as_bytes(first->xml));
}

std::string check_agreement(ByteSpan bytes) {
  const auto agreed = parse_agreement(std::string(as_text(bytes)));
  if (agreed.has_error()) return agreed.error().detail.empty() ? "a refusal without a reason" : "";
  if (agreed->copy.size() > 256 || agreed->eject.size() > 256) return "more disks than the bound were agreed";
  if (const auto again = parse_agreement(to_text(*agreed)); !again || *again != *agreed)
    return "an agreement reads differently from how it is written";
  return {};
}

std::string check_image(ByteSpan bytes) {
  const ImageHeader header = read_qcow2_header(bytes);
  return header.backing.size() > bytes.size() ? "a name is longer than the header that holds it" : "";
}

std::string check_domain(ByteSpan bytes) {
  const auto facts = read_domain(std::string(as_text(bytes)));
  if (facts.has_error()) return facts.error().detail.empty() ? "a refusal without a reason" : "";
  for (const Disk& disk : facts->disks)
    if (disk.path.empty()) return "a disk without a source was accepted";
  return {};
}

std::string check_nbd(ByteSpan bytes, std::size_t piece) {
  const auto found = [bytes](std::size_t step) {
    std::vector<std::size_t> places;
    NbdRequests requests;
    std::size_t begin = 0;
    for (std::size_t end = std::min(step, bytes.size()); begin < bytes.size();
         end = std::min(end + step, bytes.size())) {
      std::size_t at = 0;
      while (const auto zeros = requests.next(bytes.subspan(begin, end - begin), at))
        places.push_back(begin + zeros->at);
      begin += at;
      if (end == bytes.size()) break;
    }
    places.push_back(begin);
    return places;
  };
  const std::vector<std::size_t> once = found(bytes.size()), pieces = found(piece);
  if (once != pieces) return "other pieces make other requests";
  if (bytes.size() - once.back() > NbdRequests::piece_max) return "more is held back than the bound";
  for (std::size_t i = 0; i + 1 < once.size(); ++i) {
    if (bytes.size() - once[i] < 28) return "a request that is not whole was found";
    ByteVector changed(bytes.begin(), bytes.end());
    make_discard(changed, once[i]);
  }
  return {};
}

std::string check_write_behind(ByteSpan bytes, std::size_t piece) {
  const auto passed = [bytes](std::size_t step, bool of_server) {
    WriteBehind writes;
    ByteVector out;
    const auto note = [&out](const ByteVector& more) { out.insert(out.end(), more.begin(), more.end()); };
    if (of_server) {  // which owes an answer
      writes.from_client(ByteVector(4));
      writes.from_client(nbd_request({.type = nbd_write}));
      while (writes.requests_wait()) writes.for_server();
    }
    try {
      for (std::size_t at = 0; at < bytes.size(); at += step) {
        const ByteSpan some = bytes.subspan(at, std::min(step, bytes.size() - at));
        of_server ? writes.from_server(some) : writes.from_client(some);
      }
    } catch (const Error&) {
      out.emplace_back();
    }
    writes.end();
    for (ByteVector request; !(request = writes.for_server()).empty();) note(request);
    note(writes.for_client(~std::size_t{0}));
    return out;
  };
  for (const bool of_server : {false, true})
    if (passed(bytes.size(), of_server) != passed(piece, of_server)) return "other pieces let other bytes pass";
  return {};
}

std::string check_difference(ByteSpan bytes, std::size_t piece) {
  const auto piece_at = [&](std::size_t at) { return bytes.subspan(at, std::min(piece, bytes.size() - at)); };
  difference::MirrorSplitter splitter;
  FieldWriter joined, rewritten;
  for (std::size_t at = 0; at < bytes.size(); at += piece)
    for (const auto& part : splitter.split(Slice::copy_of(piece_at(at)))) joined.put_bytes(part.bytes.bytes());
  if (!std::ranges::equal(joined.put_bytes(splitter.rest()).take(), bytes)) return "splitting changed the stream";
  difference::FrameReader reader;
  try {
    for (std::size_t at = 0; at < bytes.size(); at += piece) {
      reader.feed(piece_at(at));
      while (const auto frame = reader.next()) append_frame(rewritten, *frame);
    }
  } catch (const Error&) {
    return {};
  }
  return reader.empty() == (rewritten.size() == bytes.size()) ? "" : "a frame changed its length";
}

std::string check_bytes(ByteSpan bytes) {
  if (bytes.empty()) return {};
  const unsigned first = std::to_integer<unsigned>(bytes.front());
  const ByteSpan input = bytes.subspan(1);
  switch (first % checks) {
    case 0:
      return check_stream(input, first / checks + 1);
    case 1:  // JSON of the other host, in either direction
      if (std::string wrong = check_agreement(input); !wrong.empty()) return wrong;
      return check_description(input);
    case 2:
      if (std::string wrong = check_image(input); !wrong.empty()) return wrong;
      return check_domain(input);
    default:
      const std::string wrong = check_nbd(input, first / checks + 1) + check_difference(input, first / checks + 1);
      return wrong.empty() ? check_write_behind(input, first / checks + 1) : wrong;
  }
}

std::vector<ByteVector> examples() {
  ByteVector calls;
  for (const ByteVector& frame : {rpc_frame({.procedure = 1}, {1, 14, 0}), rpc_frame({.procedure = 303}, {1, 2, 3}),
                                  rpc_frame({.program = keepalive_program, .procedure = 1, .type = 2}),
                                  rpc_frame({.procedure = 306}, {1, 0}), rpc_frame({.procedure = 306}, {1, 1}),
                                  rpc_frame({.procedure = 306, .type = 1, .status = 1}, {38, 10, 1, 4, 0x6e6f2121})})
    calls.insert(calls.end(), frame.begin(), frame.end());
  ByteVector disk(4);
  for (const ByteVector& piece :
       {nbd_option(3), nbd_option(7, as_bytes(std::string_view("\0\0\0\3vda\0\0", 9))),
        nbd_request({.type = 6, .from = 65536, .length = 1 << 20}), nbd_request({.type = 1, .length = 9}),
        ByteVector(9), nbd_request({.flags = 1, .type = 6, .from = 512, .length = 512, .wide = true}),
        nbd_request({.type = 2})})
    disk.insert(disk.end(), piece.begin(), piece.end());
  ByteVector replies;
  for (const ByteVector& piece : {nbd_reply(1), nbd_chunk({.type = 0x8001, .cookie = 2}, ByteVector(6)),
                                  nbd_chunk({.flags = 1, .cookie = std::uint64_t{0xd3c9} << 48, .wide = true})})
    replies.insert(replies.end(), piece.begin(), piece.end());
  FieldWriter frames;
  difference::append_frame(frames, difference::Literal{Slice::copy_of(replies)});
  difference::append_frame(frames, difference::Open{"vda"});
  difference::append_frame(frames, difference::Choice{difference::Method::cache});
  difference::append_frame(frames, difference::Offer{1, 512, 512, {}, {security::GmacTag()}});
  difference::append_frame(frames, difference::Lookup{2, {{7, 0, 9}}});
  difference::append_frame(frames, difference::Answer{1});
  difference::append_frame(frames, difference::Fill{1, 1, Slice::copy_of(replies)});
  return {chosen(0, calls),
          chosen(3, frames.take()),
          chosen(checks * 13, calls),
          chosen(1, as_bytes(to_text(description()))),
          chosen(1, as_bytes(to_text(Agreement{.copy = {"vda", "vdb"}, .eject = {"sda"}}))),
          chosen(2, as_bytes(domain_xml())),
          chosen(3, disk),
          chosen(checks * 13 + 3, disk),
          chosen(checks * 5 + 3, replies)};
}

std::string domain_xml() {
  return R"(<domain type='kvm' id='7'>
  <name>web-1</name>
  <memory unit='KiB'>1048576</memory>
  <os><type arch='x86_64' machine='pc-q35-10.0'>hvm</type></os>
  <cpu mode='custom' match='exact' check='full'><model fallback='forbid'>Skylake-Client</model></cpu>
  <devices>
    <emulator>/usr/bin/qemu-system-x86_64</emulator>
    <disk type='file' device='disk'>
      <driver name='qemu' type='qcow2'/><source file='/var/lib/libvirt/images/web-1.qcow2'/><target dev='vda' bus='virtio'/>
    </disk>
    <disk type='block' device='disk'><source dev='/dev/vg/data'/><target dev='vdb' bus='virtio'/><shareable/></disk>
    <disk type='file' device='cdrom'>
      <driver name='qemu' type='raw'/><source file='/var/lib/libvirt/images/tools.iso'/><target dev='sda' bus='sata'/><readonly/>
    </disk>
    <disk type='file' device='cdrom'><target dev='sdb' bus='sata'/><readonly/></disk>
    <disk type='network' device='disk'><source protocol='rbd' name='pool/image'/><target dev='vdc' bus='virtio'/></disk>
    <interface type='bridge'><source bridge='br0'/><model type='virtio'/></interface>
    <interface type='network'><source network='default'/><model type='virtio'/></interface>
    <interface type='hostdev'><source><address type='pci' domain='0' bus='1' slot='0' function='0'/></source></interface>
    <hostdev mode='subsystem' type='usb'><source><vendor id='0x1234'/></source></hostdev>
  </devices>
</domain>
)";
}

}  // namespace dwcp::libvirt::testing
