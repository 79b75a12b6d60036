"""Idempotency keys and trace context for requests that change a cluster."""

from __future__ import annotations

import contextlib
import hashlib
import re
import uuid
from collections.abc import Iterator
from contextvars import ContextVar

_OPTIONS: ContextVar[tuple[str | None, str | None]] = ContextVar("dwcp.request_options", default=(None, None))


@contextlib.contextmanager
def request_options(*, idempotency_key: str | None = None, traceparent: str | None = None) -> Iterator[None]:
    """Applies to the calls in a `with` block, in this thread or task.

    :param idempotency_key: replaces the random key, so that one call can be repeated after your program restarts.
    :param traceparent: makes the calls' spans join your trace (W3C Trace Context).
    """
    if traceparent and not re.fullmatch(r"[!-~]+", traceparent):
        raise ValueError(f"traceparent is {traceparent!r}; expected 00-TRACE_ID-SPAN_ID-FLAGS")
    outer_key, outer_parent = _OPTIONS.get()
    token = _OPTIONS.set((idempotency_key or outer_key, traceparent or outer_parent))
    try:
        yield
    finally:
        _OPTIONS.reset(token)


def first_attempt_headers(method: str, target: str) -> dict[str, str]:
    """A retry sends the same headers without Dwcp-Attempt."""
    key, traceparent = _OPTIONS.get()
    headers = {"traceparent": traceparent} if traceparent else {}
    if key:  # one call may send several requests
        return headers | {"Idempotency-Key": hashlib.sha256(f"{method} {target} {key}".encode()).hexdigest()}
    return headers | {"Idempotency-Key": uuid.uuid4().hex, "Dwcp-Attempt": "1"}
