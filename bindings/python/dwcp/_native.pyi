"""Types of the extension. Use it through dwcp.hde and dwcp.QemuStream."""

from collections.abc import Iterable
from typing import Any, Protocol, TypeAlias

from _typeshed import ReadableBuffer

class _ArrayLike(Protocol):
    """NumPy's arrays, for type checkers that do not know that they are buffers."""

    @property
    def __array_interface__(self) -> dict[str, Any]: ...

BufferLike: TypeAlias = ReadableBuffer | _ArrayLike | Batch | Decoder | Page

PAGE_SIZE: int
CODECS: tuple[str, ...]
PAGE_CLASSES: tuple[str, ...]
BUILD: str

class ClassTotals:
    """Pages and bytes of one class of pages."""

    def __init__(self, pages: int = ..., bytes_in: int = ..., bytes_out: int = ...) -> None: ...
    def __add__(self, other: ClassTotals) -> ClassTotals: ...
    @property
    def pages(self) -> int:
        """Pages of the class."""
    @property
    def bytes_in(self) -> int:
        """Input bytes: 4096 per page."""
    @property
    def bytes_out(self) -> int:
        """Encoded bytes, excluding the batch directory."""

class Batch:
    """An encoded batch of pages. Its buffer is the wire payload; bytes(batch) copies it."""

    def __buffer__(self, flags: int, /) -> memoryview: ...
    def __bytes__(self) -> bytes: ...
    def __len__(self) -> int: ...
    @property
    def payload(self) -> memoryview:
        """The wire payload, as a read-only view."""
    @property
    def id(self) -> int:
        """Sequence number within the encoder, starting at 1."""
    @property
    def codec(self) -> str:
        """The codec used."""
    @property
    def pages(self) -> int:
        """Number of pages."""
    @property
    def size(self) -> int:
        """Payload size in bytes."""
    @property
    def classes(self) -> dict[str, ClassTotals]:
        """How the pages were encoded, by class, in the order of PAGE_CLASSES."""
    @property
    def overhead(self) -> int:
        """Bytes of the header, the directory and the checksums."""
    @property
    def matched(self) -> int:
        """Bytes of content matched in earlier batches."""

class Encoder:
    """The sending side: classifies pages against what the receiver acknowledged, and packs them."""

    def __init__(self, *, deltas: int = ..., retention: int = ..., window: int = ...) -> None:
        """Budgets in bytes: delta bases, batches in flight, and the match window."""
    def encode(
        self,
        content: BufferLike,
        *,
        block: int = ...,
        first: int = ...,
        version: int | None = ...,
        codec: str = ...,
        windowed: bool = ...,
    ) -> Batch:
        """Encodes 1 to 1000 consecutive pages from `content`, as pages first, first + 1... of `block`."""
    def acknowledge(self, batch: int) -> None:
        """The receiver has applied the batch of this id."""
    @property
    def digest(self) -> str:
        """Digest of the latest content of all pages: 32 hexadecimal digits."""
    @property
    def cached(self) -> int:
        """Bytes held as delta bases."""
    @property
    def under_way(self) -> int:
        """Number of unacknowledged batches."""

class Rejected:
    """A page that was not applied; the sender must be asked for it."""

    @property
    def index(self) -> int:
        """Index of the page in its block."""
    @property
    def version(self) -> int:
        """Version of the page."""
    @property
    def reason(self) -> str:
        """ "missing_base" or "checksum"."""

class Report:
    """The result of applying a batch."""

    @property
    def batch(self) -> int:
        """The batch id, for Encoder.acknowledge()."""
    @property
    def applied(self) -> int:
        """Pages that were written, or were unchanged."""
    @property
    def superseded(self) -> int:
        """Pages that were dropped: the same or a newer version had been applied."""
    @property
    def rejected(self) -> list[Rejected]:
        """Pages that were not applied."""

class Decoder:
    """The receiving side of one block of pages, all zero at first. Its buffer is the memory."""

    def __init__(self, pages: int, *, block: int = ..., window: int = ...) -> None:
        """`pages`: 1 to 2**28. `window` is the encoder's, in bytes."""
    def __buffer__(self, flags: int, /) -> memoryview: ...
    def __bytes__(self) -> bytes: ...
    def decode(self, batch: BufferLike) -> Report:
        """Verifies a batch and writes its pages. Batches may come in any order and more than once."""
    @property
    def memory(self) -> memoryview:
        """The block's bytes, read-only and not copied; they change with the next batch."""
    @property
    def digest(self) -> str:
        """Equals Encoder.digest when everything has arrived: 32 hexadecimal digits."""

class RamBlock:
    """A block of the guest's RAM."""

    @property
    def name(self) -> str:
        """Such as "pc.ram"."""
    @property
    def length(self) -> int:
        """Bytes, a multiple of 4096."""
    @property
    def pages(self) -> int:
        """Pages of 4096 bytes."""

class Page:
    """A page from the stream. Its buffer holds the content, even for a zero page."""

    def __buffer__(self, flags: int, /) -> memoryview: ...
    def __bytes__(self) -> bytes: ...
    def __len__(self) -> int: ...
    @property
    def content(self) -> memoryview:
        """4096 bytes, read-only and not copied."""
    @property
    def block(self) -> int:
        """Position of its block in StreamReader.blocks."""
    @property
    def index(self) -> int:
        """Index of the page in its block."""
    @property
    def zero(self) -> bool:
        """Whether the stream marked it as a zero page."""

class StreamReader:
    """Parses QEMU's migration stream (RAM, versions 7.2 to 10), in pieces of any size."""

    def __init__(self, huge_page_blocks: Iterable[str] = ...) -> None:
        """`huge_page_blocks`: names of blocks on huge pages, where post-copy is on."""
    def feed(self, data: BufferLike) -> list[Page]:
        """Consumes `data` and returns the pages that it completes, in the stream's order."""
    def finish(self) -> None:
        """Signals the end of the stream. Raises EngineError if it is truncated."""
    @property
    def blocks(self) -> list[RamBlock]:
        """The RAM blocks in stream order; empty until the block list has been read."""
    @property
    def opaque(self) -> dict[str, int]:
        """Non-page bytes, by part: prefix, between, tail."""
    @property
    def position(self) -> int:
        """Bytes consumed so far."""
    @property
    def sections(self) -> int:
        """Completed RAM sections, excluding the final one."""
    @property
    def ram_ended(self) -> bool:
        """Whether all pages have been read."""
    @property
    def unreadable(self) -> str | None:
        """The section that made the rest unreadable; normally None."""

def compressed_size(data: BufferLike, codec: str) -> int:
    """Compressed size of a buffer in bytes, or the buffer's own size when it does not shrink."""

def digest(memory: BufferLike, *, block: int = ..., first: int = ...) -> str:
    """The digest of a memory (a multiple of 4096 bytes), as Encoder and Decoder have it for the same pages."""
