"""Overlapping migrations, operator commands and faults on three libvirt hosts. See README.md."""
