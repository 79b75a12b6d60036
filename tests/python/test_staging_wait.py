"""When wait_staged() returns."""

import unittest

from dwcp._staging_wait import StagingWait


class Waiting(unittest.TestCase):
    def outcomes(self, *looks):
        wait = StagingWait()
        return [wait.is_over(dict(zip("abc", states.split(), strict=False)), now) for now, states in looks]

    def test_it_ends_at_once_when_all_guests_have_settled(self):
        self.assertEqual(self.outcomes((0, "ready not_ready deferred")), [True])

    def test_it_ends_although_guests_are_never_ready_together(self):
        self.assertEqual(self.outcomes((0, "ready catching_up"), (3600, "catching_up ready"),
                                       (3659, "ready catching_up"), (3660, "catching_up ready")),
                         [False, False, False, True])

    def test_it_waits_for_a_guest_that_has_never_settled(self):
        self.assertEqual(self.outcomes((0, "ready catching_up"), (3600, "ready catching_up")), [False, False])

    def test_an_interrupted_guest_must_settle_again(self):
        self.assertEqual(self.outcomes((0, "ready catching_up"), (1, "catching_up ready"), (100, "interrupted ready"),
                                       (200, "catching_up ready"), (300, "catching_up ready"),
                                       (400, "ready catching_up")), [False] * 6)
