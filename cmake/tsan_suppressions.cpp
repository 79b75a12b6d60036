// Reports that ThreadSanitizer makes about libraries. Linked into every program of a tsan build.

// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming): the name is ThreadSanitizer's
extern "C" const char* __tsan_default_suppressions() {
  return
      // Asio's reference count acquires with a fence, which ThreadSanitizer does not model.
      "race:shared_target_executor::~shared_target_executor\n"
      // An exception's reference count is in libstdc++, which is not instrumented.
      "race:std::__exception_ptr::exception_ptr::_M_release\n"
      // Before 2.76, GLib passes libvirt's freed blocks between threads under a raw futex.
      "race:^g_slice_alloc0$\n"
      // xdr_opaque() discards padding into a static buffer that nothing reads.
      "race:libtirpc.so\n";
}
