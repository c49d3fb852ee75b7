//! The supervisor's control socket, `control.sock` (mode 0600). Stores are killed and paused
//! through it so that the supervisor knows it was on purpose.
//!
//! A connection carries one [`Request`] and one [`SupervisorReply`], each a line of JSON:
//! `{"act":"kill","stores":["1","store-2","127.0.0.1:20160"],"pd":false}` is answered by
//! `{"done":["killed …"]}` or `{"refused":{"exit":64,"sentence":"…"}}`. Only processes of the
//! supervisor's own user are answered.

use super::{
    choice,
    directory::ClusterDirectory,
    processes::{Act, Request},
};
use crate::{
    cli::ChosenArgs,
    failure::{Exit, Failure},
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{
    convert::Infallible,
    fs::{self, File, Permissions},
    io,
    os::{fd::AsRawFd, unix::fs::PermissionsExt},
    time::Duration,
};
use targets::under_test::UnderTest;
use tokio::{
    io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader},
    net::{UnixListener, UnixStream},
};

/// The time that a peer may take to send its request.
const ASK_WITHIN: Duration = Duration::from_secs(5);
/// The time that an answer may take: starting a store takes the longest.
const ANSWER_WITHIN: Duration = Duration::from_mins(2);
/// Longest line, bytes.
const LINE_MAX: u64 = 64 << 10;

/// The supervisor's answer.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum SupervisorReply {
    /// The actions done, in sentences.
    Done(Vec<String>),
    /// The exit code and the sentence of a refusal.
    Refused { exit: i32, sentence: String },
}

/// Sends a request to a cluster's supervisor, and prints the answer.
pub async fn ask(act: Act, args: &ChosenArgs) -> Result<Exit, Failure> {
    let directory = choice::of_running(&args.place.runs_dir, args.place.tag.as_deref())?;
    let reply = async {
        let (_folder, path) = socket(&directory)?;
        let mut stream = UnixStream::connect(path).await?;
        send(&mut stream, &Request { act, stores: args.stores.clone(), pd: args.pd }).await?;
        receive(&mut stream, ANSWER_WITHIN).await
    };
    let tag = directory.tag();
    match reply.await {
        Ok(SupervisorReply::Done(sentences)) => {
            sentences.iter().for_each(text::result);
            Ok(Exit::Valid)
        }
        Ok(SupervisorReply::Refused { exit, sentence }) => {
            Err(Failure::new(exit_of(exit).unwrap_or(Exit::Software), sentence))
        }
        Err(error) => Err(Failure::target_or_disk(format!(
            "the supervisor of the cluster {tag} does not respond ({error}); see jepsen-tikv \
             cluster status --tag {tag}"
        ))),
    }
}

/// Starts to listen, and replaces a socket that a killed supervisor left.
pub fn listen(directory: &ClusterDirectory) -> Result<UnixListener, Failure> {
    let listener = socket(directory).and_then(|(_folder, path)| {
        // Binding fails if something stays there.
        let _ = fs::remove_file(&path);
        let listener = UnixListener::bind(&path)?;
        fs::set_permissions(&path, Permissions::from_mode(0o600))?;
        Ok(listener)
    });
    listener.map_err(|error| {
        let path = directory.path().display();
        Failure::target_or_disk(format!("cannot create the control socket in {path}: {error}"))
    })
}

/// Answers requests forever, one after the other: each has the processes for itself.
pub async fn serve(listener: UnixListener, cluster: &UnderTest) -> Infallible {
    loop {
        if let Err(error) = answer(&listener, cluster).await {
            tracing::debug!(%error, "a control connection ended early");
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
}

/// Returns the ending of a supervisor's exit code.
pub fn exit_of(code: i32) -> Option<Exit> {
    Exit::ALL.into_iter().find(|exit| i32::from(exit.code()) == code)
}

/// Sends a line of JSON.
pub async fn send(stream: &mut UnixStream, value: &impl Serialize) -> io::Result<()> {
    stream.write_all((serde_json::to_string(value)? + "\n").as_bytes()).await
}

async fn receive<T: DeserializeOwned>(stream: &mut UnixStream, within: Duration) -> io::Result<T> {
    let mut lines = BufReader::new(stream.take(LINE_MAX)).lines();
    let line = tokio::time::timeout(within, lines.next_line()).await??;
    Ok(serde_json::from_str(&line.ok_or(io::ErrorKind::UnexpectedEof)?)?)
}

async fn answer(listener: &UnixListener, cluster: &UnderTest) -> io::Result<()> {
    let (mut stream, _) = listener.accept().await?;
    let uid = stream.peer_cred()?.uid();
    if uid != nix::unistd::geteuid().as_raw() && uid != 0 {
        return Err(io::Error::other(format!("user {uid} is not allowed to control this cluster")));
    }
    let done = match receive::<Request>(&mut stream, ASK_WITHIN).await {
        Ok(request) => {
            let done = cluster.with_local(move |all, paused| request.carry_out(all, paused));
            done.await?.ok_or(io::ErrorKind::Unsupported)?
        }
        Err(error) => {
            Err(Failure::usage(format!("the supervisor cannot parse the request: {error}")))
        }
    };
    done.iter().flatten().for_each(text::result);
    let reply = match done {
        Ok(sentences) => SupervisorReply::Done(sentences),
        Err(Failure { exit, sentence, .. }) => {
            SupervisorReply::Refused { exit: exit.code().into(), sentence }
        }
    };
    send(&mut stream, &reply).await
}

/// Returns the path of the socket. A socket's path has 107 bytes at most and a directory's may be
/// longer, so the path goes through the open directory.
fn socket(directory: &ClusterDirectory) -> io::Result<(File, String)> {
    let folder = File::open(directory.path())?;
    let path = format!("/proc/self/fd/{}/control.sock", folder.as_raw_fd());
    Ok((folder, path))
}
