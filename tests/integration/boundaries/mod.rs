//! Tries every path against every boundary (tests/README.md#the-matrix-of-boundaries).
//!
//! | File | Contents |
//! |---|---|
//! | `boundaries.toml` | The columns: an actor, and the boundary that keeps it from Juliet and the nurse |
//! | `stanzas.toml` | The rows that are stanzas. The other rows are the commands of the catalog. |
//! | `site.toml` | The accounts, rooms and nodes that every column starts with |
//! | `exceptions.toml` | The cells in which something may cross, and why |
//!
//! Each cell is tried with a target that exists and with one that does not. `MEERKAT_COLUMN=NAME`
//! runs the columns whose names contain `NAME`.

mod commands;
mod observation;
mod stanzas;
mod tables;
mod world;

use std::collections::BTreeSet;

use observation::Crossing;
use tables::{Column, Exception, Tables};
use world::World;

#[test]
fn nothing_crosses_the_sampled_boundaries() {
    run(1, |column| column.is_sampled);
}

fn run(nodes: usize, is_selected: fn(&Column) -> bool) {
    let tables = Tables::read();
    let only = std::env::var("MEERKAT_COLUMN").unwrap_or_default();
    let mut problems = Vec::new();
    let columns = tables.columns.iter();
    for column in columns.filter(|it| is_selected(it) && it.name.contains(&only)) {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .start_paused(true)
            .build()
            .expect("a runtime");
        let found = runtime.block_on(Box::pin(try_column(&tables, column, nodes)));
        problems.extend(found.iter().map(|it| format!("{}: {it}", column.name)));
    }
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));
}

/// Returns the problems of a column.
async fn try_column(tables: &Tables, column: &Column, nodes: usize) -> Vec<String> {
    let mut world = Box::pin(World::start(&tables.site, column, nodes)).await;
    let mut crossings = Box::pin(stanzas::try_all(&mut world, &tables.stanzas)).await;
    crossings.extend(Box::pin(commands::try_all(&mut world, &tables.site)).await);
    println!("{}: {} cells", column.name, world.cells);
    if let Some(listed) = &column.control {
        return vacuous_rows(tables, listed, column, &crossings);
    }
    let mut problems = unlisted_crossings(&tables.exceptions, column, &crossings);
    // The filter of such a column rejects the friends too.
    let wanted = tables.site.wanted.iter().chain(&column.wanted);
    for wanted in wanted.filter(|_| !column.only_filtered) {
        if !Box::pin(world.delivers(wanted)).await {
            problems.push(format!("{} does not arrive", wanted.name));
        }
    }
    problems
}

/// Returns the crossings that no exception allows, and the exceptions that are not needed.
fn unlisted_crossings(all: &[Exception], column: &Column, crossings: &[Crossing]) -> Vec<String> {
    let exceptions = Vec::from_iter(all.iter().filter(|it| it.columns.contains(&column.name)));
    let unlisted = crossings.iter();
    let unlisted = unlisted.filter(|crossing| !exceptions.iter().any(|it| it.allows(crossing)));
    let unused = exceptions.iter();
    let unused = unused.filter(|exception| !crossings.iter().any(|it| exception.allows(it)));
    let unused = unused.map(|it| format!("needs no exception: {}", it.reason));
    unlisted.map(ToString::to_string).chain(unused).collect()
}

/// Returns the rows that have no effect even without a boundary, and thus test nothing.
fn vacuous_rows(
    tables: &Tables,
    listed: &[String],
    column: &Column,
    crossings: &[Crossing],
) -> Vec<String> {
    let crossing = BTreeSet::from_iter(crossings.iter().map(|it| &it.row));
    let stanzas = tables.stanzas.iter().filter(|row| column.includes(row));
    let stanzas = stanzas.filter(|_| listed.is_empty()).map(|row| &row.name);
    let vacuous = stanzas.chain(listed).filter(|it| !crossing.contains(it));
    vacuous.map(|it| format!("{it} has no effect")).collect()
}

mod long {
    use super::*;

    #[test]
    fn nothing_crosses_the_other_boundaries() {
        run(1, |column| !column.is_sampled);
    }

    #[test]
    fn nothing_crosses_a_boundary_between_two_nodes() {
        run(2, |_| true);
    }
}
