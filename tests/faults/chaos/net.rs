//! A private network with one namespace per node, all on one bridge, that can be partitioned.
//!
//! The program runs in its own namespace too (`tests/faults/chaos/run`), so the host's network is
//! unaffected.

use std::process::Command;

/// The address of the clients, the database and this program.
pub const OUTSIDE: &str = "10.77.0.254";

pub fn address(node: usize) -> String {
    format!("10.77.0.{}", node + 1)
}

fn name(node: usize) -> String {
    format!("meerkat-{}", node + 1)
}

pub struct Net {
    nodes: usize,
}

impl Net {
    pub fn new(nodes: usize) -> Net {
        run("ip link add meerkats type bridge");
        run(&format!("ip addr add {OUTSIDE}/24 dev meerkats"));
        run("ip link set meerkats up");
        for node in 0..nodes {
            let space = name(node);
            let outer = format!("to-{}", node + 1);
            run(&format!("ip netns add {space}"));
            run(&format!(
                "ip link add {outer} type veth peer name eth0 netns {space}"
            ));
            run(&format!("ip link set {outer} master meerkats up"));
            run(&format!(
                "ip -n {space} addr add {}/24 dev eth0",
                address(node)
            ));
            run(&format!("ip -n {space} link set eth0 up"));
            run(&format!("ip -n {space} link set lo up"));
        }
        Net { nodes }
    }

    /// Returns a command that runs in a node's namespace.
    pub fn within(&self, node: usize) -> Command {
        let mut command = Command::new("ip");
        command.args(["netns", "exec", &name(node)]);
        command
    }

    /// Drops all packets from `from` to `to`.
    pub fn cut_one_way(&self, from: usize, to: usize) {
        self.in_node(
            to,
            &format!("iptables -A INPUT -s {} -j DROP", address(from)),
        );
    }

    /// Partitions the two sides in both directions.
    pub fn cut(&self, side: &[usize], other: &[usize]) {
        for (one, two) in side
            .iter()
            .flat_map(|one| other.iter().map(move |two| (*one, *two)))
        {
            self.cut_one_way(one, two);
            self.cut_one_way(two, one);
        }
    }

    /// Takes the node's link down, which also disconnects it from clients and the database.
    pub fn unplug(&self, node: usize) {
        run(&format!("ip link set to-{} down", node + 1));
    }

    pub fn heal(&self) {
        for node in 0..self.nodes {
            self.in_node(node, "iptables -F INPUT");
            run(&format!("ip link set to-{} up", node + 1));
        }
    }

    /// Returns whether `from` can connect to `to`. Verifies that a partition is in effect.
    pub fn passes(&self, from: usize, to: usize) -> bool {
        let mut connect = self.within(from);
        let probe = format!("exec 3<>/dev/tcp/{}/4369", address(to));
        connect
            .args(["timeout", "1", "bash", "-c", &probe])
            .stderr(std::process::Stdio::null());
        connect.status().is_ok_and(|status| status.success())
    }

    fn in_node(&self, node: usize, command: &str) {
        let mut within = self.within(node);
        within.args(command.split(' '));
        let status = within.status().expect("failed to run ip");
        assert!(status.success(), "{command} in {}", name(node));
    }
}

fn run(command: &str) {
    let mut words = command.split(' ');
    let program = words.next().unwrap_or_default();
    let status = Command::new(program)
        .args(words)
        .status()
        .expect("failed to run ip");
    assert!(status.success(), "{command}");
}
