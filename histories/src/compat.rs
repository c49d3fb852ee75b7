//! Names that earlier releases exported, kept so that programs written against them compile.

use crate::{EventRef, ReadError, Source, export::Splitter, jsonl::Reader};
use std::io::BufRead;

/// The former name of [`RecordedEvent`](crate::RecordedEvent).
#[deprecated(note = "use `RecordedEvent`")]
pub type Record = crate::RecordedEvent;

/// The former name of [`CallOutcome`](crate::export::CallOutcome).
#[deprecated(note = "use `CallOutcome`")]
pub type Fate = crate::export::CallOutcome;

/// The former name of [`Imported`](crate::import::Imported).
#[deprecated(note = "use `Imported`")]
pub type EtcdHistory = crate::import::Imported;

/// The former name of [`EventOrder`](crate::order::EventOrder).
#[deprecated(note = "use `EventOrder`")]
pub type Order = crate::order::EventOrder;

impl Source {
    /// The former name of [`Self::visit`].
    #[deprecated(note = "use `visit`")]
    pub fn hear<E: From<ReadError> + Send>(
        self,
        listener: impl FnMut(EventRef<'_>) -> Result<(), E> + Send,
    ) -> Result<(), E> {
        self.visit(listener)
    }
}

impl<R: BufRead + Send> Reader<R> {
    /// The former name of [`Self::visit`].
    #[deprecated(note = "use `visit`")]
    pub fn hear<E: From<ReadError> + Send>(
        self,
        listener: impl FnMut(EventRef<'_>) -> Result<(), E> + Send,
    ) -> Result<(), E> {
        self.visit(listener)
    }
}

impl Splitter {
    /// The former name of [`Self::observe`].
    #[deprecated(note = "use `observe`")]
    pub fn hear(&mut self, event: EventRef<'_>) {
        self.observe(event);
    }
}
