"""The package's modules have no import cycle, even counting imports within functions and for type checkers."""

import ast
import graphlib
import unittest
from pathlib import Path

PACKAGE = Path(__file__).parents[2] / "bindings/python/dwcp"


class Imports(unittest.TestCase):
    def test_there_is_no_cycle(self):
        graph = {
            file.stem: {
                name
                for node in ast.walk(ast.parse(file.read_text(encoding="utf-8")))
                if isinstance(node, ast.ImportFrom) and node.level == 1
                for name in ([node.module] if node.module else [alias.name for alias in node.names])
            }
            for file in PACKAGE.glob("*.py")
        }
        order = list(graphlib.TopologicalSorter(graph).static_order())
        self.assertLess(order.index("errors"), order.index("_result"))
