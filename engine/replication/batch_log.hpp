// A file of batches: a spool or an undo log. Its valid length is stored elsewhere.
//
//   record  length u32, CRC-32C u32, Batch
//
// The payload of an encrypted disk is a 16-byte salt and AES-GCM ciphertext, under SHA-256(disk key, salt).
#pragma once

#include "engine/replication/batch.hpp"

namespace dwcp::replication {

using SpoolKeys = std::map<std::string, ByteVector>;  // by disk; encrypted ones only

Task<SpoolKeys> spool_keys(Replicating& hypervisor, Manifest manifest);

class BatchLog {
 public:
  BatchLog(platform::Platform& platform, std::shared_ptr<platform::File> file, SpoolKeys keys, std::uint64_t size)
      : platform_(platform), file_(std::move(file)), keys_(std::move(keys)), size_(size) {}

  std::uint64_t size() const { return size_; }
  // Returns the record's offset. Calls do not overlap.
  Task<std::uint64_t> append(Batch batch);
  // As append(), but once the disk is full it only counts, so that the caller learns how much space the log lacks.
  Task<void> append_or_count(Batch batch);
  struct Overflow {
    Failure failure;
    Bytes unwritten{0};
  };
  // If there is one, the log is incomplete.
  const std::optional<Overflow>& overflow() const { return overflow_; }
  Task<void> sync() { return file_->sync(); }
  // These throw Error(checksum_mismatch) if the file is damaged, in several reads.
  Task<std::vector<std::uint64_t>> offsets();
  Task<Batch> read(std::uint64_t offset);

 private:
  Task<std::vector<std::uint64_t>> read_offsets();
  Task<Batch> read_record(std::uint64_t offset);
  Task<ByteVector> read_exactly(std::uint64_t offset, std::size_t length);

  platform::Platform& platform_;
  std::shared_ptr<platform::File> file_;
  SpoolKeys keys_;
  std::uint64_t size_;
  std::optional<Overflow> overflow_;
};

}  // namespace dwcp::replication
