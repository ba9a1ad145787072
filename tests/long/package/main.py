"""tests/long/package/run: installs, upgrades and removes the Debian packages on a fresh Debian 12, and runs the containers of deploy/."""

import argparse
import os
import pathlib
import re
import shutil
import signal
import sys
import time
import traceback

from support.cluster import CHECKOUT
from support.deadline import wait_until
from support.other_commit import run, short_name, sources_of, with_tools_of

from . import archives, workflows
from .containers import Image, Services
from .machine import Machine, call, process_1_of

FOLDER = CHECKOUT / "build" / "package-test"
CONFIG = "/etc/troupe/cluster.toml"
README_SECONDS = 60  # three nodes, by the commands of the manual


def parse(arguments):
    parser = argparse.ArgumentParser(prog="tests/long/package/run", description="Makes the Debian packages of this checkout and of an earlier commit, and tries them on a fresh "
                                     "Debian 12 that runs systemd: install, upgrade, remove, purge. Then runs deploy/compose.yml without a container engine, "
                                     "and the archives in an empty root and on Debian 13, and checks the workflows. Needs root, actionlint or micromamba, and "
                                     "the mirror of apt. Exit codes: 0 fine, 1 a step failed, 2 cannot run here.",
                                     epilog="The system boots in systemd-nspawn. The test uses and breaks the service, and starts the "
                                     "README's three nodes. lintian and systemd-analyze verify must be silent. The services of "
                                     "deploy/compose.yml run as process 1, read-only, unprivileged and within their limits.")
    parser.add_argument("--from", dest="earlier", metavar="COMMIT", default="HEAD~1", help="upgrade from the packages of this commit, or in this folder (default: %(default)s)")
    parser.add_argument("--packages", metavar="FOLDER", type=pathlib.Path, help="try the packages in this folder, and make none of this checkout; their version has to be higher")
    parser.add_argument("--preset", default="quickstart", help="what to build with (default: %(default)s)")
    return parser.parse_args(arguments)


def make_packages(source, preset, revision, *more):
    """Runs deploy/package of a checkout."""
    out = FOLDER / f"packages-{revision}"
    shutil.rmtree(out, ignore_errors=True)
    print(f"making the packages of {source} with the preset {preset}", flush=True)
    # With a umask that would hide the files of the packages from the service.
    run([*with_tools_of(source), "sh", "-c", 'umask 077 && exec "$@"', "sh", source / "deploy" / "package", "--preset", preset, "--revision", str(revision), "--out", out, *more], source)
    return packages_in(out)


def arm64_if_possible():
    """Without a cross compiler the step for arm64 fails, and the others still run."""
    try:
        run([CHECKOUT / "deploy" / "install-dependencies", "--arm64"], CHECKOUT)
    except RuntimeError as error:
        print(f"no archive for arm64: {error}", flush=True)
        return []
    return ["--arm64"]


def packages_in(folder):
    """The packages in a folder, by their names."""
    return {file.name.split("_")[0]: file.resolve() for file in folder.glob("*.deb")}


def commands_of(heading, page="docs/operate/install.md"):
    """The first block of commands in this section of a page."""
    section = (CHECKOUT / page).read_text().split(f"# {heading}\n")[1]
    return re.search(r"(?ms)^```sh\n(.*?)^```$", section)[1]


