"""Samples of perf, sorted by what they were spent on."""
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[5] / "bench/peers/migration"))
import causes  # noqa: E402

RECEIVING = """\
\tffffffff823e9cce rep_movs_alternative ([kernel.kallsyms])
\tffffffff81858e13 __x64_sys_recvmsg ([kernel.kallsyms])
\t          108f36 __libc_recvmsg (/usr/lib/x86_64-linux-gnu/libc.so.6)
"""
FAULT = "\tffffffff81000cb2 asm_exc_page_fault ([kernel.kallsyms])\n"
ZSTD = "\t           27c60 [unknown] (/usr/lib/x86_64-linux-gnu/libzstd.so.1.5.4)\n"
OURS = "\t          96c620 dwcp::amst::(anonymous namespace)::TlsTransport::shake_hands (/usr/bin/dwcp)\n"


def counted(*samples):
    script = "\n" + "\n\n".join(samples)
    return {name: round(seconds * causes.SAMPLES_PER_S) for name, seconds in causes.seconds_by_cause(script).items()}


class Causes(unittest.TestCase):
    def test_every_sample_counts_once_and_the_largest_cause_is_first(self):
        self.assertEqual(list(counted(ZSTD, RECEIVING, RECEIVING).items()), [("kernel: sockets, mostly copying", 2), ("zstd and lz4", 1)])

    def test_a_fault_inside_of_a_system_call_is_fresh_memory(self):
        self.assertEqual(counted(FAULT + RECEIVING), {"kernel: fresh memory": 1})

    def test_outside_of_the_kernel_only_the_innermost_frame_counts(self):
        self.assertEqual(counted(OURS + ZSTD), {"the rest of the agent": 1})

    def test_no_samples(self):
        self.assertEqual(counted(), {})


if __name__ == "__main__":
    unittest.main()
