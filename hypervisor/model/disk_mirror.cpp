#include "hypervisor/model/disk_mirror.hpp"

#include <algorithm>

#include "engine/platform/scope.hpp"
#include "hypervisor/model/cached_copy.hpp"

namespace dwcp::model {

namespace {

constexpr Duration mirror_interval = std::chrono::milliseconds(20);  // between two looks at what the guest wrote
constexpr Bytes receipt_every = KiB(256), under_way_most = MiB(16);  // the latter as QEMU's
constexpr std::size_t contents_piece = DiskConfig::block_least.value;
// As in hypervisor/libvirt/difference.
constexpr Bytes compared_at_once = MiB(32), compare_message_max = MiB(2);
constexpr std::size_t digest_size = 16;

struct BlockHead {
  std::uint8_t disk = 0;
  std::uint32_t block = 0, number = 0;
  static constexpr std::size_t size = 9;
};

BlockHead read_head(FieldReader& fields, const std::vector<DiskConfig>& disks) {
  const BlockHead head{fields.get<std::uint8_t>(), fields.get<std::uint32_t>(), fields.get<std::uint32_t>()};
  if (!fields.ok() || head.disk >= disks.size() || head.block >= disks[head.disk].blocks())
    throw Error(Errc::protocol_error, "received a block outside the guest's disks");
  return head;
}

// What a block holds after a write: nothing is kept, so it is made from the write's number, and no codec shrinks it.
ByteSpan contents_of(const BlockHead& head, Bytes block) {
  static const ByteVector noise = [] {
    ByteVector bytes(2 * contents_piece);
    fill_random(1, bytes);
    return bytes;
  }();
  const std::size_t at = (head.block * std::size_t{64} + head.number * std::size_t{8}) % contents_piece;
  return ByteSpan(noise).subspan(at, std::min(contents_piece, block.value));
}

Task<void> spend_on_hashing(platform::Platform& platform, Bytes size) {
  std::function<WorkList()> job = [size] { return WorkList{{WorkKind::hash, 0, size}}; };
  co_await platform.compute().run("compare", std::move(job));
}

struct ReplicaMatches {
  ByteVector heads;
  Bytes compared{0}, reused{0};
};

ReplicaMatches copy_from_replica(FieldReader& offer, const std::vector<DiskConfig>& disks,
                                 const std::vector<std::shared_ptr<DiskImage>>& images, const FindReplica& replica) {
  ReplicaMatches matches;
  FieldWriter heads;
  for (auto count = offer.get<std::uint32_t>(); count > 0; --count) {
    const BlockHead head = read_head(offer, disks);
    const DiskImage* const image = replica(disks[head.disk].name);
    if (image == nullptr || head.block >= image->holds().size()) continue;
    matches.compared += disks[head.disk].block();
    if (image->holds()[head.block] != head.number) continue;
    matches.reused += disks[head.disk].block();
    images[head.disk]->write(head.block, head.number);
    heads.put(head.disk).put(head.block).put(head.number);
  }
  matches.heads = heads.take();
  return matches;
}

}  // namespace

DiskMirror::DiskMirror(platform::Platform& platform, std::shared_ptr<Guest> guest, std::vector<std::size_t> disks,
                       Clock now, std::shared_ptr<migration::Pipe> pipe)
    : platform_(platform),
      guest_(std::move(guest)),
      disks_(std::move(disks)),
      now_(std::move(now)),
      pipe_(std::move(pipe)),
      changed_(platform, platform.control()) {
  guest_->sync_disks(now_());
  for (const std::size_t disk : disks_) {
    GuestDisk& tracked = guest_->disks()[disk];
    tracked.track();
    total_ += tracked.config().block() * tracked.dirty_blocks();
  }
}

std::uint64_t DiskMirror::dirty_blocks() const {
  std::uint64_t sum = 0;
  for (const std::size_t disk : disks_) sum += guest_->disks()[disk].dirty_blocks();
  return sum;
}

Bytes DiskMirror::total() const {
  if (!in_step_ || handed_over_ || cancelled_ || failure_) return total_;
  guest_->sync_disks(now_());
  Bytes behind = unconfirmed_;
  for (const std::size_t disk : disks_) {
    const GuestDisk& tracked = guest_->disks()[disk];
    behind += tracked.config().block() * tracked.dirty_blocks();
  }
  return copied() + behind;
}

Task<void> DiskMirror::run() {
  const auto self = shared_from_this();
  std::exception_ptr thrown;
  try {
    co_await mirror();
  } catch (const boost::system::system_error& error) {
    failure_ = Failure(error.code(), error.what());
    thrown = std::current_exception();
  }
  for (const std::size_t disk : disks_) guest_->disks()[disk].stop_tracking();
  changed_.notify_all();
  if (thrown) std::rethrow_exception(thrown);
}

// A write's number identifies its contents, so the digests only add their size.
Task<void> DiskMirror::compare(std::size_t disk) {
  GuestDisk& from = guest_->disks()[disk];
  const Bytes block_size = from.config().block();
  Writes there(from.made().size());
  for (std::uint32_t block = 0; block < there.size() && !cancelled_;) {
    guest_->sync_disks(now_());
    FieldWriter heads;
    std::uint32_t count = 0;
    for (; block < there.size() && block_size * count < compared_at_once; ++block) {
      if (from.made()[block] == 0) continue;
      heads.put(static_cast<std::uint8_t>(disk)).put(block).put(from.made()[block]);
      ++count;
    }
    if (count == 0) break;
    ByteVector offer = FieldWriter().put(count).put_bytes(heads.take()).take();
    offer.resize(offer.size() + block_size.value * count / contents_piece * digest_size);
    co_await spend_on_hashing(platform_, block_size * count);
    co_await say(*pipe_, Saying::digests, offer);
    const auto answer = co_await hear(*pipe_, compare_message_max.value);
    if (!answer || answer->saying != Saying::digests)
      throw Error(Errc::hypervisor_failed, "the destination aborted the disk copy");
    for (FieldReader fields(answer->body); !fields.at_end();) {
      const BlockHead head = read_head(fields, guest_->blueprint().config().disks);
      if (head.disk != disk) throw Error(Errc::protocol_error, "received a block that was not offered");
      there[head.block] = head.number;
      copied_ = std::min(total_, copied_ + block_size);
    }
  }
  if (!cancelled_) from.track(there);
}

Task<void> DiskMirror::copy_cached(std::size_t disk) {
  guest_->sync_disks(now_());
  GuestDisk& from = guest_->disks()[disk];
  const ReplicaImage contents(*cached_guest_, from.config(), *from.image(),
                              from.config().block() * from.config().blocks());
  const std::function<bool(Bytes)> advance = [this](Bytes size) {
    copied_ = std::min(total_, copied_ + size);
    return !cancelled_;
  };
  co_await copy_through_cache(platform_, *pipe_, disk, contents, advance);
  if (!cancelled_) from.track(contents.blocks().holds());
}

Task<void> DiskMirror::mirror() {
  for (const std::size_t disk : disks_)
    if (cached_guest_ && !cancelled_) co_await copy_cached(disk);
  if (uses_replica_)
    for (const std::size_t disk : disks_) co_await compare(disk);
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
    scope.spawn(hear_receipts());
    co_await send_passes();
    while (!handed_over_ && !cancelled_) co_await changed_.wait();
    scope.cancel();
  };
  co_await platform::in_scope(platform_, std::move(body));
  co_await pipe_->end();
}

