"""Makes the digests of an image as large as those of a huge disk (docs/disk-lookup-format.md)."""
import ctypes
import os
import random
import struct

HEADER = struct.Struct("<8s6Q")
SEGMENT_BLOCKS, BLOCK = 1 << 16, 4096


def pad(path, data_bytes):
    """Inserts random keys before the real ones. Their edges are zero, and stay holes of the file."""
    xxh3 = ctypes.CDLL("libxxhash.so.0").XXH3_64bits_withSeed
    xxh3.argtypes, xxh3.restype = (ctypes.c_char_p, ctypes.c_size_t, ctypes.c_uint64), ctypes.c_uint64
    draw, edges = random.Random(1), bytes(8 * SEGMENT_BLOCKS)
    with open(path, "r+b") as file:
        *unchanged, blocks, end = HEADER.unpack(file.read(HEADER.size))
        start = file.seek(HEADER.size + 8)
        real = file.read(end - start)
        file.truncate(file.seek(start))
        while blocks * BLOCK < data_bytes:
            blocks += SEGMENT_BLOCKS
            number, keys = blocks // SEGMENT_BLOCKS + 1, draw.randbytes(len(edges))
            hashes = (xxh3(column, len(column), number) for column in (keys, edges))
            file.write(struct.pack("<IIQQ", number, SEGMENT_BLOCKS, *hashes) + keys)
            file.seek(len(edges), os.SEEK_CUR)
        file.write(real)
        header = HEADER.pack(*unchanged, blocks, file.tell())
        file.seek(0)
        file.write(header + struct.pack("<Q", xxh3(header, len(header), 0)))
        file.flush()
        os.fsync(file.fileno())
