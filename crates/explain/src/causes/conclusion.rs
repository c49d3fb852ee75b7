//! The row `why?`: the stores that [`Blame`] leaves, and the event that sets their responses apart.

use crate::{
    causes::{
        blame::{Blame, Ground, NOWHERE, either},
        circumstance::{Circumstance, Circumstances, Fact, Side},
    },
    scene::{Scene, Sighting},
    timeline::{Event, Role},
    words::{self, moment},
};

/// It ends a conclusion that names a store, but no event that sets its responses apart.
pub(crate) const NO_EVENT: &str = "; no event stands out";

/// The evidence about an example.
pub(crate) struct Conclusion<'a, 'b> {
    pub scene: &'a Scene<'b>,
    pub example: &'a Sighting<'a>,
    pub own: &'a Circumstances<'a>,
    /// The circumstance that best explains what the blamed store did.
    pub lead: Option<Circumstance>,
    /// True if the lead also sets the wrong responses apart from correct ones.
    pub is_backed: bool,
    /// What the store of the wrong response did, such as `served the read`.
    pub served: &'static str,
}

impl Conclusion<'_, '_> {
    /// Returns the sentence, and true if [`NO_EVENT`] applies to it.
    pub fn of(&self, blame: &Blame<'_>) -> (String, bool) {
        let stores = either(blame.stores.iter().copied());
        match (blame.store(), self.lead) {
            (None, _) => {
                (format!("the evidence points to {stores}: {}", doubt(blame.ground)), false)
            }
            (_, Some(lead)) => {
                let is_certain = self.is_backed || blame.ground.is_of_authority();
                let caveat = if is_certain { "" } else { "; that may be a coincidence" };
                let part = self.part(lead);
                (format!("the evidence points to {stores}, which {part}{caveat}"), false)
            }
            (_, None) => {
                let (deed, lacks_event) = self.deed(blame.ground);
                (format!("the evidence points to {stores}, which {deed}"), lacks_event)
            }
        }
    }

    /// What the store of a lead did.
    fn part(&self, (fact, side): Circumstance) -> String {
        let did = if side == Side::Read { self.served } else { "responded to the write" };
        let event = self.own.event((fact, side)).map_or_default(dated);
        let times = self.own.event((fact, side)).zip(self.example.write.as_ref());
        let is_early = times.is_some_and(|(event, write)| event.at_ns < write.end_ns);
        match fact {
            Fact::Role(Role::StaleLeader) => format!("{did} after another store had been elected"),
            Fact::Role(role) => format!("{did} as a {}", words::role(role)),
            Fact::Alone => "acknowledged the write without a running majority".into(),
            Fact::Across(_) => format!("{event}, and still acknowledged the write"),
            Fact::Before(_) => format!("{event}, just after it {did}"),
            Fact::After(_) => format!("{event}, just before it {did}"),
            Fact::Disturbed => format!("{event}, and {did} during that fault"),
            _ if is_early => format!("{event}, after the write had begun"),
            _ => format!("{event}, after the last write"),
        }
    }

    fn deed(&self, ground: Ground<'_>) -> (String, bool) {
        let served = self.served;
        let deed = match ground {
            Ground::SharedTerm(it) => {
                format!("voted twice in term {}, so that it was won twice", it.term.unwrap_or(0))
            }
            Ground::ElectedAlone(it) => format!("{} without a majority", dated(it)),
            Ground::UnsafeVote(it) => format!(
                "voted in term {} for a candidate whose log was behind its own",
                it.term.unwrap_or(0)
            ),
            Ground::Authority(it) => self.part(it),
            Ground::Rejected => "rejected the write that took effect".into(),
            Ground::Unreplicated => {
                "acknowledged a write that no other store is seen to have".into()
            }
            Ground::Sole if self.example.write.is_some() => {
                return (format!("received the write and {served}"), true);
            }
            Ground::Replicated(store) => {
                format!("{served}; the write was replicated, since store-{store} returned it")
            }
            Ground::HandedOver => {
                format!("{served}; the write's leader had passed its log on in a transfer")
            }
            _ => return (served.into(), true),
        };
        (deed, false)
    }

    /// The conclusion if no store is known.
    pub fn without_stores(&self, is_quiet: bool) -> String {
        let reason = if self.scene.case.timeline.operations().is_empty() {
            "only the verdict was read, not the history"
        } else if is_quiet {
            "the history records no store, and no fault at that time"
        } else {
            "the history does not say which store responded"
        };
        format!("{NOWHERE}: {reason}")
    }
}

pub(crate) fn dated(event: &Event) -> String {
    format!("{} at {}", event.text, moment(event.at_ns))
}

/// Why several stores remain.
fn doubt(ground: Ground<'_>) -> &'static str {
    match ground {
        Ground::SharedTerm(_) => "a term was won twice, and no log shows which voter allowed that",
        Ground::Inherited => "the copy came in a snapshot, and may have been wrong before",
        Ground::Unseen => "no read shows that the write ever took effect",
        Ground::Unrecorded => "the client did not record which of them responded",
        _ => "nothing shows whether the write was replicated",
    }
}