// Each over what is dirty when it begins. None waits for the receipt of the one before.
Task<void> DiskMirror::send_passes() {
  while (!cancelled_) {
    const bool last = last_ && !guest_->running();
    guest_->sync_disks(now_());
    for (const std::size_t disk : disks_)
      for (auto left = guest_->disks()[disk].dirty_blocks(); left > 0 && !cancelled_;) {
        std::uint64_t sent = 1;
        if (guest_->blueprint().uses_extents())
          sent = co_await send_extent(disk, left);
        else
          co_await send_block(disk);
        left -= sent;
        if (unasked_ >= receipt_every) co_await ask_for_receipt(Receipt::of_blocks);
        while (unconfirmed_ >= under_way_most && !cancelled_) co_await changed_.wait();
      }
    if (cancelled_) co_return;
    co_await ask_for_receipt(last ? Receipt::of_all : Receipt::of_pass);
    if (last) co_return;
    guest_->sync_disks(now_());
    while (!last_ && !cancelled_ && dirty_blocks() == 0) {
      co_await changed_.wait_until(platform_.now() + mirror_interval);
      guest_->sync_disks(now_());
    }
  }
}

Task<void> DiskMirror::ask_for_receipt(Receipt kind) {
  asked_.emplace_back(kind, std::exchange(unasked_, Bytes(0)));
  co_await say(*pipe_, kind == Receipt::of_all ? Saying::disks_end : Saying::receipt);
}

