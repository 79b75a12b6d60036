"""Aged guests. See README.md."""
from .guest import WORKLOADS, AgedGuest, share_storage

__all__ = ["WORKLOADS", "AgedGuest", "share_storage"]
