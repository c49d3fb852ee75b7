//! `cluster status`: shows the status once, or again every second.
//!
//! In: the choice of a cluster. Out: a table or JSON on stdout. On a terminal `--watch` redraws in
//! place, elsewhere it appends. Ctrl-C ends it with success, and so does the end of the cluster's
//! directory or of the reader of stdout.

use super::{choice, status::ClusterStatus, table};
use crate::{
    cli::StatusArgs,
    failure::{Exit, Failure},
};
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use run::interrupt::{Interrupt, Urgency};
use serde_json::json;
use std::{io::IsTerminal, time::Duration};

/// The interval between two rounds.
const EVERY: Duration = Duration::from_secs(1);

/// `jepsen-tikv cluster status`.
pub async fn command(args: &StatusArgs) -> Result<Exit, Failure> {
    let choose = || choice::of(&args.place.runs_dir, args.place.tag.as_deref());
    let own = args.pd.is_empty().then(choose).transpose()?;
    let look = async || match &own {
        Some(directory) => ClusterStatus::of_cluster(directory).await,
        None => ClusterStatus::of_pd(&args.pd).await,
    };
    if args.watch {
        watch(look, || own.as_ref().is_some_and(|it| !it.exists()), args.json).await?;
    } else if args.json {
        text::data(format_args!("{:#}", json!(look().await?)));
    } else {
        table::lines(&look().await?).iter().for_each(text::result);
    }
    Ok(Exit::Valid)
}

#[expect(clippy::disallowed_methods, reason = "the time of day on the screen")]
async fn watch(
    look: impl AsyncFn() -> Result<ClusterStatus, Failure>,
    is_gone: impl Fn() -> bool,
    json: bool,
) -> Result<(), Failure> {
    let interrupt = Interrupt::listen().map_err(Failure::software)?;
    // On a terminal the table is a bar's message, because bars redraw in place well.
    let plain = ProgressStyle::with_template("{msg}").map_err(Failure::software)?;
    let bar = (!json && std::io::stdout().is_terminal()).then(|| {
        ProgressBar::with_draw_target(None, ProgressDrawTarget::stdout()).with_style(plain)
    });
    let mut last = String::new();
    // Returns false if the reader is gone. One that is behind misses the round.
    let mut show = |text: String| {
        let Some(bar) = &bar else {
            return text::outlet::Stream::Out.is_behind() || text::data(text);
        };
        let now = jiff::Timestamp::now().strftime("%H:%M:%S UTC");
        bar.set_message(format!("{text}\n\n{now}, refreshed every second; press Ctrl-C to quit"));
        last = text;
        true
    };
    let rounds = async {
        while show(round(look().await, json)) {
            tokio::time::sleep(EVERY).await;
            if is_gone() {
                show("the cluster has stopped, and its data was removed".into());
                break;
            }
        }
    };
    tokio::select! {
        () = rounds => {}
        () = interrupt.at_least(Urgency::Early) => {}
    }
    // The last round stays on the screen.
    bar.inspect(ProgressBar::finish_and_clear);
    last.lines().for_each(text::result);
    Ok(())
}

/// Returns the text of a round. A PD that does not answer is shown and asked again: such moments
/// are the reason to watch.
fn round(status: Result<ClusterStatus, Failure>, json: bool) -> String {
    match status {
        Ok(status) if json => json!(status).to_string(),
        Ok(status) => table::lines(&status).join("\n"),
        Err(failure) if json => json!({ "error": failure.sentence }).to_string(),
        Err(failure) => failure.sentence,
    }
}
