// The last announced addresses of the other members. The table is kept on disk, so that a restarted agent finds the
// cluster while the host that it joined through is down. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/platform/endpoint.hpp"

namespace dwcp::node {

class AddressTable {
 public:
  static constexpr const char* file = "members";
  static constexpr std::uint8_t version = 1;
  using Endpoints = std::vector<platform::Endpoint>;

  // `configured`: the host's entry in `peers`, if it has one.
  void announce(const std::string& host, const Endpoints& announced, const Endpoints& configured);
  void forget(const std::string& host) { hosts_.erase(host); }
  // The configured addresses win, because they may select a network or pass through NAT. The exception is a host that
  // has announced them before and has moved since.
  Endpoints find(const std::string& host, const Endpoints& configured) const;
  // As find(), followed by the announced addresses if it has none of them: the host may have moved unnoticed.
  Endpoints with_fallback(const std::string& host, const Endpoints& configured) const;
  std::vector<std::string> names() const;

  ByteVector serialize() const;
  // Errors: storage_failed.
  static Result<AddressTable> parse(ByteSpan bytes);
  friend bool operator==(const AddressTable&, const AddressTable&) = default;

 private:
  struct Entry {
    Endpoints current;
    Endpoints retired;  // configured, and no longer announced
    friend bool operator==(const Entry&, const Entry&) = default;
  };
  std::map<std::string, Entry> hosts_;
};

}  // namespace dwcp::node
