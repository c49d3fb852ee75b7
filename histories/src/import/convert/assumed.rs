//! Reports the inferences of a conversion that the user should know of.

use super::Converter;
use crate::client_ids::number_in_file;
use crate::error::excerpt;
use crate::import::conventions::Assumed;
use crate::import::independent;
use crate::import::initial_state::InitialState;
use crate::import::line_order::LineOrder;
use crate::import::sessions::Listing;
use crate::import::survey::Operations;

impl Converter {
    /// The inferences that were made for the events so far.
    pub(in crate::import) fn assumed(&self, initial_state: Option<&InitialState>) -> Assumed {
        let names = self.named.iter().map(|(name, id)| (number_in_file(*id), excerpt(name)));
        let mut assumed = Assumed { client_names: names.collect(), ..Assumed::default() };
        self.clock.report(&mut assumed);
        assumed.notes.extend(self.line_order.as_ref().and_then(LineOrder::note));
        self.report_missing_invocations(&mut assumed);
        let is_in_order = !self.lacks_real_time()
            && !self.clock.contradicts_lines()
            && !self.survey.lacks_invocations;
        assumed.notes_if_invalid.extend(initial_state.and_then(|it| it.note(is_in_order)));
        if self.registers.values.empty_is_nil {
            assumed.notes.push(
                "\"\" was taken to mean that a key was not written yet, as in Porcupine's key-value \
                 logs; --nil-reads absent takes it as a value"
                    .to_owned(),
            );
        }
        if self.registers.has_mismatch
            && self.conventions.failed_cas.is_none()
            && !self.reading.is_fixed
        {
            assumed.note_on_failed_cas = Some(
                "a failed CAS was taken to mean that the key had another value, as in Porcupine; \
                 --failed-cas unchecked ignores it, as Knossos does"
                    .to_owned(),
            );
        }
        if self.conventions.order.is_none() && self.has_sessions && self.clients.len() > 1 {
            self.report_order(&mut assumed);
        }
        if self.survey.operations == Operations::PerhapsIndependent {
            assumed.doubt = Some(independent::doubt());
        }
        if self.conventions.nil_reads.is_none() {
            assumed.doubt = assumed.doubt.or_else(|| self.transactions.doubt());
            let is_open = self.registers.has_read_nil && self.survey.may_be_from_knossos;
            assumed.doubt_of_absence = is_open.then(|| {
                "a read of nil decides the verdict: pass --nil-reads absent if it means that the \
                 register was empty, or --nil-reads unchecked if its result is not known"
                    .to_owned()
            });
        }
        assumed
    }

    /// Adds how little of real time a file without invocations tells.
    fn report_missing_invocations(&self, assumed: &mut Assumed) {
        if !self.survey.lacks_invocations || self.clients.len() < 2 {
            return;
        }
        assumed.lacks_order = !self.has_sessions;
        let consequence = match (assumed.lacks_order, self.lacks_real_time()) {
            (true, _) => " and no client with two operations, so all were taken as concurrent",
            (false, false) => {
                ", so each operation may have begun at any time after its client's previous one"
            }
            (false, true) => return,
        };
        assumed.notes.push(format!("the file has no invocations{consequence}"));
    }

    /// Adds how the operations of different clients were ordered without invocations.
    fn report_order(&self, assumed: &mut Assumed) {
        let survey = &self.survey;
        match survey.listing {
            _ if self.lacks_real_time() => assumed.notes.push(
                "the file has no invocations or times and lists one client after another, so only \
                 each client's own order is known; --order lines takes the lines as real time"
                    .to_owned(),
            ),
            Some(Listing::Interleaved) => assumed.notes_if_invalid.push(
                "the file has no invocations or times, so its lines were taken as the order of \
                 completion; --order sessions checks only each client's own order"
                    .to_owned(),
            ),
            Some(_) => {
                assumed.doubt = Some(
                    "the file has no invocations or times: pass --order lines if its lines are in \
                     the order of completion, or --order sessions if only each client's are"
                        .to_owned(),
                );
            }
            None if survey.lacks_invocations
                && survey.times.have_ties
                && self.clock.contradicts_lines() =>
            {
                assumed.doubt = Some(
                    "the file has no invocations, and equal times leave the order of completions \
                     open: pass --order sessions, or --order times if the times are exact"
                        .to_owned(),
                );
            }
            None if survey.may_be_separate_logs && !self.clock.has_times() => {
                assumed.notes_if_invalid.push(
                    "the file has no times and lists one client after another; if these are \
                     separate logs, pass --order sessions"
                        .to_owned(),
                );
            }
            None => {}
        }
    }
}
