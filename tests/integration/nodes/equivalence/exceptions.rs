//! The additional presence that a cluster may send (delivery: one-server).

use super::Observations;
use super::script::{Action, Address, Script, Step};

/// The steps between the end of a resource, or a viewer's resumption, and the check of that resource.
const CHECK_STEPS: usize = 6;
/// The steps for which a node may still send presence to a session's previous node.
const FORWARDING_STEPS: usize = 3;

/// Removes that presence from the observations on three nodes.
pub fn remove(script: &Script, one: &[Observations], three: &mut [Observations]) {
    for (index, Step { device, action, .. }) in script.steps.iter().enumerate() {
        let may_leave = match action {
            Action::LogIn { .. } | Action::LogOut => true,
            Action::Send(xml) => xml.contains("type='unavailable'"),
            Action::Resume { .. } | Action::LoseConnection => false,
        };
        let is_resumption = matches!(action, Action::Resume { .. });
        let (check, own) = (index + CHECK_STEPS, device.index());
        if let Some(observed) = three.get_mut(check) {
            if may_leave {
                for (lines, expected) in observed.iter_mut().zip(&one[check]) {
                    remove_unavailable(*device, lines, expected);
                }
            } else if is_resumption {
                for sender in
                    Address::all().filter(|it| has_logged_out(*it, &script.steps[..=check]))
                {
                    remove_unavailable(sender, &mut observed[own], &one[check][own]);
                }
            }
        }
        if is_resumption {
            let steps = three.iter_mut().zip(one).skip(index + 1);
            for (observed, expected) in steps.take(FORWARDING_STEPS) {
                remove_repeated_presence(&mut observed[own], &expected[own]);
            }
        }
    }
}

fn has_logged_out(device: Address, steps: &[Step]) -> bool {
    let mut own = steps.iter().rev().filter(|step| step.device == device);
    let last = own.find(|step| matches!(step.action, Action::LogIn { .. } | Action::LogOut));
    last.is_some_and(|step| matches!(step.action, Action::LogOut))
}

fn remove_unavailable(sender: Address, lines: &mut Vec<String>, expected: &[String]) {
    let start = format!("<presence from='{sender}' ");
    let is_late = |it: &String| it.starts_with(&start) && it.ends_with("type='unavailable'/>");
    lines.retain(|line| !is_late(line) || expected.contains(line));
}

fn remove_repeated_presence(lines: &mut Vec<String>, expected: &[String]) {
    let is_expected_once = |line: &String| expected.iter().filter(|it| *it == line).count() == 1;
    lines.dedup_by(|line, previous| {
        line == previous && line.starts_with("<presence ") && is_expected_once(line)
    });
}
