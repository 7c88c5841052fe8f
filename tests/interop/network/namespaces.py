"""Machines outside the lab's own network stack: a host on the internet, or one behind a NAT router."""
import itertools
import os

import lab

_numbers = itertools.count(1)


class Namespace:
    """A network namespace, linked to the lab or to a router. `prefix` runs a command in it."""

    def __init__(self, router=None):
        self.router, self.number = router, next(_numbers)
        # The lab has all documentation addresses on loopback, so the range of RFC 2544 stands for the internet.
        # A relay must list it in `private_peers`. The IPv6 range is the former 6bone (RFC 3701): global, but unassigned.
        network = f"{'192.168' if router else '198.18'}.{self.number}"
        self.gateway, self.address = f"{network}.1", f"{network}.2"
        self.gateway6, self.address6 = (f"3ffe:0:18:{self.number}::{host}" for host in (1, 2))

    async def start(self):
        pid = lab.spawn(["unshare", "--net", "sleep", "infinity"], lab.FOLDER / "namespaces.log").pid
        await lab.until(lambda: os.readlink(f"/proc/{pid}/ns/net") != os.readlink("/proc/self/ns/net"), "a namespace")
        self.prefix, link = ["nsenter", "--target", str(pid), "--net"], f"veth{self.number}"
        outside = self.router.shell if self.router else lab.shell
        outside(f"ip link add {link} type veth peer name eth0 netns {pid} && ip address add {self.gateway}/24 dev {link} && "
                f"ip address add {self.gateway6}/64 dev {link} nodad && ip link set {link} up && sysctl net.ipv4.ip_forward=1")
        self.shell(f"ip link set lo up && ip address add {self.address}/24 dev eth0 && ip link set eth0 up && "
                   f"ip route add default via {self.gateway}")
        if not self.router:
            self.shell(f"ip address add {self.address6}/64 dev eth0 nodad && ip route add default via {self.gateway6}")
        return self

    def shell(self, command):
        return lab.shell(f"{' '.join(self.prefix)} sh -c '{command}'")

    def add_addresses(self, addresses):
        """Makes it the destination of these addresses."""
        self.shell(" && ".join(f"ip address add {address} dev lo" for address in addresses))
        for address in addresses:
            lab.shell(f"ip route add {address} via {self.address6 if ':' in address else self.address}")


async def behind_nat():
    """A machine in a mobile network: each destination gets another port, so two of them cannot connect directly."""
    router = await Namespace().start()
    router.shell("iptables -t nat -A POSTROUTING -o eth0 -j MASQUERADE --random && iptables -A INPUT -i eth0 -j DROP")
    return await Namespace(router).start()


async def guest_network():
    """A machine whose firewall drops everything but TCP port 443, and queries to the network's own resolver."""
    guest = await Namespace().start()
    await lab.unbound(guest.gateway, "access-control: 0.0.0.0/0 allow\ndo-not-query-localhost: no\nmodule-config: iterator\n"
                                     "forward-zone:\nname: .\nforward-addr: 127.0.0.1")
    guest.shell(f"iptables -A OUTPUT -p tcp --dport 443 -j ACCEPT && iptables -A OUTPUT -j DROP && "
                f"iptables -I OUTPUT -p udp -d {guest.gateway} --dport 53 -j ACCEPT")
    resolver = lab.FOLDER / f"resolv-{guest.number}.conf"
    resolver.write_text(f"nameserver {guest.gateway}\n")
    guest.prefix += ["unshare", "--mount", "sh", "-c", f'mount --bind {resolver} /etc/resolv.conf && exec "$@"', "sh"]
    return guest
