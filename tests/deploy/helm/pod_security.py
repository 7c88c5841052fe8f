"""The restricted Pod Security Standard, as Kubernetes publishes it:
https://kubernetes.io/docs/concepts/security/pod-security-standards/
"""

VOLUMES = {"configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "persistentVolumeClaim", "projected", "secret"}
SYSCTLS = {
    "kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.ip_unprivileged_port_start", "net.ipv4.tcp_syncookies",
    "net.ipv4.ping_group_range", "net.ipv4.ip_local_reserved_ports", "net.ipv4.tcp_keepalive_time",
    "net.ipv4.tcp_fin_timeout", "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes",
}
SELINUX_TYPES = {None, "", "container_t", "container_init_t", "container_kvm_t", "container_engine_t"}


def violations(spec):
    """What a pod's specification has that the standard forbids, each with its field."""
    pod = spec.get("securityContext", {})
    for field in ("hostNetwork", "hostPID", "hostIPC"):
        if spec.get(field):
            yield f"{field}: must be false"
    for i, volume in enumerate(spec.get("volumes", [])):
        for kind in volume.keys() - {"name"} - VOLUMES:
            yield f"volumes[{i}].{kind}: must be one of {', '.join(sorted(VOLUMES))}"
    for i, sysctl in enumerate(pod.get("sysctls", [])):
        if sysctl["name"] not in SYSCTLS:
            yield f"securityContext.sysctls[{i}]: {sysctl['name']} is not a safe one"
    yield from shared("securityContext", pod)
    for kind in ("initContainers", "containers", "ephemeralContainers"):
        for i, container in enumerate(spec.get(kind, [])):
            yield from of_container(f"{kind}[{i}]", container, pod)


def of_container(path, container, pod):
    own = container.get("securityContext", {})
    yield from shared(f"{path}.securityContext", own)
    if own.get("privileged"):
        yield f"{path}.securityContext.privileged: must be false"
    if own.get("allowPrivilegeEscalation") is not False:
        yield f"{path}.securityContext.allowPrivilegeEscalation: must be false"
    if own.get("procMount", "Default") != "Default":
        yield f"{path}.securityContext.procMount: must be Default"
    if own.get("runAsNonRoot", pod.get("runAsNonRoot")) is not True:
        yield f"{path}.securityContext.runAsNonRoot: must be true here or for the pod"
    if "type" not in own.get("seccompProfile", pod.get("seccompProfile", {})):
        yield f"{path}.securityContext.seccompProfile.type: must be set here or for the pod"
    capabilities = own.get("capabilities", {})
    if "ALL" not in capabilities.get("drop", []):
        yield f"{path}.securityContext.capabilities.drop: must have ALL"
    for added in set(capabilities.get("add", [])) - {"NET_BIND_SERVICE"}:
        yield f"{path}.securityContext.capabilities.add: {added} is not allowed"
    for i, port in enumerate(container.get("ports", [])):
        if port.get("hostPort"):
            yield f"{path}.ports[{i}].hostPort: must not be set"
    hooks = container.get("lifecycle", {})
    asked = {name: container.get(name, {}) for name in ("startupProbe", "livenessProbe", "readinessProbe")}
    for name, hook in {**asked, **{f"lifecycle.{name}": hook for name, hook in hooks.items()}}.items():
        for action in ("httpGet", "tcpSocket"):
            if hook.get(action, {}).get("host"):
                yield f"{path}.{name}.{action}.host: must not be set"


def shared(path, context):
    """What holds for pods and containers alike."""
    if context.get("runAsUser") == 0:
        yield f"{path}.runAsUser: must not be 0"
    if context.get("runAsNonRoot") is False:
        yield f"{path}.runAsNonRoot: must not be false"
    if context.get("seccompProfile", {}).get("type", "RuntimeDefault") not in ("RuntimeDefault", "Localhost"):
        yield f"{path}.seccompProfile.type: must be RuntimeDefault or Localhost"
    if context.get("appArmorProfile", {}).get("type", "RuntimeDefault") not in ("RuntimeDefault", "Localhost"):
        yield f"{path}.appArmorProfile.type: must be RuntimeDefault or Localhost"
    if context.get("windowsOptions", {}).get("hostProcess"):
        yield f"{path}.windowsOptions.hostProcess: must be false"
    selinux = context.get("seLinuxOptions", {})
    if selinux.get("type") not in SELINUX_TYPES or selinux.get("user") or selinux.get("role"):
        yield f"{path}.seLinuxOptions: must have no user, no role, and a container's type"
