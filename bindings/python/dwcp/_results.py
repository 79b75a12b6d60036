"""The results of many runs."""

from __future__ import annotations

import functools
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, overload

from . import _frames, _html
from ._printable import escape
from ._result import Result
from .errors import require

if TYPE_CHECKING:
    import pandas
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure


class Results(Sequence[Result]):
    """Results in an order that does not depend on which run ended first."""

    def __init__(self, results: Iterable[Result]) -> None:
        self._results = tuple(results)

    @overload
    def __getitem__(self, index: int) -> Result: ...
    @overload
    def __getitem__(self, index: slice) -> Results: ...
    def __getitem__(self, index: int | slice) -> Result | Results:
        if isinstance(index, slice):
            return Results(self._results[index])
        return self._results[index]

    def __len__(self) -> int:
        return len(self._results)

    def __iter__(self) -> Iterator[Result]:
        return iter(self._results)

    @property
    def passed(self) -> bool:
        """Whether all passed."""
        return all(result.passed for result in self)

    @property
    def not_passed(self) -> Results:
        """Those that failed or were aborted."""
        return Results(result for result in self if not result.passed)

    @property
    def parameter_names(self) -> tuple[str, ...]:
        """Every key that a sweep gave any of them."""
        return tuple(dict.fromkeys(key for result in self for key in result.parameters))

    def check(self) -> Results:
        """Returns self if all runs passed; otherwise raises the error of the first run that did not."""
        for result in self:
            result.check()
        return self

    @functools.cached_property
    def frame(self) -> pandas.DataFrame:
        """Tidy, one row per run: scenario, each parameter, seed, verdict, and each metric. A distribution's figures are
        columns "NAME.p50" and such. Needs pandas."""
        pandas: Any = require("pandas", "a data frame", "python3-pandas")
        rows = []
        for result in self:
            row: dict[str, Any] = {"scenario": result.scenario, **result.parameters}
            row |= {"seed": result.seed, "verdict": result.verdict}
            for name, value in result.data["metrics"].items():
                if isinstance(value, Mapping):
                    row |= {f"{name}.{figure}": number for figure, number in value.items()}
                else:
                    row[name] = value
            rows.append(row)
        first = ["scenario", *self.parameter_names, "seed", "verdict"]
        columns = list(dict.fromkeys([*first, *(key for row in rows for key in row)]))
        return pandas.DataFrame.from_records(rows, columns=columns)

    @functools.cached_property
    def migrations(self) -> pandas.DataFrame:
        """One row per migration, of all runs: scenario, each parameter, seed, and what `Result.migrations` has."""
        first = ["scenario", *self.parameter_names, "seed"]
        rows = [
            {"scenario": result.scenario, **result.parameters, "seed": result.seed, **migration}
            for result in self
            for migration in _frames.migration_rows(result.data)
        ]
        return _frames.frame_of(rows, [*first, *_frames.MIGRATION_COLUMNS])

    def plot(self, *, x: str, y: str, axes: Axes | None = None) -> Figure:
        """A metric (`y`) over a parameter or another column of the frame (`x`): each run a point, and the medians
        joined, with a line of its own for each combination of the other parameters. Needs pandas and matplotlib."""
        from ._plot import plot_results

        return plot_results(self.frame, self.parameter_names, x, y, axes)

    def __repr__(self) -> str:
        passed = sum(result.passed for result in self)
        return f"<dwcp.Results: {passed} of {len(self)} runs passed>"

    def _repr_html_(self) -> str:
        return _results_html(self)


def _results_html(all_of_them: Results) -> str:
    """Many runs; those that did not pass come first."""
    passed = sum(one.passed for one in all_of_them)
    whole = "passed" if passed == len(all_of_them) else "failed"
    parts = [f"<p>{_html.verdict(whole)} &nbsp; {passed} of {len(all_of_them)} runs passed</p>"]
    keys = all_of_them.parameter_names
    rows = []
    for one in sorted(all_of_them, key=lambda one: one.passed)[:_html.ROWS_MAX]:
        metrics = one.data["metrics"]
        shown = [
            _html.seconds(metrics[name]) if name in metrics else ""
            for name in ("migration.total_time_s", "migration.downtime_s")
        ]
        given = [escape(str(one.parameters.get(key, ""))) for key in keys]
        rows.append((_html.verdict(one.verdict), escape(one.scenario), *given, str(one.seed), *shown))
    if rows:
        parts.append(_html.table(("", "scenario", *keys, "seed", "total time", "downtime"), rows))
    return "".join([*parts, _html.left_out(len(all_of_them))])
