//! Lists the files in `src/*/migrations`, so that a new migration needs no registration.

use std::error::Error;
use std::fmt::Write;
use std::path::Path;
use std::{env, fs};

fn main() -> Result<(), Box<dyn Error>> {
    for database in ["sqlite", "postgres"] {
        let directory = format!("src/{database}/migrations");
        println!("cargo::rerun-if-changed={directory}");
        let list = Path::new(&env::var("OUT_DIR")?).join(format!("{database}_migrations.rs"));
        fs::write(list, migrations(&directory)?)?;
    }
    Ok(())
}

/// Returns an array expression with one `Migration` for each number. Fails if that would omit a
/// file.
fn migrations(directory: &str) -> Result<String, Box<dyn Error>> {
    let mut unlisted = Vec::new();
    for entry in fs::read_dir(directory)? {
        unlisted.push(entry?.file_name().to_string_lossy().into_owned());
    }
    unlisted.retain(|name| name.ends_with(".sql") && !name.starts_with('.'));
    let mut include = |name: String| {
        let index = unlisted.iter().position(|file| *file == name)?;
        unlisted.remove(index);
        Some(format!(
            r#"include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/{directory}/{name}"))"#
        ))
    };
    let mut list = String::new();
    for version in 1.. {
        let Some(adds) = include(format!("{version:04}.sql")) else {
            break;
        };
        let finish = include(format!("{version:04}-finish.sql"));
        let finish = finish.as_deref().unwrap_or(r#""""#);
        writeln!(list, "Migration {{ adds: {adds}, finish: {finish} }},")?;
    }
    if let Some(name) = unlisted.first() {
        return Err(format!("{directory}/{name} is misnamed, or follows a gap").into());
    }
    Ok(format!("[\n{list}]"))
}