class OnMachine:
    """What is done on the machine. Each step builds on those before it."""

    def __init__(self, machine, earlier, packages):
        self.machine, self.earlier, self.packages = machine, earlier, packages

    def pid(self):
        return self.machine.output("systemctl show --property=MainPID --value troupe").strip()

    def wait_for_state(self, wanted):
        def state():
            return self.machine.output("systemctl is-active troupe || true").strip()

        wait_until(lambda: state() == wanted, 30, lambda: f"the service is {wanted}:\n{self.machine.output('journalctl --unit=troupe --lines=20')}")

    def configure(self, edit):
        self.machine.output(f"sed -i -E '{edit}' {CONFIG}")

    def lint(self):
        # The first tag is for packages that are uploaded to Debian, the second for libraries of several architectures on one machine.
        accepted = "initial-upload-closes-no-bugs,pkg-config-unavailable-for-cross-compilation"
        run(["lintian", "--allow-root", "--fail-on=error,warning", f"--suppress-tags={accepted}", *self.packages.values()], FOLDER)

    def install(self):
        self.machine.install(self.earlier["troupe"])
        assert self.machine.output("troupe put greeting hello") == "revision 1, created\n"
        assert self.machine.output("curl --silent localhost:8000/v1/kv/greeting") == "hello"
        assert "console.js" in self.machine.output("curl --silent --fail localhost:8000/console/")
        assert self.machine.output(f"stat --format %U /proc/{self.pid()}").strip() == "troupe"
        self.configure("1i # a change by the administrator")

    def upgrade(self):
        before = self.pid()
        self.machine.install(self.packages["troupe"], options="--option Dpkg::Options::=--force-confold")
        assert self.pid() != before, "the new version runs"
        assert self.machine.output("troupe get greeting") == "hello"
        assert "ended: code=0" in self.machine.output("journalctl --unit=troupe"), "the old version was stopped, not killed"
        assert "administrator" in self.machine.output(f"head -n 1 {CONFIG}")

    def unit(self):
        said = self.machine.output("systemd-analyze verify --man=no troupe.service troupe-follow@any.service")
        assert said.strip() == "", said

    def clients_and_model(self):
        self.machine.install(*(self.packages[name] for name in ("troupe-model-minilm", "python3-troupe")))
        self.configure("s/^# (\\[embedding\\]|provider = )/\\1/")
        self.machine.output("systemctl restart troupe")
        program = "from troupe import DatabaseClient; db = DatabaseClient(nodes=['localhost:8000']); db.set('help', 'How do I reset my password?'); print(db.get('greeting'))"
        assert self.machine.output(f'python3 -c "{program}"') == "hello\n"
        assert "help" in self.machine.output("troupe search --mode semantic --wait-vectors --limit 1 'I forgot my login credentials'")
        assert "all-MiniLM-L6-v2" in self.machine.output("troupe status")

    def follower(self):
        """Follows a table as docs/guides/postgres.md says it under "Run it as a service"."""
        self.machine.output("apt-get install --yes --no-install-recommends postgresql", timeout=300)
        psql = "cd / && runuser --user postgres -- psql --set ON_ERROR_STOP=1"
        self.machine.output(f"""{psql} -c "CREATE ROLE app LOGIN REPLICATION PASSWORD 'sesame'" \
                                -c "CREATE DATABASE shop OWNER app" -c "ALTER SYSTEM SET wal_level = logical" """)
        self.machine.output("systemctl restart postgresql@15-main")
        self.machine.output(f"{psql} shop -c 'SET ROLE app; CREATE TABLE products (id int PRIMARY KEY)'")
        commands = commands_of("Run it as a service", "docs/guides/postgres.md")
        self.machine.output('set -e; sudo() { "$@"; }\n' + commands.replace("@db", "@localhost").replace("…", "sesame"))
        self.machine.output(f"{psql} shop -c 'INSERT INTO products VALUES (1)'")
        wait_until(lambda: self.machine.succeeds("troupe get products/1"), 60,
                   lambda: f"the row is copied:\n{self.machine.output('journalctl --unit=troupe-follow@products')}")
        self.machine.output("systemctl disable --now troupe-follow@products")
        self.machine.output("rm /etc/troupe/follow-products.env && systemctl stop postgresql@15-main")

    def failures(self):
        """The service is started again after it was killed, and not after it has refused its configuration."""
        before = self.pid()
        self.machine.output(f"kill -KILL {before}")
        wait_until(lambda: self.pid() not in ("0", before), 30, "the service is started again")
        self.configure("s/^name = /nmae = /")
        self.machine.output("systemctl restart troupe || true")
        self.wait_for_state("failed")
        assert self.machine.output("systemctl show --property=ExecMainStatus --value troupe").strip() == "2"
        assert "nmae: there is no such key" in self.machine.output("journalctl --unit=troupe --lines=5")
        self.configure("s/^nmae = /name = /")
        self.machine.output("systemctl restart troupe")
        assert self.machine.output("troupe get greeting") == "hello"

    def log_rotation(self):
        self.machine.output(f"printf '[log]\\nfile = \"/var/log/troupe/trouped.log\"\\n' >> {CONFIG} && systemctl restart troupe && troupe get greeting")
        self.machine.output("logrotate --force /etc/logrotate.d/troupe && ls /var/log/troupe/trouped.log.1")
        wait_until(lambda: self.machine.succeeds("grep --quiet 'was reopened' /var/log/troupe/trouped.log"), 20, "the node writes to a new file")

    def three_nodes(self):
        """Started by the commands of the manual, on the ports of the stopped service."""
        self.machine.output("systemctl stop troupe")
        started = time.monotonic()
        said = self.machine.output(f"cd $(mktemp -d) && {{ {commands_of('Three nodes on one machine')} }}; ends=$?; kill $(jobs -p); wait; exit $ends", timeout=README_SECONDS)
        assert "3 of 3 voters" in said and "hello" in said, said
        print(f"  after {time.monotonic() - started:.1f} s", flush=True)
        self.machine.output("systemctl start troupe")

    def several_machines(self):
        """docs/operate/install.md, "A cluster of several machines". Here the machines are addresses of the loopback device."""
        self.machine.output(f"cp {CONFIG} /etc/default/troupe /root")
        self.machine.output("cd /root && /usr/share/troupe/make-certificates --out certificates n1=127.0.0.1 n2=127.0.0.2 n3=127.0.0.3 client && cd certificates && "
                            "install --owner=troupe --mode=400 ca.pem n?.pem n?-key.pem /etc/troupe")
        self.machine.output(f"sed s/10[.]0[.]0[.]/127.0.0./ /usr/share/doc/troupe/examples/cluster-tls.toml > {CONFIG} && systemctl restart troupe")
        self.wait_for_state("failed")
        assert "TROUPE_NODE_ID" in self.machine.output("journalctl --unit=troupe --lines=5"), "the log says what is missing"
        self.machine.output("echo TROUPE_NODE_ID=n1 >> /etc/default/troupe && systemctl restart troupe")
        for name in ("n2", "n3"):
            self.machine.output(f"systemd-run --unit={name} --uid=troupe trouped --config {CONFIG} --node {name}")
        troupe = "cd /root/certificates && troupe --endpoints 127.0.0.2:7000 --certificate client.pem --key client-key.pem --ca ca.pem --timeout 30s"
        assert "created" in self.machine.output(f"{troupe} put greeting hello")
        wait_until(lambda: self.machine.succeeds(f"{troupe} status"), 30, "all three voters are there")
        self.machine.output(f"systemctl stop n2 n3 && mv /root/cluster.toml {CONFIG} && mv /root/troupe /etc/default && rm /etc/troupe/*.pem && systemctl restart troupe")

    def steps(self):
        return [self.lint, self.install, self.upgrade, self.unit, self.clients_and_model, self.follower, self.failures, self.log_rotation, self.three_nodes, self.several_machines,
                self.remove_and_purge, self.service_from_the_archive]

    def remove_and_purge(self):
        self.machine.output("apt-get remove --yes troupe")
        assert not self.machine.succeeds("ls -l /proc/[0-9]*/exe | grep --quiet trouped"), "the service was stopped"
        self.machine.output(f"ls -d /var/lib/troupe/single {CONFIG}")
        self.machine.install(self.packages["troupe"])
        assert self.machine.output("troupe get greeting") == "hello", "what was removed comes back with its data"
        assert "is kept" in self.machine.output("apt-get purge --yes troupe")
        self.machine.output("ls -d /var/lib/troupe/single && rm --recursive /var/lib/troupe")
        left = self.machine.output("find / -xdev -name '*troupe*' -not -path '/packages/*' -not -path '/proc/*' -not -path '*/python3/*' -not -path '*python3-troupe*' "
                                   "-not -path '/var/lib/postgresql/*' -not -path '*troupe-model-*' -not -path '/usr/share/troupe*' -not -path '/tmp/*'")
        assert left.strip() == "", left

    def service_from_the_archive(self):
        archives.unpack(self.packages["troupe"].parent, "x86_64", self.machine.root / "root/archive")
        self.machine.output("! id troupe || userdel troupe")  # a purge leaves the user
        said = self.machine.output(f'set -e; sudo() {{ "$@"; }}; PATH=/usr/local/bin:$PATH; cd /root/archive/*\n{commands_of("As a service")}')
        assert "created" in said, said
        assert self.machine.output(f"readlink /proc/{self.pid()}/exe").strip() == "/opt/troupe/libexec/trouped"


