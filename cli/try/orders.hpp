// What the user types while the cluster runs: lines from standard input.
#pragma once

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <string>

#include "engine/node/control/line_splitter.hpp"
#include "engine/platform/task.hpp"

namespace dwcp::cli {

class Orders {
 public:
  // `follow` gets each line, on `context`. An input that ends, or is none, is no error.
  Orders(asio::io_context& context, std::function<void(const std::string&)> follow);

 private:
  void listen();

  std::function<void(const std::string&)> follow_;
  asio::posix::stream_descriptor input_;
  asio::steady_timer pause_;
  node::LineSplitter lines_;
  std::array<char, 512> buffer_{};
};

}  // namespace dwcp::cli
