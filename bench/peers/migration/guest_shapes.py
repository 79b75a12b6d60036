"""The guests of one measurement."""
from typing import NamedTuple

from aged import WORKLOADS


class Shape(NamedTuple):
    memory_mib: int = 1024  # of each guest; it fills half
    guests: int = 1
    application: bool = False  # application.py fills the memory instead
    aged: str = ""  # a workload of tests/lab/aged, on a shared disk
    on_ceph: bool = False


SHAPES = {"small": Shape(), "large": Shape(8192), "four": Shape(guests=4), "application": Shape(application=True),
          **{workload: Shape(aged=workload) for workload in WORKLOADS}, "files-4g": Shape(4096, aged="files"),
          "files-rbd": Shape(aged="files", on_ceph=True)}