def containers(packages):
    """deploy/compose.yml: certificates, three nodes with limits and a read-only root, failover, a clean end."""
    folder = FOLDER / "containers"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    services = Services(folder, Image(FOLDER / "image", list(packages.values())))
    try:
        for _ in range(2):  # the second `up` finds the certificates there
            assert services.start("certificates").wait(timeout=60) == 0, services.log("certificates")
        nodes = ["n1", "n2", "n3"]
        for name in nodes:
            services.start(name)
        for name in nodes:
            wait_until(lambda name=name: services.healthy(name), 60, lambda name=name: f"{name} is healthy:\n{services.log(name)}")
        call(["curl", "--silent", "--fail", "--data", "hello", "--request", "PUT", f"http://{services.address('n1')}:8000/v1/kv/greeting"], "a put by HTTP")
        assert call(["curl", "--silent", f"http://{services.address('n3')}:8000/v1/kv/greeting"], "a get by HTTP") == "hello"
        services.start("alone")
        call(["curl", "--silent", "--fail", "--retry", "20", "--retry-delay", "1", "--retry-all-errors", f"http://{services.address('alone')}:8000/readyz"],
             "the image without arguments")
        assert services.healthy("alone")
        token = services.execute("alone", "cat", "/var/lib/troupe/node/admin.token").stdout.strip()
        put = ["curl", "--silent", "--request", "PUT", "--data", "v", f"http://{services.address('alone')}:8000/v1/kv/k"]
        assert "unauthenticated" in call(put, "a put without the token")
        call([*put, "--fail", "--header", f"Authorization: Bearer {token}"], "a put with the token")
        assert services.execute("alone", "troupe", "get", "k").stdout == "v"
        assert "socket" in services.execute("alone", "troupe", "follow", "host=/absent", "--table", "t").stderr
        piped = services.execute("n1", "sh", "-c", "troupe backup - | troupe backups verify -")
        assert piped.returncode == 0, piped
        status = services.execute("n1", "troupe", "status")
        assert status.returncode == 0 and "3 of 3 voters" in status.stdout, status
        for name in [*nodes, "alone"]:
            os.kill(process_1_of(services.running[name]), signal.SIGTERM)
            assert services.running[name].wait(timeout=20) == 0, services.log(name)
    finally:
        services.close()


