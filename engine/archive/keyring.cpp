#include "engine/archive/keyring.hpp"

#include <set>

#include "engine/archive/guests.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::archive {
namespace {

constexpr const char* header_object = "dwcp-archive";
constexpr const char *keys_directory = "keys/", *key_mirrors_directory = "key-mirrors/";
constexpr std::size_t points_tried_per_guest = 4, points_tried_max = 64;

std::string keys_of(const std::string& data_fingerprint) { return keys_directory + data_fingerprint + "-"; }
std::string key_name(const Key& data_key, const Key& wrapping) {
  return fingerprint(data_key) + "-" + fingerprint(wrapping);
}
// The mirror is removed first, or a writer would rebuild the original from it.
std::array<std::string, 2> key_objects(const std::string& name) {
  return {key_mirrors_directory + name, keys_directory + name};
}

Slice header_for(unsigned version, const Key& data_key) {
  return Slice::copy_of(as_bytes(to_text(FormatHeader{version, fingerprint(data_key)})));
}

DataKey wrapped_by(const Client& client, const Key& wrapping, const Key& data_key) {
  return {data_key, wrap_key(wrapping, data_key, random_salt(client.platform()))};
}

Task<std::optional<Key>> read_key_object(const Client& client, std::string name, Key wrapping) {
  const std::optional<Slice> stored = co_await client.find(std::move(name));
  co_return stored ? unwrap_key(wrapping, stored->bytes()) : std::nullopt;
}

// Returns once the stored object is known to yield the data key.
Task<void> store_key_object(const Client& client, std::string name, Key data_key, Key wrapping) {
  const std::function<Task<void>()> store = [&]() -> Task<void> {
    std::optional<Key> stored = co_await read_key_object(client, name, wrapping);
    if (stored == data_key) co_return;
    const Slice wrapped = Slice::adopt(wrapped_by(client, wrapping, data_key).wrapped);
    co_await client.put(name, wrapped);
    stored = co_await read_key_object(client, name, wrapping);
    if (stored != data_key) throw Error(Errc::checksum_mismatch, "object " + client.url_of(name) + " is damaged");
  };
  co_await client.reread(store);
}

Task<void> store_key(const Client& client, Key data_key, Key wrapping) {
  const auto objects = key_objects(key_name(data_key, wrapping));
  for (const std::string& object : objects) co_await store_key_object(client, object, data_key, wrapping);
}

Task<void> remove_key(const Client& client, Key data_key, Key wrapping) {
  const auto objects = key_objects(key_name(data_key, wrapping));
  for (const std::string& object : objects) {
    co_await client.remove(object);
    const bool kept = co_await client.exists(object);
    if (kept) throw Error(ErrorKind::storage_refused, "the server kept " + client.url_of(object));
  }
}

// One search for a bucket's data key.
class KeySearch {
 public:
  explicit KeySearch(const Client& client) : client_(client), own_(client.bucket().key) {}

  // Throws Error unless it finds the key, or the prefix has neither a header nor points.
  Task<void> run() {
    const std::function<Task<void>()> read = std::bind_front(&KeySearch::read_index, this);
    const Failure failure = co_await replication::attempt(client_.reread(read));
    if (failure.code && failure.code != Errc::checksum_mismatch) throw Error(failure);
    from_index = found.has_value();
    if (from_index) co_return;
    if (header && header->version > format_version)
      throw Error(Errc::version_mismatch, client_.url_of(header_object) + " is from a newer version of dwcp");
    co_await recover();
    if (found || (!has_header && points_tried_ == 0)) co_return;
    if (!header && points_tried_ == 0)
      throw Error(Errc::version_mismatch,
                  client_.url_of(header_object) + " is damaged; delete it, or use another prefix");
    const FormatHeader named = header.value_or(FormatHeader());
    co_await refuse_key(named.key);
  }

  std::optional<DataKey> found;
  bool from_index = false, has_header = false;
  std::optional<FormatHeader> header;  // none: missing or damaged

 private:
  DataKey named_by_header(const Key& key) const {
    return header->version == 1 ? DataKey{key} : wrapped_by(client_, own_, key);
  }

