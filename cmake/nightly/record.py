"""The results of all attempts: RECORD/PART/SHARD/ATTEMPT/{result.json,output.log,...}.

Nothing is ever rewritten, so several checkouts can share a record. An interrupted attempt has no result.json.
"""

from __future__ import annotations

import json
import tempfile
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from shard import Refusal

PASSED, FAILED, SKIPPED = "passed", "failed", "skipped"
LOG, RESULT = "output.log", "result.json"


@dataclass(frozen=True)
class Attempt:
    id: str  # the name of its directory
    commit: str | None  # None if the checkout had changes
    result: str
    reason: str
    count: int
    skipped: list[str]
    seconds: float
    ended: float  # Unix time


class Record:
    def __init__(self, directory: Path) -> None:
        self.directory = directory

    def begin(self, shard: str) -> Path:
        """Return a new directory for an attempt."""
        parent = self.directory / shard
        parent.mkdir(parents=True, exist_ok=True)
        directory = Path(tempfile.mkdtemp(prefix=time.strftime("%Y%m%d-%H%M%S-", time.gmtime()), dir=parent))
        directory.chmod(0o755)  # so that the status of root's labs needs no root
        return directory

    def finish(self, shard: str, attempt: Attempt) -> None:
        draft = self.directory / shard / attempt.id / f"{RESULT}.new"
        draft.write_text(json.dumps(asdict(attempt), indent=1) + "\n")
        draft.replace(draft.with_name(RESULT))

    def log(self, shard: str, attempt: Attempt) -> Path:
        return self.directory / shard / attempt.id / LOG

    def attempts(self, shard: str, history: Sequence[str]) -> list[Attempt]:
        """Return the attempts at these commits (newest first), from the oldest commit's first attempt on."""
        age = {commit: index for index, commit in enumerate(history)}
        found = []
        for path in (self.directory / shard).glob(f"*/{RESULT}"):
            try:
                attempt = Attempt(**json.loads(path.read_text()))
            except (ValueError, TypeError) as error:
                raise Refusal(f"{path} is damaged ({error}); delete it, and run {shard} again") from error
            if attempt.commit is not None and attempt.commit in age:
                found.append((-age[attempt.commit], attempt.ended, attempt))
        return [entry[2] for entry in sorted(found, key=lambda entry: entry[:2])]
