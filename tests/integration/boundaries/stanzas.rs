//! The rows of `stanzas.toml`.

use super::observation::Crossing;
use super::tables::StanzaRow;
use super::world::World;

pub async fn try_all(world: &mut World<'_>, rows: &[StanzaRow]) -> Vec<Crossing> {
    let (column, mut crossings) = (world.column, Vec::new());
    for row in rows.iter().filter(|row| column.includes(row)) {
        let pairs = Vec::from_iter(row.targets.iter().flat_map(|kind| world.targets(*kind)));
        if pairs.is_empty() {
            continue;
        }
        if !row.given.is_empty() {
            world.prepare(&row.given).await;
            let unasked = world.answers().await;
            let answers = [unasked.clone(), unasked];
            crossings.extend(world.end_cell(&row.name, "given", &pairs[0], answers).await);
        }
        for pair in &pairs {
            let mut answers = [String::new(), String::new()];
            for (target, answer) in pair.iter().zip(&mut answers) {
                // Some receivers ignore a stanza whose ID they have seen.
                let id = format!("{}-{}", world.cells, &target[..1]);
                let fill = |it: &String| it.replace("{target}", target).replace("{id}", &id);
                *answer = world.send(&Vec::from_iter(row.send.iter().map(fill))).await;
            }
            crossings.extend(world.end_cell(&row.name, &pair[0], pair, answers).await);
        }
        crossings.extend(world.end_row(&row.name).await);
    }
    crossings
}