  Task<void> read_index() {
    const std::optional<Slice> stored = co_await client_.find(header_object);
    has_header = stored.has_value();
    if (!stored) co_return header.reset();
    header = parse_header(as_text(stored->bytes()));
    if (header && header->version == 1 && header->key == fingerprint(own_)) {
      found = DataKey{own_};
    } else if (header && header->version <= format_version) {
      const std::optional<Key> key = co_await read_key_object(client_, keys_of(header->key) + fingerprint(own_), own_);
      if (key && fingerprint(*key) == header->key) found = named_by_header(*key);
    }
    if (!found) throw Error(Errc::checksum_mismatch, "the header and the key do not match");
  }

  // A key counts if it opens a point, or if the header names it.
  Task<void> recover() {
    candidates_ = {own_};
    if (const auto& known = client_.bucket().data_key) candidates_.push_back(known->key);
    std::set<std::string> names;
    co_await read_candidates(keys_directory, names);
    co_await read_candidates(key_mirrors_directory, names);
    for (const Key& key : candidates_)
      if (header && header->key == fingerprint(key)) found = named_by_header(key);
    const std::vector<std::string> uuids = co_await list_uuids(client_);
    for (const std::string& uuid : uuids)
      if (!found && points_tried_ < points_tried_max) co_await try_points_of(uuid);
    if (!found) co_return;
    const std::string data_fingerprint = fingerprint(found->key);
    const auto is_of_found = [&](const std::string& name) { return name.starts_with(data_fingerprint); };
    const bool is_retired = std::ranges::any_of(names, is_of_found) && !names.contains(key_name(found->key, own_));
    if (is_retired) co_await refuse_key(data_fingerprint);
  }

  Task<void> read_candidates(std::string directory, std::set<std::string>& all_names) {
    const std::vector<std::string> names = co_await client_.list(directory);
    all_names.insert(names.begin(), names.end());
    for (const std::string& name : names) {
      if (!name.ends_with("-" + fingerprint(own_))) continue;
      const std::optional<Key> key = co_await read_key_object(client_, directory + name, own_);
      if (key) candidates_.push_back(*key);
    }
  }

  Task<void> try_points_of(std::string uuid) {
    const std::string directory = uuid + "/points/";
    const std::vector<std::string> names = co_await client_.list(directory);
    const std::vector<Sequence> points = sequences_in(names);
    for (std::size_t i = 0; i < std::min(points.size(), points_tried_per_guest) && !found; ++i, ++points_tried_) {
      const std::string name = directory + name_of(points[points.size() - 1 - i]);
      const std::optional<Slice> object = co_await client_.find(name);
      if (!object) continue;
      const ByteSpan wrapped = wrapped_key_in(object->bytes());
      std::vector<Key> keys = candidates_;
      if (const std::optional<Key> embedded = unwrap_key(own_, wrapped)) keys.push_back(*embedded);
      for (const Key& key : keys)
        if (open_point(Cipher(key, uuid), name, object->bytes()))
          found = wrapped.empty() && key == own_ ? DataKey{key} : wrapped_by(client_, own_, key);
    }
  }

  Task<void> refuse_key(std::string data_fingerprint) const {
    std::vector<std::string> keys = co_await client_.list(keys_of(data_fingerprint));
    if (keys.empty() && header && header->version == 1) keys.push_back(header->key);
    std::string text;
    for (const std::string& key : keys) text += (text.empty() ? "key " : " or ") + key;
    throw Error(ErrorKind::not_permitted, wrong_key + client_.bucket().url.text + " is encrypted with " +
                                              (text.empty() ? "another key" : text) + ", and the key file holds key " +
                                              fingerprint(own_));
  }

  const Client& client_;
  const Key own_;
  std::vector<Key> candidates_;
  std::size_t points_tried_ = 0;
};

// The key object comes first, so that a header never names a key that is not stored. Of several hosts, one wins.
Task<void> set_up_prefix(const Client& client) {
  Key key{};
  client.platform().entropy(key);
  if (const auto& known = client.bucket().data_key) key = known->key;  // uploads with it may be in progress
  co_await store_key(client, key, client.bucket().key);
  const Slice header = header_for(format_version, key);
  co_await client.create(header_object, header);
  co_await unlock(client);
  if (client.bucket().data_key->key != key) co_await replication::attempt(remove_key(client, key, client.bucket().key));
}

// A mistyped prefix must not be set up.
Task<void> open_existing(Client client) { co_await unlock(std::move(client)); }

// For a rotation that is repeated because its answer was lost. Any other key that still opens the bucket may be the one
// that the operator wanted to retire.
Task<std::optional<KeyRotation>> completed_rotation(Client client, Key next) {
  auto bucket = std::make_shared<Bucket>(client.bucket());
  bucket->key = next;
  bucket->data_key.reset();
  const Client with_next(client.platform(), bucket);
  const Failure locked = co_await replication::attempt(open_existing(with_next));
  if (locked.code) co_return std::nullopt;
  const Key data_key = bucket->data_key->key;
  KeyRotation rotation;
  rotation.keys = co_await with_next.list(keys_of(fingerprint(data_key)));
  rotation.old_key_is_data_key = data_key == client.bucket().key;
  if (rotation.keys.size() != 1 || rotation.keys.front() != fingerprint(next)) co_return std::nullopt;
  co_return rotation;
}

}  // namespace

