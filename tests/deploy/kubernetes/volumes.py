"""The volumes of a pod, as folders of this machine."""
import base64
import os
import zlib
from pathlib import Path

from api import Refused
from environment import field


class NotThere(Exception):
    """What a volume is made of does not exist yet; the pod waits for it."""


def prepare(api, pod, folder, claims):
    """Makes the volumes in `folder`, and gives the place of each. `claims`: where persistent volumes are."""
    group = pod["spec"].get("securityContext", {}).get("fsGroup")
    places = {}
    for volume in pod["spec"].get("volumes", ()):
        place = folder / volume["name"]
        if "persistentVolumeClaim" in volume:
            place = _claimed(api, pod, volume["persistentVolumeClaim"]["claimName"], claims)
            _own(place, group)
        elif "emptyDir" in volume:
            place.mkdir(parents=True)
            place.chmod(0o777)
            _own(place, group)
        else:
            write(place, files(api, pod, volume), group)
        places[volume["name"]] = place
    return places


def _claimed(api, pod, name, claims):
    claim = api.get(f"/api/v1/namespaces/{pod['metadata']['namespace']}/persistentvolumeclaims/{name}")
    if claim["status"]["phase"] != "Bound":
        raise NotThere(f"the volume claim {name} is not bound")
    volume = api.get(f"/api/v1/persistentvolumes/{claim['spec']['volumeName']}")
    return claims / Path(volume["spec"]["hostPath"]["path"]).name


def _own(place, group):
    """As with `fsGroupChangePolicy: OnRootMismatch`."""
    if group is not None and place.stat().st_gid != group:
        for path in [place, *place.rglob("*")]:
            os.chown(path, -1, group, follow_symlinks=False)
        place.chmod(place.stat().st_mode | 0o2770)


def files(api, pod, volume):
    """Content and mode of each file, by its path."""
    if "projected" in volume:
        projected = volume["projected"]
        parts = [(source, projected.get("defaultMode", 0o644)) for source in projected["sources"]]
    else:
        source = {kind: about for kind, about in volume.items() if kind != "name"}
        parts = [(source, next(iter(source.values())).get("defaultMode", 0o644))]
    found = {}
    for source, mode in parts:
        [(kind, about)] = source.items()
        if kind not in SOURCES:
            raise NotImplementedError(f"the rehearsal knows no volume of the kind {kind}")
        found |= {path: (content, own or mode) for path, content, own in SOURCES[kind](api, pod, about)}
    return found


def _secret(api, pod, about):
    data = _data(api, pod, "secrets", about)
    return _chosen({name: base64.b64decode(value) for name, value in data.items()}, about)


def _config_map(api, pod, about):
    return _chosen({name: value.encode() for name, value in _data(api, pod, "configmaps", about).items()}, about)


def _data(api, pod, kind, about):
    name = about.get("secretName") or about["name"]
    try:
        return api.get(f"/api/v1/namespaces/{pod['metadata']['namespace']}/{kind}/{name}").get("data", {})
    except Refused as refused:
        if refused.code != 404:
            raise
        if about.get("optional"):
            return {}
        raise NotThere(f"{kind}/{name} is not there") from refused


def _chosen(content, about):
    if "items" not in about:
        return [(name, value, None) for name, value in content.items()]
    missing = [item["key"] for item in about["items"] if item["key"] not in content]
    if missing and not about.get("optional"):
        raise NotThere(f"{about.get('secretName') or about['name']} has no key {missing[0]}")
    return [(item["path"], content[item["key"]], item.get("mode")) for item in about["items"] if item["key"] in content]


def _token(api, pod, about):
    account = pod["spec"]["serviceAccountName"]
    asked = {"spec": {"expirationSeconds": about.get("expirationSeconds", 3600), "boundObjectRef": {
        "kind": "Pod", "apiVersion": "v1", "name": pod["metadata"]["name"], "uid": pod["metadata"]["uid"]}}}
    place = f"/api/v1/namespaces/{pod['metadata']['namespace']}/serviceaccounts/{account}/token"
    return [(about["path"], api.post(place, asked)["status"]["token"].encode(), 0o600)]


def _fields(_api, pod, about):
    return [(item["path"], field(pod, item["fieldRef"]["fieldPath"]).encode(), item.get("mode")) for item in about["items"]]


SOURCES = {"secret": _secret, "configMap": _config_map, "serviceAccountToken": _token, "downwardAPI": _fields}


def refresh(api, pod, places):
    """Secrets that have changed reach a running pod. Tokens stay: they last longer than the rehearsal."""
    group = pod["spec"].get("securityContext", {}).get("fsGroup")
    for volume in pod["spec"].get("volumes", ()):
        if any("secret" in source for source in volume.get("projected", {}).get("sources", [volume])):
            write(places[volume["name"]], files(api, pod, volume), group)


def write(place, content, group):
    """Files belong to root and to the pod's group, which may read them. As a kubelet does it, they are links through `..data`,
    which changes all of them at once."""
    version = place / f"..{zlib.crc32(repr(content).encode())}"
    if (place / "..data").resolve() == version:
        return
    version.mkdir(parents=True, exist_ok=True)
    for path, (data, mode) in content.items():
        file = version / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(data)
        if group is not None:
            os.chown(file, 0, group)
            mode |= 0o440
        file.chmod(mode)
    (place / "..data_tmp").symlink_to(version.name)
    (place / "..data_tmp").replace(place / "..data")
    for entry in version.iterdir():
        if not (place / entry.name).is_symlink():
            (place / entry.name).symlink_to(f"..data/{entry.name}")