def main(arguments):
    options = parse(arguments)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # the machine and the containers end first
    missing = [name for name in ("debootstrap", "systemd-nspawn", "lintian", "bwrap") if shutil.which(name) is None]
    if os.geteuid() != 0 or missing:
        print(f"tests/long/package/run: needs root{' and ' + ', '.join(missing) if missing else ''} (deploy/install-dependencies --package-test)")
        return 2
    try:
        folder = pathlib.Path(options.earlier)
        earlier = packages_in(folder) if folder.is_dir() else make_packages(sources_of(short_name(options.earlier)), options.preset, 1)
    except (ValueError, RuntimeError, FileNotFoundError) as error:
        print(f"tests/long/package/run: no packages of {options.earlier}: {error}")
        return 2
    packages = packages_in(options.packages) if options.packages else make_packages(CHECKOUT, options.preset, 2, *arm64_if_possible())
    passed = failed = 0

    def attempt(step, *arguments):
        nonlocal passed, failed
        print(f"== {step.__name__}", flush=True)
        try:
            step(*arguments)
            passed += 1
            return True
        except Exception:  # a step that fails in any way is a result
            traceback.print_exc()
            failed += 1
            return False

    with Machine(FOLDER / "machine", [earlier["troupe"], *packages.values()]) as machine:
        # After a failure the state of the machine is not what the next step expects.
        all(attempt(step) for step in OnMachine(machine, earlier, packages).steps())
    attempt(containers, packages)
    made = packages["troupe"].parent
    for step in (archives.in_an_empty_root, archives.on_debian_13, archives.for_arm64):
        attempt(step, made, FOLDER)
    attempt(workflows.actionlint)
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0
