// Copies history segments between hosts: continuously for durability, and from all hosts for a query.
#pragma once

#include "engine/api/http_peers.hpp"
#include "engine/api/messages/history.hpp"
#include "engine/history/store.hpp"
#include "engine/node/view/cluster.hpp"

namespace dwcp::api {

struct CollectedHistory {
  std::vector<history::Segment> segments;
  std::vector<std::string> missing;  // why hosts did not contribute
};

class HistoryPeers {
 public:
  static constexpr unsigned copies = 2;
  static constexpr Bytes query_size_max = MiB(64);

  // The references outlive this object.
  HistoryPeers(node::Cluster& cluster, HttpPeers& peers, history::Store& store)
      : cluster_(cluster), peers_(peers), store_(store) {}

  // Keeps a copy of one other host's segments, until it is cancelled. Precondition: slot < copies.
  Task<void> mirror(unsigned slot);
  // The longest version of each segment. Throws Error(bad_value) beyond query_size_max.
  Task<CollectedHistory> collect(history::Interval interval);
  // Calls `ask` for all other hosts at once, and returns why it failed for some.
  Task<std::vector<std::string>> for_each_peer(std::function<Task<void>(std::string)> ask);
  bool is_down(const std::string& host) const;

 private:
  std::string mirrored_host(unsigned slot);
  Task<history::Time> copy_from(std::string host, history::Time since);
  Task<v1::HistoryIndex> fetch_index(std::string host, history::Interval interval);
  Task<history::Segment> fetch(std::string host, std::string id, std::size_t offset);

  node::Cluster& cluster_;
  HttpPeers& peers_;
  history::Store& store_;
};

}  // namespace dwcp::api
