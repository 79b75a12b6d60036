"""The package's exceptions. All derive from :class:`dwcp.Error`.

Every class can be pickled, so that a worker's error reaches the caller.
"""

from __future__ import annotations

from typing import Any, NamedTuple

from ._printable import printable


class Error(Exception):
    """Base class of this package's exceptions."""


class MissingPackage(Error):
    """The operation requires a Python package that is not installed."""

    def __init__(self, package: str, purpose: str, debian: str) -> None:
        super().__init__(package, purpose, debian)
        self.package = package

    def __str__(self) -> str:
        package, purpose, debian = self.args
        return f"{purpose} needs the Python package '{package}' (on Debian: apt-get install {debian})"


class ProgramNotFound(Error):
    """The `dwcp` program was not found; `tried` lists the locations searched."""

    def __init__(self, tried: tuple[str, ...]) -> None:
        super().__init__(tried)
        self.tried = tried

    def __str__(self) -> str:
        places = "".join(f"\n  {place}" for place in self.tried)
        return f"the program dwcp was not found; set DWCP_PROGRAM to its path. Searched:{places}"


class Problem(NamedTuple):
    """One validation error in a scenario."""

    file: str
    """The file, or the override (`--set KEY=VALUE`) that is wrong; empty when no place was named."""
    line: int | None
    """From 1; None where the problem is not in a file."""
    column: int | None
    """From 1; None where the problem is not in a file."""
    message: str

    def __str__(self) -> str:
        place = self.file if self.line is None else f"{self.file}:{self.line}:{self.column}"
        return f"{place}: {self.message}" if place else self.message


class ScenarioError(Error):
    """A scenario that is not valid. `file`, `line`, `column` and `message` are those of the first of `problems`.

    The lines of a scenario that was made in code are those of `text`, which is how it was given to the program.
    """

    def __init__(self, problems: tuple[Problem, ...], text: str | None = None) -> None:
        super().__init__(problems, text)
        self.problems = problems
        self.text = text
        self.file, self.line, self.column, self.message = problems[0]

    def _shown(self, problem: Problem) -> str:
        if self.text is None or problem.line is None:
            return str(problem)
        lines = self.text.splitlines()
        line = lines[problem.line - 1].strip() if problem.line <= len(lines) else ""
        return f"{problem}\n    {line}" if line else str(problem)

    def __str__(self) -> str:
        shown = [self._shown(problem) for problem in self.problems]
        if len(shown) == 1:
            return shown[0]
        return f"{len(shown)} problems:\n  " + "\n  ".join(shown)


class RunFailed(Error):
    """The program ended without a result. `status` is its exit status, negative when a signal ended it."""

    def __init__(self, command: str, status: int, said: str) -> None:
        super().__init__(command, status, said)
        self.command = command
        self.status = status
        self.said = said

    def __str__(self) -> str:
        how = f"killed by signal {-self.status}" if self.status < 0 else f"exit status {self.status}"
        return f"'{self.command}' gave no result ({how})" + (f": {self.said}" if self.said else "")


class TimedOut(Error, TimeoutError):
    """`timeout` expired. Simulation processes have been terminated; operations on a live cluster continue."""


class _Judged(Error):
    """A run that ended with a verdict other than passed."""

    def __init__(self, result: Any) -> None:
        super().__init__(result)
        self.result = result
        """The :class:`Result` that was refused, with everything that a passed one has."""

    def _name(self) -> str:
        return printable(self.result.name)


class ThresholdFailed(_Judged):
    """A threshold of `expect` does not hold, or what the scenario asked for did not happen. Raised with `check=True` only."""

    def __str__(self) -> str:
        wrong = [t for t in self.result.data["thresholds"] if not t["ok"]]
        missed = [printable(u["detail"]) for u in self.result.data.get("unmet", []) if not u["expected"]]
        shown = "; ".join([*missed, *(f"{printable(t['expr'])} does not hold: got {t['value']}" for t in wrong)])
        return f"{self._name()}: {shown}"


class InvariantViolated(_Judged):
    """A checker detected an invariant violation, or the run's process crashed. Raised with `check=True` only."""

    def __str__(self) -> str:
        shown = "; ".join(
            f"{v['checker']} at {v['time_s']} s: {printable(v['detail'])}" for v in self.result.data["violations"]
        )
        return f"{self._name()}: {shown}"


class Aborted(Error):
    """A run that was stopped early.

    With `check=True`: by its duration, or a threshold with `abort`; `result` then holds the partial result. Without, only when
    the program was interrupted externally; `result` is None then.
    """

    def __init__(self, message: str, result: Any = None) -> None:
        super().__init__(message, result)
        self.result = result

    def __str__(self) -> str:
        return str(self.args[0])


class ClusterError(Error):
    """An agent of a live cluster refused or failed a request. The message is the agent's."""

    def __init__(self, detail: str, status: int | None = None, title: str = "", code: int | None = None) -> None:
        super().__init__(detail)
        self.detail = detail
        """A description of the problem and its remedy."""
        self.status = status
        """The HTTP status, such as 409; None if there was no response."""
        self.title = title
        """What the status means, such as "Conflict"."""
        self.code = code
        """The error's number in engine/base/error_table.def."""

    def __reduce__(self) -> tuple[type, tuple[object, ...]]:
        return type(self), (self.detail, self.status, self.title, self.code)

    def __str__(self) -> str:
        return printable(self.detail)


class NotFound(ClusterError, LookupError):
    """The cluster has no such host, guest, migration or plan."""


class NotAllowed(ClusterError, PermissionError):
    """The certificate's role is insufficient: a viewer can read, an operator can migrate guests."""


class Conflict(ClusterError):
    """The request conflicts with the current state: the guest is already migrating, or its name is ambiguous."""


class Unreachable(ClusterError, ConnectionError):
    """No agent responds, or the responsible agent is unreachable or overloaded. Cluster operations continue."""


def refusal(status: int, problem: Any) -> ClusterError:
    """The exception for an agent's response with this status and body."""
    told = problem if isinstance(problem, dict) else {}
    title, detail, code = told.get("title"), told.get("detail"), told.get("code")
    kind = {401: NotAllowed, 403: NotAllowed, 404: NotFound, 409: Conflict}.get(status, ClusterError)
    if status in (429, 502, 503, 504):
        kind = Unreachable
    shown = str(detail or title or f"the agent answered with status {status}")
    return kind(shown, status, str(title or ""), code if isinstance(code, int) else None)


class EngineError(Error):
    """An error of the engine's components. `code` is its name in engine/base/error_table.def, such as "bad_encoding"."""

    def __init__(self, code: str, text: str) -> None:
        super().__init__(code, text)
        self.code = code

    def __str__(self) -> str:
        return str(self.args[1])


class EngineValueError(EngineError, ValueError):
    """A value that the engine refuses: `code` is "bad_value" or "bad_unit"."""


def require(package: str, purpose: str, debian: str) -> Any:
    """The module `package`, or :class:`MissingPackage` with what it is for."""
    import importlib

    try:
        return importlib.import_module(package)
    except ModuleNotFoundError as error:
        if error.name is not None and not package.startswith(error.name):
            raise
        raise MissingPackage(package, purpose, debian) from None
