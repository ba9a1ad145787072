"""The code of the commands in tests/. Each directory here has the name of its command.

Import it as `lib.NAME` with tests/ on the search path: bare names such as `kubernetes` would hide installed packages.
"""
