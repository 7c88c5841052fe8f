"""One server of each kind for the whole run. All test programs share them, each test with a database, a topic or a bucket of
its own (tests/support/rust/services/shared.rs); only tests that stop a server start one themselves."""
import contextlib
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from ports import free_port

POSTGRES = "/usr/lib/postgresql/15/bin"
LARGEST_DATABASES = 8 << 30
# As tests/support/rust has them.
KAFKA_USER, REDIS_PASSWORD, S3_KEYS = ("meerkat", "secret-of-kafka"), "secret", ("meerkat", "not-so-secret")


class Services:
    """They end when this process does, however it ends."""

    def __init__(self, source):
        self._scripts, self._started = source / "tests/runner/services", []
        self._folder = tempfile.TemporaryDirectory(prefix="meerkat-services-")
        self.folder = Path(self._folder.name)

    def start(self, kafka, s3):
        """Starts all; the environment says where they are."""
        certificate, key = certify(self.folder)
        port = free_port()
        # Its helpers would go round hundreds of databases that live for seconds.
        settings = "fsync = off\nfull_page_writes = off\nautovacuum = off\nmax_connections = 1000"
        self.keep("postgres", POSTGRES, port, settings, certificate, key, "", user="postgres",
                  environment={"TMPDIR": quick_folder()})
        self._share("POSTGRES", port)
        plain, secure, controller = free_port(), free_port(), free_port()
        self.keep("kafka", kafka, "", key + certificate, *KAFKA_USER, plain, secure, controller)
        self._share("KAFKA", f"{plain} {secure}")
        self._start_redis()
        self._start_s3(s3)
        self._share("AUTHORITY", self.folder / "authority.pem")

    def keep(self, name, *arguments, user=None, environment=None, tells_folder=True):
        # In the text of the command: not every user may read the checkout.
        command = ["bash", "-c", (self._scripts / f"{name}.sh").read_text(), name, *map(str, arguments)]
        if user and os.geteuid() == 0:
            command = ["runuser", "-u", user, "--", *command]
        keeper = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, cwd="/",
                                  env={**os.environ, **(environment or {})}, start_new_session=True)
        self._started.append(keeper)
        if tells_folder and not keeper.stdout.readline().startswith("/"):
            raise RuntimeError(f"{name} cannot be prepared")
        keeper.stdin.write("start\n")
        keeper.stdin.flush()
        if (said := keeper.stdout.readline().strip()) not in ("done", "up"):
            raise RuntimeError(f"{name} does not start: {said}")

    def _start_redis(self):
        file, port = self.folder / "redis.log", free_port()
        command = ["bash", "-c", (self._scripts / "redis.sh").read_text(), "redis", "/usr/bin/redis-server",
                   "--dir", self.folder, "--bind", "127.0.0.1", "--protected-mode", "no", "--save", "",
                   "--appendonly", "no", "--databases", "10000", "--port", "0", "--tls-port", port,
                   "--tls-auth-clients", "no", "--tls-cert-file", self.folder / "certificate.pem",
                   "--tls-key-file", self.folder / "key.pem", "--tls-ca-cert-file", self.folder / "authority.pem",
                   "--requirepass", REDIS_PASSWORD]
        self._started.append(subprocess.Popen(
            list(map(str, command)), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
            env={**os.environ, "LOG": str(file)}, start_new_session=True))
        self._share("REDIS", port)

    def _start_s3(self, program):
        folder, port = self.folder / "s3", free_port()
        for name in ("data", "iam"):
            (folder / name).mkdir(parents=True)
        keys = {"ROOT_ACCESS_KEY": S3_KEYS[0], "ROOT_SECRET_KEY": S3_KEYS[1]}
        self.keep("s3", folder, port, program, "--port", f"127.0.0.1:{port}", "--quiet", "--virtual-domain",
                  "localhost", "--iam-dir", folder / "iam", "posix", folder / "data",
                  environment=keys, tells_folder=False)
        self._share("S3", f"{port} {folder}")

    @staticmethod
    def _share(name, place):
        os.environ[f"MEERKAT_SHARED_{name}"] = str(place)

    def stop(self):
        for keeper in self._started:
            keeper.stdin.close()
        for keeper in self._started:
            # They remove what they kept, which takes long on a busy disk, and end by themselves.
            with contextlib.suppress(subprocess.TimeoutExpired):
                keeper.wait(20)
        self._folder.cleanup()


def quick_folder():
    """Hundreds of databases that live for seconds are some gigabytes: in memory, where there is plenty."""
    memory = Path("/dev/shm")
    size = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    is_plenty = size > 2 * LARGEST_DATABASES and memory.is_dir() and shutil.disk_usage(memory).free > LARGEST_DATABASES
    return str(memory) if is_plenty else tempfile.gettempdir()


def certify(folder):
    """A certificate and its key; the authority that it is from is put into the folder."""
    def openssl(*arguments):
        subprocess.run(["openssl", *arguments], cwd=folder, check=True, capture_output=True)
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
    openssl("req", "-x509", *key, "-subj", "/CN=An authority of the tests", "-days", "30",
            "-keyout", "authority.key", "-out", "authority.pem")
    openssl("req", "-new", *key, "-subj", "/CN=127.0.0.1", "-keyout", "key.pem", "-out", "request.pem")
    (folder / "names").write_text("subjectAltName=IP:127.0.0.1,DNS:localhost\n")
    openssl("x509", "-req", "-in", "request.pem", "-CA", "authority.pem", "-CAkey", "authority.key",
            "-CAcreateserial", "-days", "30", "-extfile", "names", "-out", "certificate.pem")
    return (folder / "certificate.pem").read_text(), (folder / "key.pem").read_text()
