"""The environment that a pod's specification gives its container."""
import base64
import re


def environment(api, pod, container, services):
    """`services`: those of all namespaces; a pod is told those of its own, and of the API server."""
    namespace = pod["metadata"]["namespace"]
    variables = {} if pod["spec"].get("enableServiceLinks") is False else _links(namespace, services)
    variables |= _links("default", {name: service for name, service in services.items() if name == ("default", "kubernetes")})
    for variable in container.get("env", ()):
        if "valueFrom" in variable:
            variables[variable["name"]] = _value(api, pod, variable["valueFrom"])
        else:
            variables[variable["name"]] = expand(variable.get("value", ""), variables)
    return variables


def expand(text, variables):
    """`$(NAME)` is a variable that came before, and `$$(NAME)` is itself."""
    def one(match):
        return match[0][1:] if match[1] else variables.get(match[2], match[0])
    return re.sub(r"(\$?)\$\(([^)]+)\)", one, text)


def _value(api, pod, source):
    [(kind, reference)] = source.items()
    if kind == "fieldRef":
        return field(pod, reference["fieldPath"])
    kinds = {"secretKeyRef": "secrets", "configMapKeyRef": "configmaps"}
    if kind not in kinds:
        raise NotImplementedError(f"the rehearsal knows no {kind} in a variable")
    found = api.get(f"/api/v1/namespaces/{pod['metadata']['namespace']}/{kinds[kind]}/{reference['name']}")
    value = found["data"][reference["key"]]
    return base64.b64decode(value).decode() if kind == "secretKeyRef" else value


def field(pod, path):
    """What a path as `metadata.name` or `metadata.labels['app']` leads to."""
    value = pod
    for name, quoted in re.findall(r"(\w+)|\['([^']+)'\]", path):
        value = value[name or quoted]
    return str(value)


def _links(namespace, services):
    """Variables that lead to services, in the way of Docker's links. They may collide with those of the program."""
    variables = {}
    for (where, name), service in services.items():
        address = service["spec"].get("clusterIP", "None")
        if where != namespace or address == "None":
            continue
        prefix = name.upper().replace("-", "_")
        first = service["spec"]["ports"][0]["port"]
        variables |= {f"{prefix}_SERVICE_HOST": address, f"{prefix}_SERVICE_PORT": str(first)}
        variables[f"{prefix}_PORT"] = f"tcp://{address}:{first}"
        for port in service["spec"]["ports"]:
            if "name" in port:
                variables[f"{prefix}_SERVICE_PORT_{port['name'].upper().replace('-', '_')}"] = str(port["port"])
            number = f"{prefix}_PORT_{port['port']}_TCP"
            variables |= {number: f"tcp://{address}:{port['port']}", f"{number}_PROTO": "tcp"}
            variables |= {f"{number}_PORT": str(port["port"]), f"{number}_ADDR": address}
    return variables
