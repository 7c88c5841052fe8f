//! Renders the configuration reference of the manual, `docs/reference/configuration.md`.

use crate::Config;
use crate::read::join;
use crate::scalar::grouped;
use crate::schema::{Applies, Key, Section, Setting, SettingView};

const INTRODUCTION: &str = "\
# Configuration reference

This page lists every configuration key. It is generated from the code, as is [config/meerkat.toml](../../config/meerkat.toml).
[Configuration basics](../configure/basics.md) explains where the file is, and how to set a key with an environment variable.

The column \"Applied\" shows when a change takes effect: on `reload`, for `new connections` after a reload, or on `restart`.
A size is a number of bytes, or a string with a unit: `\"500 MB\"` (powers of 1,000) or `\"10 GiB\"` (powers of 1,024).
";

const TABLE_HEAD: &str =
    "| Key | Type | Default | Applied | Description |\n|---|---|---|---|---|\n";

/// Returns the reference page: one table per section, with each key's type, default and range.
pub fn reference_markdown() -> String {
    let mut page = INTRODUCTION.to_owned();
    write_section(&mut page, &Config::default(), "");
    page
}

fn write_section(page: &mut String, section: &dyn Section, path: &str) {
    let keys = || section.keys().iter().zip(section.settings());
    let rows: String = keys()
        .filter_map(|(key, setting)| row(key, setting))
        .collect();
    if !rows.is_empty() {
        *page += &format!("\n{TABLE_HEAD}{rows}");
    }
    for (key, setting) in keys() {
        let path = join(path, key.name);
        let description = escape(key.description);
        match setting.view() {
            SettingView::Value(_) => {}
            SettingView::Section(section) => {
                *page += &format!("\n## `[{path}]`\n\n{description}\n");
                write_section(page, section, &path);
            }
            SettingView::Sections { entries, blank } => {
                *page += &format!(
                    "\n## `[[{path}]]`\n\n{description}\n\n{}\n",
                    defaults(&entries, &*blank)
                );
                write_section(page, &*blank, &path);
            }
        }
    }
}

/// Returns the table row of a key, or `None` if the key is a section.
fn row(key: &Key, setting: &dyn Setting) -> Option<String> {
    let SettingView::Value(value) = setting.view() else {
        return None;
    };
    let mut type_name = setting.type_name();
    if key.is_size() {
        type_name = type_name.replace("an integer", "a size");
    }
    if let Some(range) = &key.range {
        type_name += &format!(
            " ({} to {})",
            grouped(*range.start()),
            grouped(*range.end())
        );
    }
    let default = match value {
        _ if key.required => "required".to_owned(),
        Some(value) => format!("`{}`", value.masked),
        None => "unset".to_owned(),
    };
    let applied = match key.applies {
        Applies::Now => "reload",
        Applies::New => "new connections",
        Applies::Restart => "restart",
    };
    let example = key.example.map(|example| format!(" Example: `{example}`."));
    let description = format!("{}{}", key.description, example.unwrap_or_default());
    let cells = [
        &format!("`{}`", key.name),
        &type_name,
        &default,
        applied,
        &description,
    ]
    .map(escape);
    Some(format!("| {} |\n", cells.join(" | ")))
}

/// Describes the default entries of a list by their differences from an entry without keys.
fn defaults(entries: &[&dyn Section], blank: &dyn Section) -> String {
    let value = |setting: &dyn Setting| match setting.view() {
        SettingView::Value(value) => value.map(|value| value.masked),
        _ => None,
    };
    let describe = |entry: &&dyn Section| {
        let pairs = entry.settings().into_iter().zip(blank.settings());
        let changed = entry
            .keys()
            .iter()
            .zip(pairs)
            .filter_map(|(key, (own, default))| {
                let own = value(own).filter(|own| value(default).as_ref() != Some(own))?;
                Some(format!("`{} = {own}`", key.name))
            });
        match changed.collect::<Vec<_>>().as_slice() {
            [] => "one with the defaults below".to_owned(),
            changed => format!("one with {}", changed.join(", ")),
        }
    };
    let entries: Vec<String> = entries.iter().map(describe).collect();
    if entries.is_empty() {
        "Default entries: none.".to_owned()
    } else {
        format!("Default entries: {}.", entries.join("; "))
    }
}

/// Joins the lines of a text, and escapes the characters that would end a cell or open a tag.
fn escape(text: &str) -> String {
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let is_code = [false, true].into_iter().cycle();
    let parts = line.split('`').zip(is_code).map(|(part, is_code)| {
        if is_code {
            part.to_owned()
        } else {
            part.replace('<', "&lt;").replace('*', "\\*")
        }
    });
    parts.collect::<Vec<_>>().join("`").replace('|', "\\|")
}
