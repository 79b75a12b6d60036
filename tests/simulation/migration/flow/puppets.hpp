// Guests that do nothing by themselves: their stream and their status are what a test makes them.
#pragma once

#include "engine/hde/page.hpp"
#include "engine/migration/hypervisor.hpp"
#include "engine/platform/event.hpp"
#include "engine/qemu_stream/writer.hpp"
#include "tests/simulation/migration/flow/ends.hpp"

namespace dwcp::migration::flow_test {

enum class Fill { zeros, noise, text };
// The same for the same seed. Text shrinks to about half.
ByteVector filled(Fill fill, Bytes size, std::uint64_t seed = 1);

using Memory = std::map<hde::PageKey, std::string>;  // zeros are empty

// A stream as QEMU makes it, of the blocks "pc.ram" and "vga.vram".
class Composer {
 public:
  Composer();
  // `seed` 0: contents that never came before.
  void pages(std::uint64_t first, std::uint64_t count, Fill fill, std::uint64_t seed = 0, std::uint32_t block = 0);
  void command(ByteSpan data);
  void end(ByteSpan devices);

  ByteVector bytes;
  Memory memory;
  std::string tail;

 private:
  qemu_stream::Writer writer_;
  std::uint64_t seeds_ = 1 << 20;
};

struct Leaving final : OutgoingGuest {
  explicit Leaving(platform::Platform& platform) : began(platform.now()), changed_(platform, platform.control()) {}
  Task<std::size_t> read_some(MutableByteSpan into) override;
  OutgoingStatus status() const override { return is; }
  Task<void> allow_switchover(Bytes limit) override;
  Task<void> throttle(unsigned percent) override;
  Task<void> switch_to_post_copy() override;
  Task<void> emptied() override;
  Task<void> throw_if_failed() override;
  std::string start_failure;  // empty: the migration has started

  // What is added to it, and its end, are read.
  Composer& stream();
  void ends();
  // From now on there is always more, of these by turns.
  void endless(std::vector<Fill> fills);

  OutgoingStatus is;
  TimePoint began;
  Bytes read{0};
  std::vector<Bytes> allowed;
  std::vector<unsigned> throttled;
  unsigned switched = 0;

 private:
  platform::Event changed_;
  Composer stream_;
  std::size_t at_ = 0;
  bool ended_ = false;
  std::vector<Fill> endless_;
  std::uint64_t next_page_ = 0;
};

// Keeps what it is written. Only "pc.ram" begins blank.
struct Arriving : IncomingGuest, qemu_stream::Visitor {
  Task<void> write(ByteSpan stream) override;
  Task<void> finish() override;
  bool begins_blank(const std::string& block) const override { return blank && block == "pc.ram"; }

  bool blank = false;
  Memory memory;
  std::size_t pages_written = 0;
  std::string between, tail;

 private:
  void on_opaque(qemu_stream::Part part, ByteSpan bytes) override;
  void on_ram_layout(const qemu_stream::RamLayout&) override {}
  void on_page(qemu_stream::BlockIndex block, PageIndex page, qemu_stream::PageSpan bytes) override;
  void on_zero_page(qemu_stream::BlockIndex block, PageIndex page) override;
  void on_section_end() override {}
  void on_ram_end() override {}
  void on_unreadable(std::string_view) override {}
  qemu_stream::Reader reader_{*this};
};

// In pieces of 16 KiB.
Task<void> pour(std::shared_ptr<Pipe> pipe, Bytes size, Fill fill = Fill::zeros);
Task<void> drain(std::shared_ptr<Pipe> pipe);
constexpr Bytes without_end{~std::uint64_t{0}};

}  // namespace dwcp::migration::flow_test
