"""Upgrades and rollbacks with Helm 3 and Helm 4. Only the API objects matter here, so no pod is scheduled."""
import re
from pathlib import Path

from observations import until
from operations import HELMS

ROOT = Path(__file__).parents[3]
CHART = str(ROOT / "helm/meerkat")
PREVIOUS_CHART = str(ROOT / "tests/deploy/helm/released/meerkat-0.5.0.tgz")


class Release:
    def __init__(self, operator, version, name, values, chart=CHART):
        self.operator, self.version, self.namespace = operator, version, f"{name}-{version}"
        self.force = ["--force-conflicts"] if version == 4 else []
        self.helm("install", "meerkat", chart, "--create-namespace", "--set", "nodeSelector.absent=label", "--set", values)

    def helm(self, *words):
        return self.operator.helm(*words, "--namespace", self.namespace, version=self.version)

    def kubectl(self, *words):
        return self.operator.kubectl(*words, "--namespace", self.namespace)

    def upgrade(self, values, *options, reuse="--reset-then-reuse-values"):
        return self.helm("upgrade", "meerkat", CHART, reuse, "--set", values, *options)

    def refuses(self, values, reason):
        try:
            self.upgrade(values)
        except AssertionError as refusal:
            assert reason in str(refusal), refusal
        else:
            raise AssertionError(f"Helm {self.version} accepted {values}")

    def get(self, kind, name="meerkat"):
        return self.operator.get(kind, name, self.namespace)

    def autoscale(self, count):
        """Sets the count as the autoscaler does. The real one does not act within its limits, because there are no metrics."""
        path = f"/apis/apps/v1/namespaces/{self.namespace}/statefulsets/meerkat/scale?fieldManager=kube-controller-manager"
        self.operator.api.patch(path, {"spec": {"replicas": count}})

    def expect(self, count, stored):
        """`stored`: the count in the release's manifest, or None."""
        found = self.get("statefulsets")["spec"]["replicas"]
        assert found == count, f"Helm {self.version}: {found} replicas instead of {count}"
        manifest = self.helm("get", "manifest", "meerkat").partition("templates/statefulset.yaml")[2].partition("\n---")[0]
        found = next(map(int, re.findall(r"(?m)^  replicas: (\d+)", manifest)), None)
        assert found == stored, f"Helm {self.version}: the release stores {found} replicas instead of {stored}"


def replica_count(operator):
    """upgrades and rollbacks keep the autoscaler's count, and recover from `kubectl scale`, with Helm 3 and Helm 4"""
    for version in HELMS:
        for name, chart in (("autoscaled", CHART), ("previous", PREVIOUS_CHART)):
            release = Release(operator, version, name, "autoscaling.enabled=true", chart)
            for count in (4, 5):
                release.autoscale(count)
                release.upgrade(f"image.tag=v{count}", reuse="--reuse-values")
                release.expect(count, None)
            release.autoscale(6)
            release.helm("rollback", "meerkat")
            release.expect(6, None)
            release.helm("uninstall", "meerkat")
        switch_autoscaling(Release(operator, version, "fixed", "replicaCount=4"))


def switch_autoscaling(release):
    release.kubectl("scale", "statefulset/meerkat", "--replicas=6")
    release.upgrade("replicaCount=5", *release.force)
    release.expect(5, 5)
    release.helm("rollback", "meerkat")
    release.expect(4, 4)

    for values in ("autoscaling.enabled=true", "image.tag=v1"):
        release.upgrade(values)
        release.expect(4, 4)
    release.autoscale(7)
    for values in ("image.tag=v2", "image.tag=v3"):
        release.upgrade(values)
        release.expect(7, 7 if release.version == 3 else None)
    release.autoscale(8)
    release.helm("rollback", "meerkat")
    release.expect(*((7, 7) if release.version == 3 else (8, None)))
    # The revision that enabled autoscaling.
    release.helm("rollback", "meerkat", "4", *release.force)
    release.expect(4, 4)

    release.upgrade("autoscaling.enabled=false,replicaCount=0", *release.force)
    release.expect(0, 0)
    release.upgrade("autoscaling.enabled=true")
    release.expect(3, 3)
    release.helm("uninstall", "meerkat")


def kept_secrets(operator):
    """a release of the previous chart upgrades with its secrets, and refuses others that would lock the nodes out"""
    release = Release(operator, 4, "secrets", "replicaCount=3,hosts={example.com}", PREVIOUS_CHART)

    def state():
        database = release.get("statefulsets", "meerkat-postgresql")["spec"]
        return release.get("secrets")["data"], release.get("secrets", "meerkat-postgresql")["data"], database

    before = state()
    release.upgrade("image.tag=new", reuse="--reuse-values")
    assert state() == before, "the upgrade changed a secret, or restarted the database"

    operator.api.post(f"/api/v1/namespaces/{release.namespace}/secrets",
                      {"metadata": {"name": "other"}, "stringData": {"cookie": "another", "password": "another"}})
    for value in ("nodeCookie=another", "nodeCookieSecret=other"):
        release.refuses(value, "the cookie differs")
    for value in ("rdbms.password=another", "postgresql.existingSecret=other"):
        release.refuses(value, "the password differs")

    operator.api.post(f"/api/v1/namespaces/{release.namespace}/secrets",
                      {"metadata": {"name": "copy"}, "data": before[0] | before[1]})
    release.upgrade("nodeCookieSecret=copy,postgresql.existingSecret=copy")
    release.upgrade("nodeCookieSecret=,postgresql.existingSecret=")
    assert state() == before, "moving the secrets to the operator's Secret and back changed them"

    notes = release.helm("upgrade", "meerkat", CHART, "--set", "nodeSelector.absent=label")
    assert "resets hosts from example.com" in notes, f"no warning about the lost values:\n{notes}"

    # The volume outlives the release, and so does its password.
    until("the database has a volume", lambda: "postgresql" in release.kubectl("get", "pvc", "--output=name"), 30)
    release.helm("uninstall", "meerkat")
    try:
        release.helm("install", "meerkat", CHART, "--set", "rdbms.password=another")
    except AssertionError as refusal:
        assert "the password differs" in str(refusal), refusal
    else:
        raise AssertionError("a new release accepted another password for the existing volume")