Task<bool> unlock(Client client) {
  KeySearch search(client);
  co_await search.run();
  if (!search.found)
    throw Error(Errc::not_found, client.bucket().url.text + " holds no recovery points; check the URL's prefix");
  client.bucket().data_key = search.found;
  co_return search.from_index;
}

Task<void> prepare_for_writing(Client client) {
  KeySearch search(client);
  co_await search.run();
  if (!search.found) co_return co_await set_up_prefix(client);
  const DataKey found = *search.found;
  client.bucket().data_key = found;
  if (search.from_index) co_return;
  if (!found.wrapped.empty() || found.key != client.bucket().key)
    co_await store_key(client, found.key, client.bucket().key);
  const Slice header = header_for(found.wrapped.empty() ? 1 : format_version, found.key);
  if (!search.has_header)
    co_await client.create(header_object, header);
  else if (!search.header)
    co_await client.put(header_object, header);
  client.platform().record("replication.archive_index_rebuilt", {{"url", client.bucket().url.text}});
}

Task<bool> lacks_key_mirror(Client client) {
  const Key data_key = client.bucket().data_key.value().key, own = client.bucket().key;
  if (data_key == own) co_return false;
  const std::optional<Key> key = co_await read_key_object(client, key_mirrors_directory + key_name(data_key, own), own);
  co_return key != data_key;
}

Task<void> store_key_mirror(Client client) {
  co_await unlock(client);  // a key that has just been retired must stay so
  co_await store_key(client, client.bucket().data_key->key, client.bucket().key);
}

Task<void> upgrade_format(Client client) {
  co_await prepare_for_writing(client);
  const DataKey current = *client.bucket().data_key;
  if (!current.wrapped.empty()) co_return;
  co_await store_key(client, current.key, client.bucket().key);
  const Slice header = header_for(format_version, current.key);
  co_await client.put(header_object, header);
  co_await unlock(client);
  if (client.bucket().data_key->wrapped.empty())
    throw Error(ErrorKind::storage_refused, "the server ignored the new version of " + client.url_of(header_object));
}

Task<KeyRotation> rotate_key(Client client, Key next, bool keep_old) {
  const Key old = client.bucket().key;
  if (next == old)
    throw Error(Errc::bad_value, "both key files hold the same key; create one with 'openssl rand -hex 32'");
  const Failure locked = co_await replication::attempt(open_existing(client));
  if (locked.code) {
    std::optional<KeyRotation> done;
    if (!keep_old && locked.detail.starts_with(wrong_key)) done = co_await completed_rotation(client, next);
    if (!done) throw Error(locked);
    co_return *done;
  }
  co_await prepare_for_writing(client);
  const Key data_key = client.bucket().data_key->key;
  co_await store_key(client, data_key, old);
  co_await store_key(client, data_key, next);
  if (!keep_old) {
    const std::function<Task<void>()> retire = [&]() -> Task<void> {
      co_await upgrade_format(client);
      co_await remove_key(client, data_key, old);
    };
    const Failure failure = co_await replication::attempt(retire());
    if (failure.code)
      throw Error(ErrorKind::storage_refused,
                  "the new key opens the bucket, but so does the old one: " + failure.detail +
                      "; in an immutable bucket, repeat this command after the retention period");
  }
  KeyRotation rotation;
  rotation.keys = co_await client.list(keys_of(fingerprint(data_key)));
  rotation.old_key_is_data_key = data_key == old;
  co_return rotation;
}

}  // namespace dwcp::archive
