//! Applies assignments, and selects the branches and rounds that known values determine.

use std::collections::BTreeMap;

use super::syntax::{Expression, Function, Kind, OuterNames, Statement, Suffix};
use super::value::Value;
use super::{Folded, Reader};
use crate::unread::is_listed;

/// The names through which code can change the configuration without an assignment.
pub(super) const CONFIGURING: &str = "VirtualHost Host host Component component Include include RunScript _ENV rawset set \
    table.insert table.remove table.move";

impl Reader<'_> {
    /// Applies a block, with `names` bound to `values`. Returns the value of its `return`, if any.
    pub(super) fn block(
        &mut self,
        block: &[Statement],
        names: &[String],
        values: &[Value],
    ) -> Folded<Option<Value>> {
        self.scopes.push(BTreeMap::new());
        self.declare(names, values)?;
        let mut returned = None;
        for statement in block {
            self.at.line = statement.line;
            returned = self.nested(|reader| reader.statement(&statement.kind))?;
            if returned.is_some() {
                break;
            }
        }
        self.scopes.pop();
        Ok(returned)
    }

    fn declare(&mut self, names: &[String], values: &[Value]) -> Folded<()> {
        self.charge(names.iter().map(String::len).sum())?;
        if let Some(scope) = self.scopes.last_mut() {
            scope.extend(names.iter().cloned().zip(padded(values)));
        }
        Ok(())
    }

    fn statement(&mut self, kind: &Kind) -> Folded<Option<Value>> {
        match kind {
            Kind::Local(names, values) => {
                let values = self.values(values)?;
                self.declare(names, &values)?;
            }
            Kind::Assignment(targets, values) => {
                let values = self.values(values)?;
                for (target, value) in targets.iter().zip(padded(&values)) {
                    self.assign(target, value)?;
                }
            }
            Kind::Call(call) => {
                let reported = self.problems.len();
                let result = self.value(call)?;
                if result.truth().is_none() && self.problems.len() == reported {
                    self.report_code(&result.reason());
                }
            }
            Kind::If(branches, outer) => return self.select(branches, outer),
            Kind::ForEach(names, iterator, body) => match self.value(iterator)? {
                Value::Iterator(rounds) => {
                    for values in rounds.iter() {
                        if let Some(returned) = self.block(body, names, values)? {
                            return Ok(Some(returned));
                        }
                    }
                }
                other => self.report_code(&other.reason()),
            },
            Kind::Return(values) => return Ok(padded(&self.values(values)?).next()),
            Kind::Unsupported => self.report_code("this kind of statement is not supported"),
        }
        Ok(None)
    }

    fn select(
        &mut self,
        branches: &[(Expression, Vec<Statement>)],
        outer: &OuterNames,
    ) -> Folded<Option<Value>> {
        for (condition, body) in branches {
            let condition = self.value(condition)?;
            match condition.truth() {
                Some(true) => return self.block(body, &[], &[]),
                Some(false) => continue,
                // Snikket's file waits for its certificates when the server starts.
                None if outer.mentioned.contains("process_type")
                    && !outer.mentioned.contains("return")
                    && !self.may_configure(outer)? => {}
                None => self.report_code(&condition.reason()),
            }
            break;
        }
        Ok(None)
    }

    fn assign(&mut self, target: &Expression, value: Value) -> Folded<()> {
        let (table, key) = match target {
            Expression::Name(name) => {
                if let Some(local) = self
                    .scopes
                    .iter_mut()
                    .rev()
                    .find_map(|scope| scope.get_mut(name))
                {
                    *local = value;
                    return Ok(());
                }
                (Value::Table(self.current), name.as_str().into())
            }
            Expression::Suffixed(first, suffixes) => match suffixes.split_last() {
                Some((Suffix::Index(key), path)) => (self.suffixed(first, path)?, self.value(key)?),
                _ => Default::default(),
            },
            _ => Default::default(),
        };
        match (table, key) {
            (Value::Table(table), Value::Text(key)) => {
                self.set(table, self.field(Some(key), value))?
            }
            (Value::Table(table), Value::Number(index))
                if index == self.list(table)?.len() as f64 + 1.0 =>
            {
                self.set(table, self.field(None, value))?;
            }
            (Value::Table(_), other) | (other, _) => self.report_code(&other.reason()),
        }
        Ok(())
    }

    /// Whether code could change the configuration, judged by the names in it.
    fn may_configure(&mut self, outer: &OuterNames) -> Folded<bool> {
        for name in &outer.mentioned {
            let is_changeable = match self.variable(name)? {
                Value::Global(name) => is_listed(CONFIGURING, &name),
                value => matches!(
                    value,
                    Value::Table(_) | Value::Function(_) | Value::Section(_)
                ),
            };
            if is_changeable {
                return Ok(true);
            }
        }
        Ok(outer.is_any_assigned)
    }

    /// Folds a call of the helper with which the files of container images split a variable into a
    /// list. The result of any other function of the file is unknown.
    pub(super) fn call_own(&mut self, function: &Function, arguments: &[Value]) -> Folded<Value> {
        let unknown = Value::unknown("the file's own functions are not called");
        let names = &function.outer.mentioned;
        let only_splits = names.contains("gmatch")
            && names
                .iter()
                .all(|name| is_listed("gmatch return Lua string table insert", name));
        if self.may_configure(&function.outer)?
            || arguments
                .iter()
                .any(|value| matches!(value, Value::Table(_)))
        {
            self.report_code(&unknown.reason());
        } else if only_splits {
            let outer = (self.at.clone(), std::mem::take(&mut self.scopes));
            let result = self.block(&function.body, &function.parameters, arguments)?;
            (self.at, self.scopes) = outer;
            if let Some(Value::Table(list)) = result {
                for field in &mut self.tables[list] {
                    field.position = self.at.clone();
                }
            }
            return Ok(result.unwrap_or_default());
        }
        Ok(unknown)
    }
}

/// Extends values for any number of targets. An unknown call may have further results.
fn padded(values: &[Value]) -> impl Iterator<Item = Value> {
    let filler = values.last().filter(|last| last.truth().is_none()).cloned();
    values
        .iter()
        .cloned()
        .chain(std::iter::repeat(filler.unwrap_or_default()))
}
