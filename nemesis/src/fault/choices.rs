//! The groups of servers that a fault can hit in a cluster, or the reason why there is none.

use super::{
    Fault,
    traits::Family,
    victims::{Group, Roles, Server, Who},
};

impl Fault {
    /// Returns the most stores that it hits. The error says why these servers have no such victim.
    pub fn check(&self, all: &[Server]) -> Result<u32, String> {
        if let Some(absent) = self.ends().find(|it| it.groups(all, None).is_empty()) {
            return Err(absent.lacking(all));
        }
        let is_loop =
            matches!(self.victim, Who::Leader | Who::PdLeader) && self.peer == Some(self.victim);
        let stores = |group: Group<'_>| group.iter().filter_map(|it| it.store()).count() as u32;
        let most = self.choices(all, None).into_iter().map(|it| stores(it.0)).max();
        let why = match self.family() {
            Family::Network => "a link needs other servers at the other end, as in store-1/stores",
            _ => "the victim has no store",
        };
        most.filter(|_| !is_loop).ok_or_else(|| why.into())
    }

    /// Each possible group of victims, with the servers at the other end of their links.
    pub(crate) fn choices<'a>(
        &self,
        all: &'a [Server],
        roles: Option<&Roles<'_>>,
    ) -> Vec<(Group<'a>, Group<'a>)> {
        let ends = self.peer.as_ref().map(|it| it.groups(all, roles));
        let ends = ends.unwrap_or_else(|| vec![all.iter().collect()]);
        let mut choices = Vec::new();
        for mut victims in self.victim.groups(all, roles) {
            victims.retain(|it| it.store().is_some() || self.victim.is_pd() || self.impairs_pd());
            for mut others in ends.iter().filter(|_| !victims.is_empty()).cloned() {
                others.retain(|it| !victims.contains(it));
                if self.family() != Family::Network || !others.is_empty() {
                    choices.push((victims.clone(), others));
                }
            }
        }
        choices
    }
}
