"""The parts of bench/mixed."""
