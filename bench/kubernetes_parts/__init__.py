"""The parts of bench/kubernetes."""
