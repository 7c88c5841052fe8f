//! Folds expressions: variables, tables and operators.

use std::rc::Rc;

use super::syntax::{Expression, Suffix};
use super::value::{Field, Value};
use super::{Folded, GLOBAL_SECTION, Reader};

impl Reader<'_> {
    pub(super) fn value(&mut self, expression: &Expression) -> Folded<Value> {
        let value = self.nested(|reader| match expression {
            Expression::Literal(value) => Ok(value.clone()),
            Expression::Name(name) => reader.variable(name),
            Expression::Table(fields) => reader.table(fields),
            Expression::Unary(operator, operand) => reader.unary(operator, operand),
            Expression::Operations(first, rest) => reader.operations(first, rest),
            Expression::Suffixed(first, suffixes) => reader.suffixed(first, suffixes),
        })?;
        self.charged(value)
    }

    fn charged(&mut self, value: Value) -> Folded<Value> {
        match &value {
            Value::Text(text) | Value::Global(text) | Value::Unknown(text) => {
                self.charge(text.len())?
            }
            Value::Several(values) => self.charge(size_of_val(&**values))?,
            _ => {}
        }
        Ok(value)
    }

    pub(super) fn values(&mut self, expressions: &[Expression]) -> Folded<Vec<Value>> {
        let mut values = Vec::new();
        for expression in expressions {
            values.push(self.value(expression)?);
        }
        if let Some(Value::Several(more)) = values.pop_if(|last| matches!(last, Value::Several(_)))
        {
            values.extend(more.iter().cloned());
        }
        Ok(values)
    }

    /// Resolves a local variable, an environment variable, or an option that was set earlier.
    pub(super) fn variable(&mut self, name: &str) -> Folded<Value> {
        if let Some(value) = self.scopes.iter().rev().find_map(|scope| scope.get(name)) {
            return Ok(value.clone());
        }
        if let Some(name) = name.strip_prefix("ENV_") {
            return Ok(self.environment_variable(name));
        }
        // A section does not see the global options as variables.
        let hidden = self.get(GLOBAL_SECTION, name)?.map(|_| Value::Nil);
        let option = self.get(self.current, name)?.or(hidden);
        Ok(option.unwrap_or_else(|| Value::Global(name.into())))
    }

    pub(super) fn environment_variable(&mut self, name: &str) -> Value {
        let value = self.environment.get(name);
        self.unset_variables
            .extend(value.is_none().then(|| name.to_owned()));
        value.map_or(Value::Nil, Value::from)
    }

    fn unary(&mut self, operator: &str, operand: &Expression) -> Folded<Value> {
        let operand = self.value(operand)?;
        Ok(match (operator, &operand, operand.truth()) {
            ("not", _, Some(truth)) => Value::Boolean(!truth),
            ("-", ..) => Value::Number(0.0).apply("-", &operand),
            ("#", Value::Text(text), _) => Value::Number(text.len() as f64),
            ("#", Value::Table(table), _) => Value::Number(self.list(*table)?.len() as f64),
            _ => operand.unusable(),
        })
    }

    fn operations(&mut self, first: &Expression, rest: &[(String, Expression)]) -> Folded<Value> {
        let mut left = self.value(first)?;
        for (operator, right) in rest {
            let result = match (operator.as_str(), left.truth()) {
                ("and", Some(false)) | ("or", Some(true)) => left,
                ("and" | "or", Some(_)) => self.value(right)?,
                ("and" | "or", None) => {
                    let effects = self.effects;
                    self.value(right)?;
                    if self.effects != effects {
                        self.report_code(&left.reason());
                    }
                    left.unusable()
                }
                _ => left.apply(operator, &self.value(right)?),
            };
            left = self.charged(result)?;
        }
        Ok(left)
    }

    pub(super) fn suffixed(&mut self, first: &Expression, suffixes: &[Suffix]) -> Folded<Value> {
        if let (Expression::Name(option), [suffix]) = (first, suffixes)
            && let Some(result) = self.append(option, suffix)?
        {
            return Ok(result);
        }
        let mut value = self.value(first)?;
        for suffix in suffixes {
            let result = match suffix {
                Suffix::Index(key) => self.index(value, key)?,
                Suffix::Call(arguments) => {
                    let arguments = self.values(arguments)?;
                    self.call(&value, &arguments)?
                }
                Suffix::Method(name, arguments) => {
                    let arguments = [vec![value], self.values(arguments)?].concat();
                    self.call_library(&format!("string.{name}"), &arguments)?
                }
            };
            value = self.charged(result)?;
        }
        Ok(value)
    }

    fn index(&mut self, value: Value, key: &Expression) -> Folded<Value> {
        Ok(match (value, self.value(key)?) {
            (Value::Global(parent), Value::Text(name)) => match (&*parent, &*name) {
                ("Lua" | "_G", _) => Value::Global(name),
                ("math", "huge") => Value::Number(f64::INFINITY),
                _ => Value::Global(format!("{parent}.{name}").into()),
            },
            (Value::Table(table), Value::Text(key)) => self.get(table, &key)?.unwrap_or_default(),
            (Value::Table(table), Value::Number(index)) => {
                let entry = self
                    .list(table)?
                    .into_iter()
                    .nth((index as usize).wrapping_sub(1));
                entry
                    .or(self.get(table, &index.to_string())?)
                    .unwrap_or_default()
            }
            (Value::Table(_), other) | (other, _) => other.unusable(),
        })
    }

    fn table(&mut self, source: &[(usize, Option<Expression>, Expression)]) -> Folded<Value> {
        let mut fields = Vec::new();
        for (line, key, value) in source {
            let key = match key.as_ref().map(|key| self.value(key)).transpose()? {
                Some(key) if key.text().is_none() => return Ok(key.unusable()),
                key => key.and_then(|key| key.text()),
            };
            fields.push(Field {
                key,
                position: self.at.on_line(*line),
                value: self.value(value)?,
            });
        }
        Ok(Value::Table(self.new_table(fields)?))
    }

    pub(super) fn new_table(&mut self, mut fields: Vec<Field>) -> Folded<usize> {
        self.charge(size_of_val(fields.as_slice()))?;
        // A list has no final nil, so the next entry takes its place.
        let last = fields
            .iter()
            .rposition(|field| field.key.is_none() && !field.is_gap());
        let rest = fields.split_off(last.unwrap_or(0));
        fields.extend(rest.into_iter().filter(|field| !field.is_gap()));
        self.tables.push(fields);
        Ok(self.tables.len() - 1)
    }

    pub(super) fn field(&self, key: Option<Rc<str>>, value: Value) -> Field {
        Field {
            key,
            position: self.at.clone(),
            value,
        }
    }

    pub(super) fn get(&mut self, table: usize, key: &str) -> Folded<Option<Value>> {
        self.charge(self.tables[table].len())?;
        let field = self.tables[table]
            .iter()
            .rfind(|field| field.key.as_deref() == Some(key));
        Ok(field.map(|field| field.value.clone()))
    }

    pub(super) fn set(&mut self, table: usize, field: Field) -> Folded<()> {
        self.charge(self.tables[table].len())?;
        self.tables[table].retain(|earlier| earlier.key.is_none() || earlier.key != field.key);
        self.tables[table].extend((!field.is_gap()).then_some(field));
        Ok(())
    }

    /// Returns the entries of a list. As for `ipairs`, it ends at the first nil.
    pub(super) fn list(&mut self, table: usize) -> Folded<Vec<Value>> {
        self.charge(self.tables[table].len() * size_of::<Value>())?;
        let entries = self.tables[table]
            .iter()
            .filter(|field| field.key.is_none());
        let values = entries.map(|field| field.value.clone());
        Ok(values
            .take_while(|value| !matches!(value, Value::Nil))
            .collect())
    }
}
