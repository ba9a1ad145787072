"""Waits for a condition, with a deadline."""

import time


def wait_until(condition, timeout, what, pause_max=0.1):
    """Calls condition until it returns a true value, and returns that; AssertionError after timeout seconds.

    `what` says what was waited for: a text, or a function that makes it when it is needed.
    The pauses grow with the wait, which saves CPU time and makes it at most a twentieth longer.
    """
    began = time.monotonic()
    while True:
        value = condition()
        if value:
            return value
        waited = time.monotonic() - began
        if waited > timeout:
            raise AssertionError(f"not within {timeout} s: {what() if callable(what) else what}")
        time.sleep(min(max(0.01, waited / 20), pause_max))
