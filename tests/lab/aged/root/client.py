"""Runs in an aged guest: its requests, its heap, and the check of its page cache."""
import ctypes
import http.client
import mmap
import os
import random
import sys
import threading
import time
import urllib.parse
import zlib
from collections.abc import Iterator

PAGE, CHUNK = 4096, 1 << 20
MAP_NORESERVE = 0x4000
INTERVAL_S = 0.05
HEAP_BYTES = 560 << 20


def turns() -> Iterator[None]:
    while True:
        time.sleep(INTERVAL_S)
        yield


def request_files() -> None:
    files = open("/run/files").read().splitlines()
    server = http.client.HTTPConnection("127.0.0.1")
    for _ in turns():
        server.request("GET", urllib.parse.quote(random.choice(files)), headers={"Range": "bytes=0-65535"})
        reply = server.getresponse()
        reply.read()
        if reply.status not in (200, 206):
            sys.exit(f"GUEST error: nginx answers {reply.status}")


def print_statements(first: int, end: int) -> None:
    for _ in turns():
        statement = "UPDATE notes SET visits = visits + 1" if random.random() < 0.1 else "SELECT body FROM notes"
        print(f"{statement} WHERE id = {random.randrange(first, end)};", flush=True)


def hold_heap() -> None:
    words = open("/usr/share/dict/words").read().split()

    def record(number: int) -> tuple[int, dict[str, object], str]:
        text = " ".join(random.choices(words, k=12))
        return zlib.crc32(text.encode()), {"id": number, "score": random.random(), "tags": text.split()}, text

    def resident() -> int:
        return int(open("/proc/self/statm").read().split()[1]) * PAGE

    def answer(text: object) -> None:
        with open("/run/heap-answer", "w") as pipe:
            print(text, file=pipe)

    def check() -> None:
        while open("/run/heap-ask").read():
            answer(sum(zlib.crc32(text.encode()) != digest or fields["tags"] != text.split()
                       for digest, fields, text in heap[::4]))

    heap: list[tuple[int, dict[str, object], str]] = []
    while resident() < HEAP_BYTES:
        heap += [record(len(heap) + number) for number in range(10_000)]
    answer("ready")
    threading.Thread(target=check, daemon=True).start()
    for _ in turns():
        number = random.randrange(len(heap))
        heap[number] = record(number)


def compare_cached(path: str, direct: mmap.mmap, libc: ctypes.CDLL) -> tuple[int, int]:
    """Returns how many of the file's pages are cached, and how many pieces with such pages differ from the disk."""
    size = os.path.getsize(path)
    with open(path, "rb") as file, mmap.mmap(file.fileno(), 0, mmap.MAP_PRIVATE | MAP_NORESERVE) as mapped:
        present = ctypes.create_string_buffer(-(-size // PAGE))
        libc.mincore(ctypes.byref(ctypes.c_char.from_buffer(mapped)), ctypes.c_size_t(size), present)
        flags, wrong = present.raw, 0
        disk = os.open(path, os.O_RDONLY | os.O_DIRECT)

        def differs(at: int) -> bool:
            count = os.preadv(disk, [direct], at)
            return os.pread(file.fileno(), CHUNK, at) != direct[:count]
        for at in range(0, size, CHUNK):
            if any(flags[at // PAGE:(at + CHUNK) // PAGE]):
                wrong += differs(at) and differs(at)  # the database may have written in between
        os.close(disk)
    return sum(flag & 1 for flag in flags), wrong


def check_cache(directories: list[str]) -> None:
    libc, direct = ctypes.CDLL(None), mmap.mmap(-1, CHUNK)
    cached = wrong = 0
    for directory in directories:
        for parent, _, names in os.walk(directory):
            for path in (os.path.join(parent, name) for name in names):
                if not os.path.islink(path) and os.path.isfile(path) and os.path.getsize(path) >= 16 * PAGE:
                    pages, pieces = compare_cached(path, direct, libc)
                    cached, wrong = cached + pages, wrong + pieces
    print(f"cached_pages={cached} wrong_pieces={wrong}")


if __name__ == "__main__":
    command, *arguments = sys.argv[1:]
    if command == "files":
        request_files()
    elif command == "sql":
        print_statements(*map(int, arguments))
    elif command == "heap":
        hold_heap()
    else:
        check_cache(arguments)
