//! The count under a pause, on a simulated cluster whose stores are all paused.

use super::*;
use crate::simulate;
use histories::{Recorder, RecorderOptions};
use nemesis::awake::Instant;
use plan::{Plan, config::Config};
use run_directory::RunDirectory;

const PAGE_TIMEOUT: Duration = Duration::from_secs(1);

/// Returns how long the count delays the end of the pause.
async fn delay(has_lost_server: bool) -> Duration {
    let mut config = Config::default();
    config.cluster.stores = 3;
    config.workload.client = ClientName::Direct;
    let plan = Plan::draw(config).expect("a plan");
    let stage = simulate::stage(&plan, "");
    let simulation = stage.cluster.simulation();
    let mut delay = Duration::ZERO;
    let course = async |workers: &Workers, _: &Recorder| {
        let clients = PauseClients {
            has_lost_server: Box::new(move || has_lost_server),
            chasers: None,
            old_routes: OldRoutes::new(workers, 1),
            counted_pause: Some(0),
            range: stage.counted_range(),
            counter: stage.direct_library(),
            page_timeout: PAGE_TIMEOUT,
            recording: Arc::clone(&workers.recording),
        };
        simulation.pause(&Vec::from_iter(simulation.stores().into_iter().map(|(id, _)| id)));
        let began = Instant::now();
        clients.before_resume(0, false).await;
        delay = began.elapsed();
        Ok(Vec::new())
    };
    let folder = tempfile::tempdir().expect("a folder");
    let files = RunDirectory::at(folder.path().to_owned());
    let run = async {
        stage.prepare().await.expect("a healthy cluster");
        stage.record(&files, RecorderOptions::default(), course).await.expect("a history");
    };
    tokio::select! {
        biased;
        () = run => {}
        () = simulation.run() => panic!("the simulation ended"),
    }
    delay
}

#[tokio::test(start_paused = true)]
async fn the_count_gives_up_sooner_once_a_server_is_lost() {
    for (has_lost_server, patience) in [(true, COUNT_AFTER_LOSS_WITHIN), (false, COUNT_WITHIN)] {
        let delay = delay(has_lost_server).await;
        assert!((patience..patience + 2 * PAGE_TIMEOUT).contains(&delay), "{delay:?}");
    }
}
