"""dwcp for notebooks and scripts: simulated live migrations and live clusters, their results as data frames, and the engine's
standalone components.

>>> import dwcp
>>> result = dwcp.simulate("scenarios/internet/first-migration.yaml", seed=1)  # doctest: +SKIP
>>> result.migrations  # doctest: +SKIP

>>> cluster = dwcp.connect("host-a")  # doctest: +SKIP
>>> cluster.migrate("web-1", to="host-b").wait()  # doctest: +SKIP

Simulations are run by the program `dwcp`; `dwcp.hde` and `dwcp.QemuStream` are in the extension `dwcp._native`.
"""

from __future__ import annotations

import pkgutil as _pkgutil
from typing import TYPE_CHECKING as _TYPE_CHECKING
from typing import Any as _Any

# In a build tree the extension is in a folder of its own, which then stands on the path, too.
__path__ = _pkgutil.extend_path(__path__, __name__)

from . import errors
from ._administration import Administration
from ._advise import Advice, Change, advise
from ._archives import Archives
from ._array import write_job_array
from ._calibrate import Calibration, calibrate
from ._cache import Cache
from ._capacity import Capacity, capacity
from ._cluster import Cluster, connect, connect_async
from ._compare import Comparison, Gate, compare, gate
from ._evacuation import Move, Plan
from ._events import Event, Events
from ._explore import explore
from ._findings import Findings
from ._forecast import Forecast, Range
from ._forecaster import PathSample, PathSeen
from ._import import Imported, import_scenario
from ._load import load
from ._moving import Migration, Progress
from ._program import find_program
from ._records import Drill, Drills, RolloutStatus, SloReport
from ._replication import RecoveryFailed, Replication
from ._rollout import Rollout
from ._request_options import request_options
from ._result import Result
from ._results import Results
from ._scenario import Scenario, check_scenario
from ._simulate import simulate, simulate_async
from ._sweep import sweep
from ._trial import TrialCluster, try_cluster
from ._under_way import UnderWay
from .errors import (
    Aborted,
    ClusterError,
    Conflict,
    EngineError,
    EngineValueError,
    Error,
    InvariantViolated,
    MissingPackage,
    NotAllowed,
    NotFound,
    Problem,
    ProgramNotFound,
    RunFailed,
    ScenarioError,
    ThresholdFailed,
    TimedOut,
    Unreachable,
)

if _TYPE_CHECKING:
    from . import hde
    from ._qemu import QemuStream

__version__ = "0.4.0"

__all__ = [
    "Aborted",
    "Administration",
    "Advice",
    "Archives",
    "Cache",
    "Calibration",
    "Capacity",
    "Change",
    "Cluster",
    "ClusterError",
    "Comparison",
    "Conflict",
    "Drill",
    "Drills",
    "EngineError",
    "EngineValueError",
    "Error",
    "Event",
    "Events",
    "Findings",
    "Forecast",
    "Gate",
    "Imported",
    "InvariantViolated",
    "Migration",
    "MissingPackage",
    "Move",
    "NotAllowed",
    "NotFound",
    "PathSample",
    "PathSeen",
    "Plan",
    "Problem",
    "ProgramNotFound",
    "Progress",
    "QemuStream",
    "Range",
    "RecoveryFailed",
    "Replication",
    "Result",
    "Results",
    "Rollout",
    "RolloutStatus",
    "RunFailed",
    "Scenario",
    "ScenarioError",
    "SloReport",
    "ThresholdFailed",
    "TimedOut",
    "TrialCluster",
    "UnderWay",
    "Unreachable",
    "advise",
    "calibrate",
    "capacity",
    "check_scenario",
    "compare",
    "connect",
    "connect_async",
    "errors",
    "explore",
    "find_program",
    "gate",
    "hde",
    "import_scenario",
    "load",
    "request_options",
    "simulate",
    "simulate_async",
    "sweep",
    "try_cluster",
    "write_job_array",
]


def __getattr__(name: str) -> _Any:
    # Those that need the extension are loaded when they are asked for, so that everything else works without it.
    import importlib

    if name == "hde":
        return importlib.import_module(".hde", __name__)
    if name == "QemuStream":
        return importlib.import_module("._qemu", __name__).QemuStream
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
