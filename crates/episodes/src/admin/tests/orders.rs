//! Which orders reach the audit.

use super::stand_in::{Flaw, StandIn};
use crate::{
    Observer,
    admin::{
        AdminObserver, Fault, NotGiven, Order, OrderedStores, execution::Execution,
        orders::give_all,
    },
};

struct Audit {
    unmet: Option<Order>,
    heard: Vec<Result<OrderedStores, NotGiven>>,
}

impl AdminObserver for Audit {
    fn audit(&mut self, order: Order, given: Result<OrderedStores, NotGiven>) -> bool {
        self.heard.push(given);
        self.unmet != Some(order)
    }
}

impl Observer for Audit {
    fn should_stop(&self) -> bool {
        false
    }
}

#[test]
fn an_order_is_demanded_only_if_pd_shows_it_and_has_met_the_earlier_ones() {
    for (flaw, unmet, demanded) in [
        (None, None, 4),
        (None, Some(Order::LearnerRule), 2),
        (Some(Flaw::ForgetsRules), None, 1),
        (Some(Flaw::RejectsAll), None, 0),
    ] {
        let (mut bed, mut audit) = (StandIn::with(flaw), Audit { unmet, heard: Vec::new() });
        bed.takes_orders = true;
        let mut run = Execution::begin(&mut bed).expect("readable");
        run.first.ids = [(1, 11), (2, 12)].into();
        give_all(&mut run, &[Fault::RestartPd], &mut audit);
        let (given, rest) = audit.heard.split_at(demanded);
        assert_eq!(given, vec![Ok(OrderedStores { home: 12, other: 11 }); demanded]);
        let skipped = rest.iter().filter(|it| matches!(it, Err(NotGiven::Skipped(_))));
        assert_eq!(skipped.count(), 4 - demanded, "{rest:?}");
    }
}
