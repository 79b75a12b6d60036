// Reports that ThreadSanitizer makes about libraries. Linked into every program of a tsan build.

// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming): the name is ThreadSanitizer's
extern "C" const char* __tsan_default_suppressions() {
  return
      // Asio's reference count acquires with a fence, which ThreadSanitizer does not model.
      "race:shared_target_executor::~shared_target_executor\n"
      // An exception's reference count is in libstdc++, which is not instrumented.
      "race:std::__exception_ptr::exception_ptr::_M_release\n"
      // GLib, which libvirt uses, locks with raw futexes and counts references with uninstrumented atomics. So the
      // last owner of a libvirt object seems to destroy its mutex too early. Our std::mutex makes no such call.
      "race:libglib-2.0.so\n"
      "race_top:pthread_mutex_destroy$\n"
      // xdr_opaque() discards padding into a static buffer that nothing reads.
      "race:libtirpc.so\n";
}
