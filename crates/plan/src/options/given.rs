//! [`Given`]: the values that a user or a probe chose, and their way into a plan.

use super::{
    all,
    declaration::{BUILT_IN, Declaration, typed},
};
use crate::{Plan, PlanError, config::Config};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Values by the names of their flags, without dashes.
#[derive(Debug, Clone, Default)]
pub struct Given(BTreeMap<String, Value>);

impl Given {
    /// Takes the fields of a struct or a JSON object. One that is `None` or empty is not given.
    pub fn of(flags: &impl Serialize) -> Result<Self, PlanError> {
        let mut given = Self::default();
        for (name, value) in
            typed::<BTreeMap<String, Value>>("flags", &serde_json::to_value(flags)?)?
        {
            given.set(&name, value);
        }
        Ok(given)
    }

    /// Replaces a value, or with `None` removes it.
    ///
    /// # Panics
    /// If no option has that name.
    pub fn set(&mut self, name: &str, value: impl Serialize) {
        assert!(all().any(|it| it.name() == name), "--{name} has no declaration in plan::options");
        match json!(value) {
            Value::Null => self.0.remove(name),
            Value::Array(all) if all.is_empty() => self.0.remove(name),
            value => self.0.insert(name.to_owned(), value),
        };
    }

    /// Returns a configuration with these values, and the others unchanged.
    pub fn applied_to(&self, config: Config) -> Result<Config, PlanError> {
        let mut plan = Plan::blank(config);
        self.write(&mut plan)?;
        Ok(plan.config)
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    pub(crate) fn get<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, PlanError> {
        self.0.get(name).map(|it| typed(name, it)).transpose()
    }

    /// Writes these values into a plan, whose kind decides what `all` stands for in a list.
    pub(crate) fn write(&self, plan: &mut Plan) -> Result<(), PlanError> {
        fill(plan, |option, _| self.0.get(option.name()).cloned())
    }

    /// Gives the other options their defaults.
    pub(crate) fn complete(&self, plan: &mut Plan) -> Result<(), PlanError> {
        fill(plan, |it, plan| (it.default)(plan).filter(|_| !self.has(it.name())))
    }

    /// Replaces the built-in defaults that are left by those of the standard test.
    pub(crate) fn complete_standard_test(&self, plan: &mut Plan) -> Result<(), PlanError> {
        fill(plan, |it, plan| {
            let is_open = !self.has(it.name()) && (it.get)(plan) == (it.get)(&BUILT_IN);
            (it.standard_default)(plan).filter(|_| is_open)
        })
    }
}

fn fill(
    plan: &mut Plan,
    value: impl Fn(&Declaration, &Plan) -> Option<Value>,
) -> Result<(), PlanError> {
    all().try_for_each(|it| value(it, plan).map_or(Ok(()), |value| (it.set)(plan, &value)))
}
