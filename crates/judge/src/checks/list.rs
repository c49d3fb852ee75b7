//! What [`check_list!`] needs to keep checks with different types of report in one list.
//!
//! The macro declares an enum with one variant for each report. An [`AnyCheck`] returns that enum,
//! and `Reports::store` moves its content into the field of the same name.

use super::{
    check::{Check, Outcome, SoFar},
    facts::Facts,
};
use crate::reading::EventReader;
use evidence::{Header, MalformedRecord};
use findings::Finding;
use histories::{Attempt, EventRef};

/// Declares `all`, which returns the checks, and `Reports`, which has a field for each report.
///
/// An entry is a check, followed by `=> field: Type as "key in verdict.json"` if it has a report.
/// An empty report is omitted from the file, unless `Required` precedes its key. For example,
///
/// ```text
/// AuditCheck::default() => audit: Option<Audit> as "audit";
/// ```
///
/// adds the check to `all`, the field `Reports::audit`, the variant `AnyReport::audit`, and a line
/// to each of `Reports::store` and `Reports::merge`. `checks/mod.rs` has the only invocation.
macro_rules! check_list {
    (
        pub struct Reports;

        pub(crate) fn all($header:ident, $history:ident) {
            $($check:expr $(=> $field:ident: $type:ty as $($storage:ident)? $key:literal)?;)+
        }
    ) => {
        /// Returns every check of a history.
        pub(crate) fn all($header: &evidence::Header, $history: &std::path::Path) -> Vec<Listed> {
            vec![$(check_list!(@entry $check $(, $field)?)),+]
        }

        /// An entry of the list of checks.
        pub(crate) type Listed = Box<dyn list::AnyCheck<AnyReport>>;

        $crate::json_fields::json_fields! {
            /// The report of each check that has one.
            #[derive(Debug, Clone, Default)]
            pub struct Reports {
                $($(
                    #[doc = concat!("`", $key, "` in `verdict.json`.")]
                    pub $field: $type => check_list!(@storage $($storage)? $key),
                )?)+
            }
        }

        /// The report of one check.
        #[expect(non_camel_case_types, reason = "each variant is named after its field")]
        pub(crate) enum AnyReport {
            $($($field(Box<$type>),)?)+
        }

        impl Reports {
            pub(crate) fn store(&mut self, report: AnyReport) {
                match report {
                    $($(AnyReport::$field(report) => self.$field = *report,)?)+
                }
            }
        }

        impl $crate::report::Report for Reports {
            fn merge(&mut self, next: &Self, part: &$crate::report::RunPart) {
                $($($crate::report::Report::merge(&mut self.$field, &next.$field, part);)?)+
            }
        }
    };
    // Internal rules: the element of `all` for a check without a report, and for one with a report.
    (@entry $check:expr) => {
        list::entry($check, |()| None)
    };
    (@entry $check:expr, $field:ident) => {
        list::entry($check, |report| Some(AnyReport::$field(Box::new(report))))
    };
    // Internal rules: whether `verdict.json` omits an empty report.
    (@storage $key:literal) => {
        $crate::json_fields::Optional($key)
    };
    (@storage Required $key:literal) => {
        $crate::json_fields::Required($key)
    };
}
pub(super) use check_list;

/// A [`Check`] as a trait object, with the same methods. `Check` itself cannot be one, because each
/// has its own type of report. `R` is the enum `AnyReport`, which the macro declares.
pub(crate) trait AnyCheck<R>: EventReader {
    fn name(&self) -> &'static str;

    fn obliged(&self, header: &Header) -> Option<&'static str>;

    fn restarts_stores(&self) -> bool;

    fn so_far(&mut self) -> Option<Box<dyn AnyCheck<R>>>;

    fn finish(self: Box<Self>, facts: &Facts<'_>) -> Outcome<Option<R>>;
}

/// Boxes a check. `wrap` puts its report into its variant of `R`, or returns `None` if it has none.
pub(super) fn entry<C: Check, R: 'static>(
    check: C,
    wrap: fn(C::Report) -> Option<R>,
) -> Box<dyn AnyCheck<R>> {
    Box::new(Entry { check, wrap })
}

struct Entry<C: Check, R> {
    check: C,
    wrap: fn(C::Report) -> Option<R>,
}

impl<C: Check, R> EventReader for Entry<C, R> {
    fn reads_operations(&self) -> bool {
        self.check.reads_operations()
    }

    fn observe(
        &mut self,
        event: EventRef<'_>,
        attempts: &[Attempt],
    ) -> Result<(), MalformedRecord> {
        self.check.observe(event, attempts)
    }
}

impl<C: Check, R: 'static> AnyCheck<R> for Entry<C, R> {
    fn name(&self) -> &'static str {
        self.check.name()
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        self.check.obliged(header)
    }

    fn restarts_stores(&self) -> bool {
        self.check.restarts_stores()
    }

    fn so_far(&mut self) -> Option<Box<dyn AnyCheck<R>>> {
        Some(match self.check.so_far()? {
            SoFar::Copy(copy) => entry(copy, self.wrap),
            SoFar::Findings(findings) => {
                entry(FoundSoFar { name: self.check.name(), findings }, |()| None)
            }
        })
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>) -> Outcome<Option<R>> {
        self.check.finish(facts).map_report(self.wrap)
    }
}

/// Stands in for a check that has returned [`SoFar::Findings`].
struct FoundSoFar {
    name: &'static str,
    findings: Vec<Finding>,
}

impl EventReader for FoundSoFar {
    fn observe(&mut self, _: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        Ok(())
    }
}

impl Check for FoundSoFar {
    type Report = ();

    fn name(&self) -> &'static str {
        self.name
    }

    fn obliged(&self, _: &Header) -> Option<&'static str> {
        None
    }

    fn finish(self, _: &Facts<'_>) -> Outcome {
        Outcome::of(self.findings)
    }
}