Task<void> DiskMirror::hear_receipts() {
  while (!handed_over_) {
    const auto receipt = co_await hear(*pipe_, 0);
    if (!receipt || receipt->saying != Saying::receipt || asked_.empty())
      throw Error(Errc::hypervisor_failed, "the destination aborted the disk copy");
    const auto [kind, size] = asked_.front();
    asked_.pop_front();
    unconfirmed_ -= size;
    if (in_step_) {
      total_ += size;
      copied_ = total_;
    }
    in_step_ = in_step_ || kind != Receipt::of_blocks;
    handed_over_ = kind == Receipt::of_all;
    changed_.notify_all();
  }
}

Task<void> DiskMirror::send_block(std::size_t disk) {
  GuestDisk& from = guest_->disks()[disk];
  const std::size_t block = from.next_dirty();
  const BlockHead head{static_cast<std::uint8_t>(disk), static_cast<std::uint32_t>(block), from.made()[block]};
  FieldWriter fields;
  fields.put(head.disk).put(head.block).put(head.number);
  for (Bytes written{0}; written < from.config().block(); written += Bytes(contents_piece))
    fields.put_bytes(contents_of(head, from.config().block()));
  const ByteVector body = fields.take();
  unconfirmed_ += from.config().block();
  unasked_ += from.config().block();
  co_await say(*pipe_, Saying::block, body);
  copied_ = std::min(total_, copied_ + from.config().block());
}

Task<std::uint64_t> DiskMirror::send_extent(std::size_t disk, std::uint64_t most) {
  GuestDisk& from = guest_->disks()[disk];
  const std::uint64_t count =
      std::clamp<std::uint64_t>(2 * pipe_->piece_size().value / from.config().block().value, 1, most);
  FieldWriter heads;
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::size_t block = from.next_dirty();
    heads.put(static_cast<std::uint8_t>(disk)).put(static_cast<std::uint32_t>(block)).put(from.made()[block]);
  }
  const ByteVector body = heads.take();
  const Bytes size = from.config().block() * count;
  unconfirmed_ += size;
  asked_.emplace_back(Receipt::of_blocks, size);
  co_await say_with_filler(*pipe_, Saying::block_extent, body, size);
  copied_ = std::min(total_, copied_ + size);
  co_return count;
}

Task<void> DiskMirror::wait_for(const bool& what) {
  const auto self = shared_from_this();
  while (!what) {
    if (failure_) throw Error(*failure_);
    if (cancelled_) throw Error(Errc::cancelled, "the migration was aborted");
    co_await changed_.wait();
  }
}

Task<void> DiskMirror::in_step() { return wait_for(in_step_); }

Task<void> DiskMirror::handed_over() {
  last_ = true;
  changed_.notify_all();
  return wait_for(handed_over_);
}

void DiskMirror::cancel() {
  cancelled_ = true;
  changed_.notify_all();
}

