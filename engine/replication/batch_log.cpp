#include "engine/replication/batch_log.hpp"

#include "engine/base/checksum.hpp"
#include "engine/replication/fields.hpp"
#include "engine/security/digest.hpp"
#include "engine/security/message_cipher.hpp"

namespace dwcp::replication {
namespace {

constexpr std::size_t record_header_size = 8, record_size_max = MiB(4).value, salt_size = 16;
constexpr std::size_t seal_overhead = salt_size + security::MessageCipher::tag_size;
constexpr unsigned log_reads_max = 3;

Error damaged_log() { return {Errc::checksum_mismatch, "a replication log in the spool directory is damaged"}; }

security::Secret record_key(ByteSpan key, ByteSpan sealed) {
  return security::sha256_of(FieldWriter().put_bytes(key).put_bytes(sealed.first(salt_size)).take());
}

ByteVector seal(platform::Platform& platform, ByteSpan key, ByteSpan plain) {
  ByteVector sealed(plain.size() + seal_overhead);
  platform.entropy(MutableByteSpan(sealed).first(salt_size));
  const asio::const_buffer piece(plain.data(), plain.size());
  security::MessageSealer(record_key(key, sealed)).seal({&piece, 1}, 0, MutableByteSpan(sealed).subspan(salt_size));
  return sealed;
}

ByteVector unseal(ByteSpan key, ByteSpan sealed) {
  if (sealed.size() <= seal_overhead) throw damaged_log();
  ByteVector plain(sealed.size() - seal_overhead);
  security::MessageOpener(record_key(key, sealed)).open(sealed.subspan(salt_size), 0, plain);
  return plain;
}

template <class T>
Task<T> read_repeatedly(std::function<Task<T>()> read) {
  for (unsigned reads = 1;; ++reads) {
    try {
      co_return co_await read();
    } catch (const Error& error) {
      if (error.code() != Errc::checksum_mismatch || reads == log_reads_max) throw;
    }
  }
}

}  // namespace

Task<SpoolKeys> spool_keys(Replicating& hypervisor, Manifest manifest) {
  SpoolKeys keys;
  for (std::size_t disk = 0; disk < manifest.disks.size(); ++disk)
    if (manifest.disks[disk].encrypted) keys[manifest.disks[disk].name] = co_await hypervisor.spool_key(manifest, disk);
  co_return keys;
}

Task<std::uint64_t> BatchLog::append(Batch batch) {
  if (keys_.contains(batch.disk)) batch.payload = seal(platform_, keys_.at(batch.disk), batch.payload);
  const ByteVector body = serialize(batch);
  const ByteVector record =
      FieldWriter().put(static_cast<std::uint32_t>(body.size())).put(crc32c(body)).put_bytes(body).take();
  co_await file_->write_at(size_, record);
  co_return std::exchange(size_, size_ + record.size());
}

Task<void> BatchLog::append_or_count(Batch batch) {
  const Bytes size(record_header_size + batch.payload.size() + seal_overhead);
  try {
    if (!overflow_) co_await append(std::move(batch));
  } catch (const Error& error) {
    if (error.code() != Errc::storage_full) throw;
    overflow_ = Overflow{Failure(error.code(), error.detail())};
  }
  if (overflow_) overflow_->unwritten += size;
}

Task<ByteVector> BatchLog::read_exactly(std::uint64_t offset, std::size_t length) {
  if (length > record_size_max || offset + length > size_) throw damaged_log();
  ByteVector bytes(length);
  const std::size_t count = co_await file_->read_at(offset, bytes);
  if (count != length) throw damaged_log();
  co_return bytes;
}

Task<std::vector<std::uint64_t>> BatchLog::offsets() {
  return read_repeatedly<std::vector<std::uint64_t>>([this] { return read_offsets(); });
}

Task<Batch> BatchLog::read(std::uint64_t offset) {
  return read_repeatedly<Batch>([this, offset] { return read_record(offset); });
}

Task<std::vector<std::uint64_t>> BatchLog::read_offsets() {
  std::vector<std::uint64_t> offsets;
  for (std::uint64_t offset = 0; offset < size_;) {
    offsets.push_back(offset);
    const ByteVector header = co_await read_exactly(offset, record_header_size);
    const auto length = load_le<std::uint32_t>(header.data());
    if (length == 0) throw damaged_log();
    offset += record_header_size + length;
    if (offset > size_) throw damaged_log();
  }
  co_return offsets;
}

Task<Batch> BatchLog::read_record(std::uint64_t offset) {
  const ByteVector header = co_await read_exactly(offset, record_header_size);
  FieldReader fields(header);
  const ByteVector body = co_await read_exactly(offset + record_header_size, fields.get<std::uint32_t>());
  auto batch = deserialize<Batch>(body);
  if (!batch || crc32c(body) != fields.get<std::uint32_t>()) throw damaged_log();
  if (keys_.contains(batch->disk)) batch->payload = unseal(keys_.at(batch->disk), batch->payload);
  co_return std::move(*batch);
}

}  // namespace dwcp::replication
