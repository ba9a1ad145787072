"""The parts of bench/large."""
