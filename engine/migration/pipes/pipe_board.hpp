// The pipes of one session: Pipes over chunks. Pieces of a pipe are put together by their offsets. What has arrived is
// released to the session when it was read, so that an unread pipe holds its writer back: the session's window is the
// bound on what is under way. An eighth of that is kept for urgent pipes.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "engine/migration/disk_comparison.hpp"
#include "engine/migration/pipes/pipe_chunks.hpp"
#include "engine/platform/event.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::migration {

class PipeBoard final : public Pipes, public DiskComparison {
 public:
  static constexpr std::size_t pipes_max = 256;  // in one session, of both sides

  // `dialed`: this side dialed the session.
  PipeBoard(platform::Platform& platform, std::shared_ptr<amst::Session> session, bool dialed);
  ~PipeBoard() override;

  std::shared_ptr<Pipe> open(PipeTraits traits) override;
  // A call that waits ends with the board.
  Task<std::shared_ptr<Pipe>> accept() override;
  bool is_encrypted() const override;
  bool is_connected() const override;
  NodeId peer() const override;

  // Takes what the session brings on pipes_channel, as long as it lives. Returns why it does no longer, which is also
  // what whoever waits here gets, or ever will. To be called once; the board outlives it.
  Task<Failure> carry();
  // How many bytes the session may have under way when a pipe that is not urgent sends more.
  void set_bulk_limit(Bytes limit);
  // While this holds, of the pipes that are not urgent only those of disks send.
  void let_disks_go_first(bool first);
  // What the path may carry, by which it is judged what to compress; 0: what streams say of it.
  void set_link(BitRate rate);
  void allow_compression(bool allowed);
  // What was written to the pipes that are not urgent, before it was compressed.
  Bytes written() const;
  // What so much of disks takes on the wire, as their contents have shrunk of late.
  Bytes on_the_wire(Bytes of_disks) const;

 private:
  class Line;
  struct Side;

  void take(amst::Delivery delivery);
  void fail(const Failure& why);

  std::shared_ptr<Side> side_;  // what outlives the board with its pipes
  PipeId next_id_;
  std::map<PipeId, std::shared_ptr<Line>> lines_;
  platform::Scope packing_;  // last: ends first
};

// As PipeBoard::carry() for a source, whose session ends with its pipes.
Task<void> lend_to_pipes(std::shared_ptr<amst::Session> session, std::shared_ptr<PipeBoard> pipes);

}  // namespace dwcp::migration
