// How a command reaches the agent of its host: one JSON object a line over a UNIX socket.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "agent/native/descriptor.hpp"
#include "engine/base/error.hpp"
#include "engine/base/units.hpp"
#include "engine/node/control/line_splitter.hpp"
#include "engine/node/messages/control.hpp"

namespace dwcp::cli {

constexpr const char* default_control_socket = "/run/dwcp/control.sock";
constexpr std::size_t answer_size_max = 64 * 1024 * 1024;  // bytes: a thousand hosts with all they have

// While it lives, SIGINT and SIGTERM are read from a descriptor instead of ending the process.
class Interrupts {
 public:
  Interrupts();
  ~Interrupts();
  Interrupts(const Interrupts&) = delete;
  Interrupts& operator=(const Interrupts&) = delete;
  int descriptor() const { return descriptor_; }
  // Takes what came; false when nothing did.
  bool take();
  // False when it was interrupted.
  bool sleep(Duration time);

 private:
  int descriptor_ = -1;
};

class AgentConnection {
 public:
  // Throws Error(unreachable) saying what to do when no agent answers there.
  explicit AgentConnection(const std::filesystem::path& path);

  // Both throw Error(session_closed) when the agent went away.
  void send(std::string_view bytes);
  // Empty at the end of the stream. Throws Error(cancelled) when interrupted.
  std::string receive(Interrupts& interrupts);

 private:
  agent::Descriptor socket_;
};

// The agent's own error, so that a command ends with the status that it stands for.
Failure failure_of(unsigned code, const std::string& kind, const std::string& detail);

// A reply, read tolerantly because the agent may be of another version. `json` is its text, which --json prints.
template <class Message>
struct Answer : Message {
  Answer() = default;
  explicit Answer(std::string reply) : json(reply.empty() ? "{}" : std::move(reply)) {
    static_cast<Message&>(*this) = fields::decode_loosely<Message>(json);
  }
  std::string json;
};

using node::messages::ControlCall;
using node::messages::ControlJob;
using node::messages::ControlReply;
using node::messages::ControlStatus;

class ControlClient {
 public:
  // Throws Error(unreachable) saying what to do when no agent answers at `path`.
  explicit ControlClient(const std::filesystem::path& path) : connection_(path) {}

  // Throws Error: what the agent refused with, in its words; cancelled when interrupted; session_closed when the agent
  // went away.
  ControlReply ask(ControlCall call);
  // For the verbs that take no more than a VM, which may be empty for "status".
  ControlReply ask(const std::string& verb, const std::string& vm);

  // The next event of what is followed. Throws as ask().
  ControlReply next_event();
  // False when it was interrupted.
  bool sleep(Duration time) { return interrupts_.sleep(time); }

 private:
  ControlReply receive();

  Interrupts interrupts_;
  AgentConnection connection_;
  node::LineSplitter lines_{answer_size_max};
  std::uint64_t last_id_ = 0;
};

}  // namespace dwcp::cli
