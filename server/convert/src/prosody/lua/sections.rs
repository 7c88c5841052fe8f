//! The functions that Prosody adds for its configuration: sections, includes and secrets in files.

use meerkat_base::path_status::may_be_dir;

use super::syntax::Suffix;
use super::value::Value;
use super::{Folded, GLOBAL_SECTION, Reader};
use crate::ConvertError;
use crate::files::{directory_of, expand, read_text};

impl Reader<'_> {
    /// Returns `None` if the function is not one of Prosody's.
    pub(super) fn call_prosody(
        &mut self,
        name: &str,
        arguments: &[Value],
    ) -> Folded<Option<Value>> {
        Ok(Some(match (name, arguments) {
            ("VirtualHost" | "Host" | "host", [domain]) => {
                Value::Section(self.open_section(domain)?)
            }
            ("Component" | "component", [domain]) => {
                let section = self.open_section(domain)?;
                self.set_module(section, "component".into())?
            }
            ("Include" | "include", [Value::Text(pattern)]) => {
                self.effects += 1;
                self.include(pattern)?;
                Value::Nil
            }
            ("Credential", [Value::Text(file)]) => match self
                .environment_variable("CREDENTIALS_DIRECTORY")
            {
                Value::Text(directory) => self.read_file(name, &format!("{directory}/{file}"))?,
                unset => unset.unusable(),
            },
            ("FileContents" | "FileLine" | "FileLines", [Value::Text(path)]) => {
                self.read_file(name, path)?
            }
            _ => return Ok(None),
        }))
    }

    fn open_section(&mut self, domain: &Value) -> Folded<usize> {
        // The section gets a name anyway, so that its other problems are found.
        let name = domain.text().unwrap_or_else(|| {
            self.report_code(&domain.reason());
            format!("line-{}.invalid", self.at.line).into()
        });
        let key = Some(name.to_lowercase().into());
        self.effects += 1;
        self.charge(self.sections.len())?;
        let existing = self.sections.iter().find(|section| section.key == key);
        if let Some(Value::Table(table)) = existing.map(|section| &section.value) {
            self.current = *table;
        } else {
            self.current = self.new_table(Vec::new())?;
            self.sections
                .push(self.field(key, Value::Table(self.current)));
        }
        Ok(self.current)
    }

    fn set_module(&mut self, section: usize, module: Value) -> Folded<Value> {
        self.set(section, self.field(Some("component_module".into()), module))?;
        Ok(Value::Section(section))
    }

    /// Applies the module name or the table of options that follows the name of a section.
    pub(super) fn configure_section(
        &mut self,
        section: usize,
        arguments: &[Value],
    ) -> Folded<Value> {
        match arguments.first().unwrap_or(&Value::Nil) {
            module @ Value::Text(_) if self.get(section, "component_module")?.is_some() => {
                self.set_module(section, module.clone())
            }
            Value::Table(options) => {
                for option in self.tables[*options].clone() {
                    self.set(section, option)?;
                }
                self.current = GLOBAL_SECTION;
                Ok(Value::Nil)
            }
            other => Ok(other.unusable()),
        }
    }

    /// Applies Prosody 13's `OPTION:append { ... }` or `OPTION { ... }`, which change only the
    /// current section. Returns `None` for any other call.
    pub(super) fn append(&mut self, option: &str, call: &Suffix) -> Folded<Option<Value>> {
        let arguments = match call {
            Suffix::Method(name, arguments) if name == "append" => arguments,
            Suffix::Call(arguments) => arguments,
            _ => return Ok(None),
        };
        let list = self
            .get(self.current, option)?
            .or(self.get(GLOBAL_SECTION, option)?);
        let (Some(Value::Table(list)), [more]) = (list, &arguments[..]) else {
            return Ok(None);
        };
        let more = match self.value(more)? {
            Value::Table(more) => more,
            other => return Ok(Some(other.unusable())),
        };
        self.effects += 1;
        let joined = self.new_table([&self.tables[list][..], &self.tables[more]].concat())?;
        self.set(
            self.current,
            self.field(Some(option.into()), Value::Table(joined)),
        )?;
        Ok(Some(Value::Nil))
    }

    fn include(&mut self, pattern: &str) -> Folded<()> {
        let path = directory_of(&self.at.file).join(pattern);
        let files = expand(&path)?;
        // Prosody would not start, so the file was copied without that directory.
        if files.is_empty() && !path.parent().is_some_and(may_be_dir) {
            let message = format!(
                "the directory of {pattern} does not exist, so its settings and rules are missing"
            );
            self.request_action(&self.at.clone(), "Include", &message);
        }
        for file in files {
            match read_text(&file).and_then(|text| self.file(&text, &file)) {
                Err(error @ (ConvertError::Unreadable(..) | ConvertError::Syntax(..))) => {
                    self.report(&error.to_string());
                }
                result => result?,
            }
        }
        Ok(())
    }

    fn read_file(&mut self, function: &str, path: &str) -> Folded<Value> {
        let text = match read_text(&directory_of(&self.at.file).join(path)) {
            Ok(text) => text,
            Err(_) => return Ok(Value::unknown(format!("{path} cannot be read"))),
        };
        self.charge(text.len())?;
        let mut lines = text.lines().map(Value::from);
        Ok(match function {
            "FileLine" => lines.next().unwrap_or_default(),
            "FileLines" => {
                let fields = lines.map(|line| self.field(None, line)).collect();
                Value::Table(self.new_table(fields)?)
            }
            _ => text.as_str().into(),
        })
    }
}
