//! Resolves `include_config_file`, `define_macro` and `define_keyword`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::{pairs, yaml};
use crate::files::{directory_of, expand, read_text};
use crate::note::Label;
use crate::tree::{Budget, Content, Node};
use crate::{ConvertError, Environment, Note, Position};

/// Also returns the problems of included files.
pub fn load(
    text: &str,
    file: &Path,
    environment: &Environment,
) -> Result<(Node, Vec<Note>), ConvertError> {
    let start = Position {
        file: file.into(),
        line: 1,
    };
    let mut loader = Loader {
        directory: directory_of(file),
        budget: Budget::default(),
        macros: BTreeMap::new(),
        problems: Vec::new(),
    };
    let directory = Content::Scalar(loader.directory.display().to_string());
    loader
        .macros
        .insert("CONFIG_PATH".into(), Node::new(start.clone(), directory));
    // These override the file's definitions, because the first one applies.
    for (name, value) in environment.below("EJABBERD_MACRO_") {
        let value = Node::new(start.clone(), Content::Scalar(value.to_owned()));
        loader.macros.insert(name.to_owned(), value);
    }
    let mut options = loader.options(text, file, 0)?;
    // Debian's package loads the settings of additional modules from this directory.
    for file in expand(&loader.directory.join("modules.d/mod_*.y*ml"))? {
        options.extend(loader.options(&read_text(&file)?, &file, 1)?);
    }
    for option in &mut options {
        loader.substitute(option, 1, &start)?;
    }
    let mut options = merge(options, 0);
    // Several files can have options for one host.
    for option in &mut options {
        if option.name.ends_with("host_config") {
            option.content =
                Content::Children(merge(pairs(option).into_iter().cloned().collect(), 1));
        }
    }
    let mut root = Node::new(start, Content::Children(options));
    root.assign_keys("");
    Ok((root, loader.problems))
}

struct Loader {
    directory: PathBuf,
    budget: Budget,
    macros: BTreeMap<String, Node>,
    problems: Vec<Note>,
}

impl Loader {
    fn options(
        &mut self,
        text: &str,
        file: &Path,
        depth: usize,
    ) -> Result<Vec<Node>, ConvertError> {
        self.budget.charge(
            text.len(),
            depth,
            &Position {
                file: file.into(),
                line: 1,
            },
        )?;
        let mut options = Vec::new();
        for option in yaml::parse(text, file, &mut self.budget)? {
            match option.name.as_str() {
                "define_macro" | "define_keyword" => {
                    for node in pairs(&option) {
                        self.macros
                            .entry(node.name.clone())
                            .or_insert_with(|| node.clone());
                    }
                }
                "include_config_file" => {
                    for include in pairs(&option) {
                        match self.include(include, depth + 1) {
                            Err(
                                error @ (ConvertError::Unreadable(..) | ConvertError::Syntax(..)),
                            ) => {
                                self.problems
                                    .push(include.note(Label::Error, &error.to_string()));
                            }
                            included => options.extend(included?),
                        }
                    }
                }
                "access" => options.extend(
                    ["access_rules", "shaper_rules"].map(|name| modernize(&option).named(name)),
                ),
                _ => options.push(option),
            }
        }
        Ok(options)
    }

    fn include(&mut self, include: &Node, depth: usize) -> Result<Vec<Node>, ConvertError> {
        let file = self
            .directory
            .join(include.scalar().unwrap_or(&include.name));
        let mut options = self.options(&read_text(&file)?, &file, depth)?;
        for filter in pairs(include) {
            let is_named = |option: &Node| filter.texts().contains(&option.name.as_str());
            match filter.name.as_str() {
                "allow_only" if filter.scalar() != Some("all") => options.retain(is_named),
                "disallow" => options.retain(|option| !is_named(option)),
                _ => {}
            }
        }
        Ok(options)
    }

    fn substitute(
        &mut self,
        node: &mut Node,
        depth: usize,
        parent: &Position,
    ) -> Result<(), ConvertError> {
        let at = node.position.clone().unwrap_or_else(|| parent.clone());
        if let Some(name) = self.macros.get(&node.name).and_then(Node::scalar) {
            self.budget.charge(name.len(), depth, &at)?;
            node.name = name.to_owned();
        }
        match &mut node.content {
            Content::Children(children) => children
                .iter_mut()
                .try_for_each(|child| self.substitute(child, depth + 1, &at)),
            Content::Scalar(text) => {
                if let Some(value) = self.macros.get(text) {
                    node.content = self.budget.copy(value, depth, &at)?;
                    return self.substitute(node, depth + 1, &at);
                }
                // `@HOST@` stays, because it differs for each domain.
                for (name, value) in self.macros.iter().filter(|(name, _)| *name != "HOST") {
                    let keyword = format!("@{name}@");
                    if let (Some(value), count @ 1..) =
                        (value.scalar(), text.matches(&keyword).count())
                    {
                        self.budget
                            .charge(count.saturating_mul(value.len()), depth, &at)?;
                        *text = text.replace(&keyword, value);
                    }
                }
                Ok(())
            }
            Content::Absent | Content::Code(_) => Ok(()),
        }
    }
}

/// Before version 16.06, `access` had both kinds of rules, with clauses of the form `ACL: VALUE`.
fn modernize(access: &Node) -> Node {
    let with_content = |node: &Node, content| {
        let mut copy = node.clone();
        copy.content = content;
        copy
    };
    let rules = pairs(access).into_iter().map(|rule| {
        let clauses = pairs(rule).into_iter().map(|clause| {
            with_content(clause, Content::Scalar(clause.name.clone()))
                .named(clause.scalar().unwrap_or("deny"))
        });
        with_content(rule, Content::Children(clauses.collect()))
    });
    with_content(access, Content::Children(rules.collect()))
}

/// Concatenates the lists and mappings of an option that occurs several times, also in `levels`
/// further levels.
fn merge(options: Vec<Node>, levels: usize) -> Vec<Node> {
    let mut merged = BTreeMap::<String, Node>::new();
    for mut option in options {
        match (
            merged.get_mut(&option.name).map(|first| &mut first.content),
            &mut option.content,
        ) {
            (Some(Content::Children(first)), Content::Children(more)) => first.append(more),
            _ => {
                merged.insert(option.name.clone(), option);
            }
        }
    }
    for option in merged.values_mut().filter(|_| levels > 0) {
        option.content = Content::Children(merge(
            pairs(option).into_iter().cloned().collect(),
            levels - 1,
        ));
    }
    merged.into_values().collect()
}
