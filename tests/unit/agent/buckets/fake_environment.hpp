#pragma once

#include "agent/buckets/access.hpp"

namespace dwcp::agent::buckets {

class FakeEnvironment final : public Environment {
 public:
  std::map<std::string, std::string> variables() const override { return set; }
  bool is_readable(const std::string& file) const override { return files.contains(file); }
  std::string read(const std::string& file) const override {
    if (!is_readable(file)) throw Error(Errc::not_found, file);
    return files.at(file);
  }
  std::string read_private(const std::string& file) const override { return read(file); }

  std::map<std::string, std::string> set{{"HOME", "/home"}}, files;
};

inline Configured configured(const std::string& url = "s3://box/dwcp", const std::string& file = "",
                             const std::string& endpoint = "") {
  return {{archive::parse_url(url).value(), endpoint}, file};
}

}  // namespace dwcp::agent::buckets
