// A bucket's format header, and its data key, which is stored twice for each key file that opens the bucket.
#pragma once

#include "engine/archive/client.hpp"

namespace dwcp::archive {

// Begins the message with which a key is refused.
constexpr const char* wrong_key = "wrong key: ";

// Sets Bucket::data_key. If the header or the key object is lost, the points supply the key, and this returns false.
// Throws Error: not_found, version_mismatch, refused (the wrong key).
Task<bool> unlock(Client client);
// The same, but it sets up an empty prefix, and stores lost objects again. Otherwise it writes nothing.
Task<void> prepare_for_writing(Client client);
// Whether the second copy of the key object is missing or damaged. The bucket is unlocked.
Task<bool> lacks_key_mirror(Client client);
Task<void> store_key_mirror(Client client);
// Raises a bucket of format version 1 to version 2, which agents of dwcp 0.3.0 refuse. It rewrites the header.
Task<void> upgrade_format(Client client);

struct KeyRotation {
  std::vector<std::string> keys;     // the fingerprints of those that open the bucket now
  bool old_key_is_data_key = false;  // as in all buckets that dwcp 0.3.0 has set up
};
// Lets `next` open the bucket, and unless `keep_old`, retires the client's key. No point or pack is written.
// One of the two keys opens the bucket after every step, and a repetition completes an interrupted rotation.
Task<KeyRotation> rotate_key(Client client, Key next, bool keep_old);

}  // namespace dwcp::archive
