"""What moving a guest would take, before it moves."""

from __future__ import annotations

import urllib.parse
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from . import _html
from ._duration import with_seconds
from ._printable import escape, printable

_SIGNS = {"yes": ("✓", "works", "#007a5a"), "perhaps": ("?", "perhaps", "#6b4f9e"), "no": ("✗", "does not fit", "#b33c00")}


class Range(NamedTuple):
    """A 90 % prediction interval from `least` to `most`; `likely` is the point forecast."""

    least: float
    likely: float
    most: float


class Forecast:
    """The forecast of a migration. Created by :meth:`Cluster.forecast`; a notebook shows it as a table."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.data: dict[str, Any] = dict(data)
        """The API object: guest, from, to, movement, remedies, made_of, ..."""

    @property
    def ends(self) -> str | None:
        """Whether the migration converges: "yes", "no" or "perhaps"; None if unknown."""
        ends: str | None = self.data["ends"]
        return ends

    @property
    def refusal(self) -> str | None:
        """Why the source or the destination would refuse the migration."""
        refusal: str | None = self.data.get("refusal")
        return refusal

    @property
    def fits(self) -> str | None:
        """Whether the migration meets its time and downtime limits; values as for `ends`."""
        fits: str | None = self.data["fits"]
        return fits

    def _range(self, key: str) -> Range | None:
        said = self.data[key]
        return None if said is None else Range(said["least"], said["likely"], said["most"])

    @property
    def total_time_s(self) -> Range | None:
        """Time until the guest runs on the destination."""
        return self._range("total_time_s")

    @property
    def downtime_s(self) -> Range | None:
        """How long the guest is paused."""
        return self._range("downtime_s")

    @property
    def bytes_wire(self) -> Range | None:
        """Bytes sent over the network."""
        return self._range("bytes_wire")

    @property
    def remedies(self) -> list[str]:
        """Options of `dwcp migrate` that help it meet its limits, best first."""
        return [str(one["option"]) for one in self.data["remedies"]]

    @property
    def unknown(self) -> list[str]:
        """Missing inputs, and how to obtain them."""
        return [str(one) for one in self.data["unknown"]]

    def __str__(self) -> str:
        return printable(f"{self.data['guest']}: {self.data['from']} → {self.data['to']}: {self.data['text']}")

    def __repr__(self) -> str:
        return f"<dwcp.Forecast {self}>"

    def _repr_html_(self) -> str:
        sign, word, colour = _SIGNS.get(str(self.fits), ("?", "not known", "#555555"))
        head = (
            f'<p><b style="color:{colour}">{sign} {word}</b> &nbsp; '
            f"{escape(str(self.data['guest']))}: {escape(str(self.data['from']))} → {escape(str(self.data['to']))}"
            f"<br><small>{escape(str(self.data['text']))}</small></p>"
        )
        rows = [
            (name, show(said.likely), f"{show(said.least)} to {show(said.most)}")
            for name, said, show in (
                ("total time", self.total_time_s, _html.seconds),
                ("downtime", self.downtime_s, _html.seconds),
                ("on the wire", self.bytes_wire, _html.size),
            )
            if said is not None
        ]
        made_of = "; ".join(f"{one['what']}: {one['says']}" for one in self.data["made_of"])
        table = _html.table(("", "likely", "90 % interval"), rows) if rows else ""
        return f"{head}{table}<p><small>{escape(made_of)}</small></p>"


def question(options: Mapping[str, Any]) -> str:
    """Options as the query of a request; those that are None are left out."""
    given = {key: _word(value) for key, value in with_seconds(options).items() if value is not None}
    return "?" + urllib.parse.urlencode(given, quote_via=urllib.parse.quote) if given else ""


def _word(value: object) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, Iterable) and not isinstance(value, str):
        return ",".join(str(one) for one in value)
    return str(value)
