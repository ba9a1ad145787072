"""Adds up the results of tests/run and prints "N passed, N failed, N skipped"; the exit code is 1 when anything failed.

usage: sum_results.py <folder> <steps that broke> <test runs that failed>
The folder holds ctest-*.xml, pytest-*.xml and node-*.xml (JUnit) and gtest-<preset>/<program>.xml. CTest knows a GoogleTest program as
one test; its own file says how many cases it had. The reason of each skipped test is printed, and the last lines of each
program that failed.
"""

import pathlib
import sys
import xml.etree.ElementTree as ElementTree


def count(path):
    """(passed, failed, skipped) of one JUnit file."""
    passed = failed = skipped = 0
    for case in ElementTree.parse(path).getroot().iter("testcase"):
        outcomes = {child.tag for child in case}
        if outcomes & {"failure", "error"} or case.get("status") in ("fail", "failed"):
            failed += 1
        elif "skipped" in outcomes or case.get("status") in ("notrun", "disabled"):
            skipped += 1
            reasons = [child.get("message", "") for child in case.findall("skipped")]
            print(f"skipped: {case.get('name')}: {' '.join(' '.join(reasons).split())}")
        else:
            passed += 1
    return passed, failed, skipped


def count_ctest(path, programs):
    counts = []
    for case in ElementTree.parse(path).getroot().iter("testcase"):
        broke = any(child.tag in ("failure", "error") for child in case) or case.get("status") == "fail"
        own = programs / f"{case.get('name')}.xml"
        cases = count(own) if own.exists() else (0, 0, 0)
        if broke:
            print(f"failed: {case.get('name')} in {path.stem}", *case.findtext("system-out", "").splitlines()[-20:], sep="\n  ")
        if case.find("skipped") is not None:
            print(f"skipped: {case.get('name')}: {(case.findtext('system-out') or '').strip()}")
            cases = (0, 0, 1)
        elif cases == (0, 0, 0):
            cases = (0, 1, 0) if broke else (1, 0, 0)
        elif broke and cases[1] == 0:
            cases = (cases[0], 1, cases[2])  # all cases passed, but the program failed: a leak, or an abort at exit
        counts.append(cases)
    return counts


def main():
    folder, broken_steps, failed_runs = pathlib.Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3])
    counts = [count(path) for runner in ("pytest", "node") for path in folder.glob(f"{runner}-*.xml")]
    for path in folder.glob("ctest-*.xml"):
        counts += count_ctest(path, folder / path.stem.replace("ctest-", "gtest-"))
    passed, failed, skipped = (sum(one[column] for one in counts) for column in range(3))
    # A run may fail without a failed test, for example when it found no tests at all.
    failed = max(failed, failed_runs) + broken_steps
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return 1 if failed or passed == 0 else 0


sys.exit(main())
