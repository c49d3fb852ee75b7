//! Each kind of need, on servers that have it, lack it, or do not tell.

use super::{Subject, probes::Prober};
use crate::shared::mock_pd::MockPd;
use nemesis::Pool;
use plan::workload::read_paths::ReadPath;
use serde_json::json;

async fn why(prober: &Prober<'_>, subject: Subject) -> String {
    prober.lacks(vec![subject]).await.pop().map_or_default(|it| it.why)
}

#[tokio::test]
async fn only_a_servers_own_words_show_that_it_lacks_a_route_or_a_name() {
    let mock = MockPd::start(1, 1).await;
    let pd = mock.client();
    let prober = Prober::new(&pd, &[], None).await;
    let labels = || Subject::ReadPath(ReadPath::MemoryEngine);
    for (subject, response, expected) in [
        (
            Subject::AuditedEviction,
            (400, "unknown scheduler"),
            "PD lacks the scheduler evict-leader-scheduler",
        ),
        (Subject::AuditedEviction, (400, "missing store id"), ""),
        (Subject::AuditedEviction, (503, "no leader"), ""),
        (labels(), (404, "404 page not found"), "PD lacks the route config/region-label/rules"),
        (labels(), (404, "null"), ""),
        (Subject::AuditedCensus, (404, "path not found"), "TiKV lacks the route /region/0"),
        (Subject::AuditedCensus, (404, "region(0) not found"), ""),
        (Subject::Churn, (503, "no leader"), ""),
    ] {
        *mock.failure.lock() = Some(response);
        assert_eq!(why(&prober, subject).await, expected, "{response:?}");
    }
}

#[tokio::test]
async fn a_missing_setting_or_pool_is_named() {
    let mock = MockPd::start(1, 1).await;
    let pd = mock.client();
    let limits =
        json!({"leader-schedule-limit": 1, "region-schedule-limit": 1, "merge-schedule-limit": 0});
    mock.pages.lock().insert("config/schedule".into(), limits);
    let prober = Prober::new(&pd, &[], Some(vec![Pool::Raftstore])).await;
    for (subject, expected) in [
        (Subject::Churn, "PD lacks the setting schedule.hot-region-cache-hits-threshold"),
        (Subject::Stalls(Pool::Raftstore), ""),
        (Subject::Stalls(Pool::StoreWriter), "the raftstore threads do that work here"),
        (Subject::Stalls(Pool::Scheduler), "TiKV has no threads of the expected names"),
    ] {
        assert_eq!(why(&prober, subject).await, expected);
    }
    let without_ptrace = Prober::new(&pd, &[], None).await;
    assert_eq!(why(&without_ptrace, Subject::Stalls(Pool::Scheduler)).await, "");
}
