"""The two builds that bench/against compares."""

import ssl
import subprocess

from support.certificates import certificates, https
from support.cluster import Cluster, program

from compare_lib.systems import Troupe, TroupeWithUsers


class Build:
    """The server of one commit. `folder` contains the build, `data` is for the files of its nodes."""

    def __init__(self, name, folder, data):
        self.name = name
        self._folder = folder
        self._data = data
        self._certificates = None
        self._system = Troupe

    def use_access_control(self):
        self._system = TroupeWithUsers
        self.name += " with a token"

    def use_https(self, folder):
        """From now on its nodes speak HTTPS, with certificates that are made in the folder."""
        self._certificates = certificates(folder, "n1", "n2", "n3")
        self.name += " over HTTPS"

    def knows(self, settings):
        """Whether this commit accepts these settings in the cluster file."""
        config = Cluster(self._data, size=1, settings=settings).config_path
        command = [program("trouped", build=self._folder), "--config", config, "--node", "n1", "--check-config"]
        return subprocess.run(command, capture_output=True, check=False).returncode == 0

    def cluster(self, settings, size=3, etcd=False):
        """Creates a cluster without starting it. Settings that this commit does not know are left out."""
        settings = settings if self.knows(settings) else {}
        if not self._certificates:
            return self._system(self._data, settings, self._folder, size, etcd)
        system = self._system(self._data, {**settings, "http.tls": https(self._certificates)}, self._folder, size, etcd)
        system.cluster.tls = ssl.create_default_context(cafile=self._certificates / "ca.pem")
        return system
