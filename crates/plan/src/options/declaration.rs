//! [`Declaration`]: everything that the tester knows about one option.
//!
//! Values pass through a declaration as JSON, so that options of all types fit into one table.

use super::{Evidence, Goal, goal};
use crate::{
    Plan, PlanError, RunKind,
    config::{Config, shell_word},
    kind::scenario::{ScenarioConfig, ScenarioName},
};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use std::sync::LazyLock;

/// A plan in which each field has its built-in default.
pub(super) static BUILT_IN: LazyLock<Plan> = LazyLock::new(|| Plan {
    kind: RunKind::Scenario(ScenarioConfig::of(ScenarioName::OneStore)),
    ..Plan::blank(Config::default())
});

pub(super) struct Declaration {
    pub flag: &'static str,
    /// Its field of the plan, such as `config.seed`, which the next two read and write.
    pub place: &'static str,
    pub get: fn(&Plan) -> Value,
    pub set: fn(&mut Plan, &Value) -> Result<(), PlanError>,
    /// Its default as a function of other options. With `None`, the built-in default applies.
    pub default: fn(&Plan) -> Option<Value>,
    /// A default of the standard test that depends on the target as it was found.
    pub standard_default: fn(&Plan) -> Option<Value>,
    /// Says why a value other than the default cannot matter in a plan.
    pub moot: fn(&Plan) -> Option<String>,
    /// What it asks a run to test, with the evidence.
    pub goals: fn(&Self, &Plan) -> Vec<Goal>,
    pub form: Form,
    pub printed: fn(&Plan) -> Printed,
    /// True if it names a program or a host, or grants a permission. A file may not choose these.
    pub needs_trust: bool,
    /// Why no search varies it.
    pub not_searched: Option<&'static str>,
}

/// How a value is written after its flag.
#[derive(Clone, Copy)]
pub(super) enum Form {
    /// As it is. A list has commas, and a switch has no value.
    Plain,
    /// Milliseconds, as `60` (seconds) or `1500ms`.
    Time,
    /// A number with this unit.
    Unit(&'static str),
    OnOrOff,
    /// A switch that takes the value `off`, because it can be on by default.
    SwitchOrOff,
    /// A list, with the flag before each entry.
    Repeated,
}

/// When the command that repeats a plan has a flag.
pub(super) enum Printed {
    /// If its value is not the default.
    IfSet,
    /// Also at its default, for example because its presence has a meaning.
    Always,
    Never,
}

impl Printed {
    pub fn always_if(condition: bool) -> Self {
        if condition { Self::Always } else { Self::IfSet }
    }

    pub fn never_if(condition: bool) -> Self {
        if condition { Self::Never } else { Self::IfSet }
    }
}

/// Declares an option by its flag, its field of [`Plan`] and its goals.
macro_rules! field {
    ($flag:literal, $first:ident $(. $rest:ident)*, $goals:expr) => {
        Declaration {
            set: |plan, value| {
                plan.$first $(.$rest)* = super::declaration::typed($flag, value)?;
                Ok(())
            },
            place: concat!(stringify!($first) $(, ".", stringify!($rest))*),
            goals: $goals,
            ..Declaration::read_by($flag, |plan| serde_json::json!(plan.$first $(.$rest)*))
        }
    };
}
pub(super) use field;

pub(super) fn typed<T: DeserializeOwned>(flag: &str, value: &Value) -> Result<T, PlanError> {
    T::deserialize(value).map_err(|error| PlanError::Config(format!("{flag}: {error}")))
}

/// A default that applies under a condition.
pub(super) fn when(condition: bool, value: impl Serialize) -> Option<Value> {
    condition.then(|| json!(value))
}

/// A reason that applies under a condition.
pub(super) fn because(condition: bool, reason: &str) -> Option<String> {
    condition.then(|| reason.to_owned())
}

impl Declaration {
    /// Declares a part of something that is built as a whole, such as the target.
    pub const fn read_by(flag: &'static str, get: fn(&Plan) -> Value) -> Self {
        Self {
            flag,
            get,
            set: |_, _| Ok(()),
            place: "",
            default: |_| None,
            standard_default: |_| None,
            moot: |_| None,
            goals: goal::none,
            form: Form::Plain,
            printed: |_| Printed::IfSet,
            needs_trust: false,
            not_searched: None,
        }
    }

