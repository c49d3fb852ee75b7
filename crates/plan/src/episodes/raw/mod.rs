//! A sequence of raw calls and background work, as plans store it.
//!
//! Its keys are numbers, which each execution maps to fresh keys in the same order. Its values have
//! only a length, since each request writes its own.

mod errors;
mod setup;
mod step;

pub use errors::Errors;
pub use setup::{Format, Setting, Setup};
pub use step::{Argument, Cf, Flag, Step, Verb};

use crate::episodes::{
    episode::{Fate, is_default},
    errors::{RequestKind, StoreError},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The keys of a sequence are below this number.
pub const KEYS_MAX: u32 = 8_192;
/// The largest keyspace of API V2.
pub const KEYSPACE_MAX: u32 = 0xff_ffff;
const STEPS_MAX: usize = 200;
const PADDING_MAX: u32 = 10_000;
/// The most keys and bytes that one step sends, with all its repetitions.
const WRITTEN_KEYS_MAX: u64 = 100_000;
const WRITTEN_BYTES_MAX: u64 = 64 << 20;

/// Raw calls and background work on a fresh range of keys.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "RawSequence")]
pub struct Sequence {
    /// The configuration of the stores at the first step.
    pub setup: Setup,
    /// The bytes of its keys.
    #[serde(default, skip_serializing_if = "is_default")]
    pub keys: KeyShape,
    /// True if puts and deletes have `for_cas`. They always do in a sequence with a CAS.
    #[serde(default, skip_serializing_if = "is_default")]
    pub for_cas: bool,
    /// The steps, each of which ends before the next begins.
    pub steps: Vec<Step>,
}

/// What the keys of a sequence look like.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[schemars(rename = "RawKeys")]
pub struct KeyShape {
    /// The keyspace, under API V2.
    #[serde(skip_serializing_if = "is_default")]
    pub keyspace: u32,
    /// The first byte, instead of `k`.
    #[serde(skip_serializing_if = "is_default")]
    pub first_byte: Option<u8>,
    /// True for short binary keys, some of which are prefixes of others.
    #[serde(skip_serializing_if = "is_default")]
    pub binary: bool,
    /// The number of further bytes that all keys share.
    #[serde(skip_serializing_if = "is_default")]
    pub padding: u32,
}

impl Sequence {
    /// The steps, and those that run during them.
    pub fn all_steps(&self) -> impl Iterator<Item = &Step> {
        self.steps.iter().flat_map(Step::chain)
    }

    /// Returns true if a step does this.
    pub fn has(&self, verb: Verb) -> bool {
        self.all_steps().any(|it| it.verb == verb)
    }

    /// Returns true if its puts and deletes have `for_cas`.
    pub fn is_atomic(&self) -> bool {
        self.for_cas || self.has(Verb::Cas)
    }

    /// Says why it cannot be executed.
    pub fn check(&self) -> Result<(), String> {
        if self.steps.is_empty() || self.steps.len() > STEPS_MAX {
            return Err(format!("a sequence has 1 to {STEPS_MAX} steps"));
        }
        if self.keys.keyspace > KEYSPACE_MAX || self.keys.padding > PADDING_MAX {
            return Err(format!(
                "keys: the limits are keyspace {KEYSPACE_MAX}, padding {PADDING_MAX}"
            ));
        }
        self.setup.check()?;
        (0..self.steps.len())
            .try_for_each(|at| self.check_step(at).map_err(|why| format!("steps[{at}]: {why}")))
    }

    /// Rejects an error that no correct store sends, for which a correct client would be blamed.
    pub fn check_fates(&self) -> Result<(), String> {
        for (at, step) in self.steps.iter().enumerate() {
            let request = RequestKind::of_raw(step.verb, self.is_atomic());
            // Stored findings can have this from a shrunk batch get. It is never injected.
            let is_inert =
                |fate: Fate| step.verb == Verb::Get && fate == Fate::Fails(StoreError::KeyAbort);
            let mut fates = step.errors.fates.iter().copied();
            if let Some(fate) = fates.find(|fate| !fate.is_possible(request) && !is_inert(*fate)) {
                let fate = serde_json::json!(fate);
                let verb = step.verb.name();
                return Err(format!(
                    "steps[{at}]: no correct store gives a {verb} the fate {fate}"
                ));
            }
        }
        Ok(())
    }

    /// Says why the client protocol cannot express it.
    pub fn check_for_library(&self) -> Result<(), String> {
        if self.keys != KeyShape::default() {
            return Err("keys: a client library gets only plain keys".into());
        }
        match self.steps.iter().position(|step| !step.fits_library()) {
            Some(at) => Err(format!("steps[{at}]: only --client direct can execute it")),
            None => Ok(()),
        }
    }

    fn check_step(&self, at: usize) -> Result<(), String> {
        let step = &self.steps[at];
        step.check()?;
        if step.verb == Verb::Restore && !self.steps[..at].iter().any(Step::is_restorable) {
            return Err("restore needs an earlier backup without to-v2".into());
        }
        let is_large = |it: &Step| {
            let keys = u64::from(it.count) * u64::from(it.times);
            keys > WRITTEN_KEYS_MAX
                || keys * (u64::from(it.bytes) + u64::from(self.keys.padding)) > WRITTEN_BYTES_MAX
        };
        if step.chain().any(is_large) {
            return Err(format!("a step sends at most {WRITTEN_KEYS_MAX} keys and 64 MiB"));
        }
        Ok(())
    }
}