namespace {

// `platform` accounts for the work on a replica; it is null if there is none.
Task<void> receive_disks(platform::Platform* platform, VmId vm, std::shared_ptr<const Blueprint> blueprint,
                         std::vector<std::shared_ptr<DiskImage>> images, FindReplica replica,
                         std::shared_ptr<migration::Pipe> pipe, std::function<void()> on_end,
                         std::shared_ptr<CachedCopyReceiver> cached) {
  const auto& disks = blueprint->config().disks;
  std::optional<Bytes> reused;
  std::size_t body_max = compare_message_max.value;
  for (const DiskConfig& disk : disks) body_max = std::max(body_max, disk.block().value + BlockHead::size);
  while (const auto message = co_await hear(*pipe, body_max)) {
    if (message->saying == Saying::receipt || message->saying == Saying::disks_end) {
      if (message->saying == Saying::disks_end) on_end();
      if (message->saying == Saying::disks_end && cached) cached->report(vm);
      if (message->saying == Saying::disks_end && reused && platform)
        platform->record("migration.replica_reused", {{"vm", vm.text}, {"bytes", *reused}});
      co_await say(*pipe, Saying::receipt);
      continue;
    }
    FieldReader fields(message->body);
    if (message->saying == Saying::lookup && cached) {
      co_await cached->look_up(fields, *pipe);
      continue;
    }
    if (message->saying == Saying::fill && cached) {
      co_await cached->fill(fields);
      continue;
    }
    if (message->saying == Saying::digests) {
      const ReplicaMatches matches = copy_from_replica(fields, disks, images, replica);
      reused = reused.value_or(Bytes(0)) + matches.reused;
      if (platform) co_await spend_on_hashing(*platform, matches.compared);
      co_await say(*pipe, Saying::digests, matches.heads);
      continue;
    }
    if (message->saying == Saying::block_extent && blueprint->uses_extents()) {
      while (!fields.at_end()) {
        const BlockHead head = read_head(fields, disks);
        images[head.disk]->write(head.block, head.number);
      }
      co_await say(*pipe, Saying::receipt);
      continue;
    }
    const BlockHead head = read_head(fields, disks);
    if (message->saying != Saying::block || fields.rest().size() != disks[head.disk].block().value)
      throw Error(Errc::protocol_error, "received a block outside the guest's disks");
    const ByteSpan expected = contents_of(head, disks[head.disk].block());
    for (ByteSpan rest = fields.rest(); !rest.empty(); rest = rest.subspan(expected.size()))
      if (std::memcmp(rest.data(), expected.data(), expected.size()) != 0)
        throw Error(Errc::protocol_error, "block " + std::to_string(head.block) + " of disk '" + disks[head.disk].name +
                                              "' was corrupted in transit");
    images[head.disk]->write(head.block, head.number);
  }
}

}  // namespace

Task<void> take_disks(platform::Platform& platform, VmId vm, std::shared_ptr<const Blueprint> blueprint,
                      std::vector<std::shared_ptr<DiskImage>> images, FindReplica replica,
                      std::shared_ptr<migration::Pipe> pipe, std::function<void()> on_end,
                      std::shared_ptr<CachedCopyReceiver> cached) {
  return receive_disks(&platform, std::move(vm), std::move(blueprint), std::move(images), std::move(replica),
                       std::move(pipe), std::move(on_end), std::move(cached));
}

Task<void> take_disks(std::shared_ptr<const Blueprint> blueprint, std::vector<std::shared_ptr<DiskImage>> images,
                      std::shared_ptr<migration::Pipe> pipe, std::function<void()> on_end) {
  FindReplica no_replica = [](const std::string&) -> const DiskImage* { return nullptr; };
  return receive_disks(nullptr, {}, std::move(blueprint), std::move(images), std::move(no_replica), std::move(pipe),
                       std::move(on_end), nullptr);
}

}  // namespace dwcp::model
