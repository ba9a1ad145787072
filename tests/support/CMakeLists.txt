# A disk in memory that fails on request, for tests and benchmarks.
troupe_library(fault_disk FOLDERS . LINKS troupe::base)
