"""What a program shows on a terminal of the test's own."""

from __future__ import annotations

import os
import pty
import termios


class Terminal:
    """Of 80 columns. The program is given `theirs`."""

    def __init__(self, rows: int = 40) -> None:
        self._ours, self.theirs = pty.openpty()
        termios.tcsetwinsize(self.theirs, (rows, 80))

    def shown(self) -> str:
        """All until the program has ended. The escape character is shown as ^, a return as ^r."""
        os.close(self.theirs)
        said = b""
        try:
            while piece := os.read(self._ours, 65536):
                said += piece
        except OSError:  # its last user has gone
            pass
        os.close(self._ours)
        return said.decode().replace("\r\n", "\n").replace("\r", "^r").replace("\x1b", "^")
