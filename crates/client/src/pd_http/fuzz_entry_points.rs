//! Entry points to the readers of PD's answers, only for fuzz targets and their corpora.

use super::answers::{
    MemberHealth, MembersAnswer, PdMember, PlacementRule, RegionAnswer, RegionsAnswer,
    ReplicationAnswer, StoresAnswer,
};
use super::{PdRegion, PdStore};

/// Reads a text as each of PD's answers, and converts the results; nothing may panic.
pub fn answers(text: &[u8]) {
    let _ = serde_json::from_slice::<MembersAnswer>(text);
    let _ = serde_json::from_slice::<Vec<MemberHealth>>(text);
    let _ = serde_json::from_slice::<PdMember>(text);
    let _ = serde_json::from_slice::<Vec<PlacementRule>>(text);
    let _ = serde_json::from_slice::<ReplicationAnswer>(text);
    let stores = serde_json::from_slice::<StoresAnswer>(text).map(|it| it.stores);
    let _: Vec<PdStore> = stores.into_iter().flatten().map(PdStore::from).collect();
    let regions = serde_json::from_slice::<RegionsAnswer>(text).map(|it| it.regions);
    let alone = serde_json::from_slice::<RegionAnswer>(text);
    for answer in regions.into_iter().flatten().chain(alone) {
        if let Ok(region) = PdRegion::try_from(answer) {
            let _ = (region.voter_stores(), region.learner_stores(), region.leader_store());
            assert!(!region.overlaps(b"b", Some(b"")), "nothing is before the empty key");
        }
    }
}