    pub const fn not_searched(self, reason: &'static str) -> Self {
        Self { not_searched: Some(reason), ..self }
    }

    /// The path of its field in `plan.json`.
    pub fn path(&self) -> String {
        self.place.replace('_', "-")
    }

    /// The flag without its dashes.
    pub fn name(&self) -> &'static str {
        self.flag.trim_start_matches('-')
    }

    /// Returns true if its value differs from the default that the plan's other options give it.
    pub fn is_set(&self, plan: &Plan) -> bool {
        let implied = || plan.traits().implies.iter().find(|it| it.0 == self.name());
        let default = plan
            .standard()
            .and_then(|_| (self.standard_default)(plan))
            .or_else(|| (self.default)(plan))
            .or_else(|| implied().map(|it| json!(it.1)))
            .unwrap_or_else(|| (self.get)(&BUILT_IN));
        self.arguments(plan) != self.form.arguments(&default)
    }

    pub fn why_moot(&self, plan: &Plan) -> Option<String> {
        self.is_set(plan).then(|| (self.moot)(plan)).flatten()
    }

    /// Its goals. Nothing can show the effect of an option that cannot matter.
    pub fn goals_of(&self, plan: &Plan) -> Vec<Goal> {
        let mut goals = (self.goals)(self, plan);
        if let Some(nothing) = self.why_moot(plan).map(Evidence::Nothing) {
            for goal in &mut goals {
                (goal.required, goal.shown_by) = (false, nothing.clone());
            }
            if goals.is_empty() && plan.strict {
                goals.push(Goal::setting(self.flag, nothing));
            }
        }
        goals
    }

    /// The text after each occurrence of the flag; `None` after a switch.
    pub fn arguments(&self, plan: &Plan) -> Vec<Option<String>> {
        self.form.arguments(&(self.get)(plan))
    }

    /// Each occurrence of the flag with its value, quoted for a shell.
    pub fn quoted(&self, plan: &Plan) -> Vec<String> {
        let flag = self.flag;
        let quoted = |argument: Option<String>| match argument {
            None => flag.to_owned(),
            // It must not be taken for a flag.
            Some(it) if it.starts_with('-') => format!("{flag}={}", shell_word(&it)),
            Some(it) => format!("{flag} {}", shell_word(&it)),
        };
        self.arguments(plan).into_iter().map(quoted).collect()
    }

    /// The same as separate words, without quotes.
    pub fn words(&self, plan: &Plan) -> Vec<String> {
        let pairs = self.arguments(plan).into_iter().map(|it| [Some(self.flag.to_owned()), it]);
        pairs.flatten().flatten().collect()
    }
}

impl Form {
    fn arguments(self, value: &Value) -> Vec<Option<String>> {
        let text = |it: &Value| it.as_str().map_or_else(|| it.to_string(), str::to_owned);
        let argument = match (self, value) {
            (Self::OnOrOff, Value::Bool(is_on)) => (if *is_on { "on" } else { "off" }).into(),
            (Self::SwitchOrOff, Value::Bool(false)) => "off".into(),
            (_, Value::Null | Value::Bool(false)) => return Vec::new(),
            (_, Value::Bool(true)) => return vec![None],
            (_, Value::Array(all)) if all.is_empty() => return Vec::new(),
            (Self::Repeated, Value::Array(all)) => return all.iter().map(text).map(Some).collect(),
            (_, Value::Array(all)) => all.iter().map(text).collect::<Vec<_>>().join(","),
            (Self::Time, _) => match value.as_u64() {
                Some(ms) if ms.is_multiple_of(1_000) => (ms / 1_000).to_string(),
                _ => format!("{value}ms"),
            },
            (Self::Unit(unit), _) => format!("{value}{unit}"),
            _ => text(value),
        };
        vec![Some(argument)]
    }
}
