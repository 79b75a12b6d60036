// The port's pipes between two modelled hosts of one test, which nothing but cut() disturbs.
#pragma once

#include <deque>
#include <optional>

#include "engine/migration/hypervisor.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::model {

class PipesBetween {
 public:
  explicit PipesBetween(platform::Platform& platform)
      : world_(std::make_shared<World>(platform)), left_(world_, 0), right_(world_, 1) {}
  // A pipe that nobody has accepted holds the world that holds it.
  ~PipesBetween() {
    for (auto& pipes : world_->opened) pipes.clear();
  }
  migration::Pipes& left() { return left_; }
  migration::Pipes& right() { return right_; }
  // The session ended: whoever waits for a pipe, or ever will, is told.
  void cut() {
    world_->cut = true;
    world_->changed.notify_all();
  }
  // No write to pipes of this purpose passes before let_pass().
  void hold(std::uint8_t purpose) { world_->purpose_held = purpose; }
  void let_pass() {
    world_->purpose_held.reset();
    world_->changed.notify_all();
  }
  // Once a write that begins with this has passed, no other does before release().
  void hold_after(std::uint8_t first) { world_->last = std::byte{first}; }
  void release() {
    world_->held = false;
    world_->last.reset();
    world_->changed.notify_all();
  }
  std::uint64_t bytes() const { return world_->bytes; }

 private:
  struct World {
    explicit World(platform::Platform& platform) : changed(platform, platform.control()) {}
    void check() const {
      if (cut) throw Error(Errc::session_lost, "the test has cut the path");
    }
    platform::Event changed;
    bool cut = false, held = false;
    std::optional<std::byte> last;
    std::optional<std::uint8_t> purpose_held;
    std::uint64_t bytes = 0;  // written so far
    std::deque<std::shared_ptr<migration::Pipe>> opened[2];
  };
  struct Way {
    ByteVector bytes;
    std::size_t read = 0;
    bool ended = false;
  };

  class End final : public migration::Pipe {
   public:
    End(std::shared_ptr<World> world, std::uint8_t purpose, std::shared_ptr<Way> in, std::shared_ptr<Way> out)
        : world_(std::move(world)), purpose_(purpose), in_(std::move(in)), out_(std::move(out)) {}
    std::uint8_t purpose() const override { return purpose_; }
    Task<std::size_t> read_some(MutableByteSpan into) override {
      while (in_->read == in_->bytes.size() && !in_->ended) {
        world_->check();
        co_await world_->changed.wait();
      }
      const std::size_t count = std::min(into.size(), in_->bytes.size() - in_->read);
      std::copy_n(in_->bytes.begin() + static_cast<std::ptrdiff_t>(in_->read), count, into.begin());
      in_->read += count;
      co_return count;
    }
    Task<void> write(ByteSpan bytes) override {
      world_->check();
      while (world_->held || world_->purpose_held == purpose_) {
        co_await world_->changed.wait();
        world_->check();
      }
      world_->held = world_->last == bytes.front();
      out_->bytes.insert(out_->bytes.end(), bytes.begin(), bytes.end());
      world_->bytes += bytes.size();
      world_->changed.notify_all();
    }
    Task<void> end() override {
      out_->ended = true;
      world_->changed.notify_all();
      co_return;
    }

   private:
    std::shared_ptr<World> world_;
    std::uint8_t purpose_;
    std::shared_ptr<Way> in_, out_;
  };

  class Side final : public migration::Pipes {
   public:
    Side(std::shared_ptr<World> world, int number) : world_(std::move(world)), number_(number) {}
    std::shared_ptr<migration::Pipe> open(migration::PipeTraits traits) override {
      world_->check();
      const auto there = std::make_shared<Way>(), back = std::make_shared<Way>();
      world_->opened[1 - number_].push_back(std::make_shared<End>(world_, traits.purpose, there, back));
      world_->changed.notify_all();
      return std::make_shared<End>(world_, traits.purpose, back, there);
    }
    Task<std::shared_ptr<migration::Pipe>> accept() override {
      const auto world = world_;
      auto& arrived = world->opened[number_];
      while (arrived.empty()) {
        world->check();
        co_await world->changed.wait();
      }
      std::shared_ptr<migration::Pipe> first = std::move(arrived.front());
      arrived.pop_front();
      co_return first;
    }

   private:
    std::shared_ptr<World> world_;
    int number_;
  };

  std::shared_ptr<World> world_;
  Side left_, right_;
};

}  // namespace dwcp::model
