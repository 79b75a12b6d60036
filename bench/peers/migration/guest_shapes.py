"""The guests of one measurement."""
from typing import NamedTuple


class Shape(NamedTuple):
    memory_mib: int = 1024  # of each guest; it fills half
    guests: int = 1
    application: bool = False  # application.py fills the memory instead


SHAPES = {"small": Shape(), "large": Shape(8192), "four": Shape(guests=4), "application": Shape(application=True)}
