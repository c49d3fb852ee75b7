//! The transport against a store whose every message the test reads and writes itself.

use super::*;
use crate::{
    Cause,
    direct::{StoreClient, Tcp},
    fate::{Fate, Sent, fate},
};
use futures::{FutureExt, future::join_all};
use proto::{
    kvrpcpb as kv,
    tikvpb::{
        BatchCommandsRequest, BatchCommandsResponse,
        batch_commands_request::request::Cmd as Command,
        batch_commands_response::{self, response::Cmd as Reply},
        tikv_server::{Tikv, TikvServer},
    },
};
use tokio::{net::TcpListener, sync::mpsc, task::JoinHandle};
use tokio_stream::wrappers::{TcpListenerStream, UnboundedReceiverStream};
use tonic::{Request, Response, Streaming, codegen::BoxStream, transport::Server};

/// The store's end of a stream.
struct StoreEnd {
    requests: Streaming<BatchCommandsRequest>,
    responses: mpsc::UnboundedSender<Result<BatchCommandsResponse, Status>>,
}

struct Store(mpsc::UnboundedSender<StoreEnd>);

#[tonic::async_trait]
impl Tikv for Store {
    async fn batch_commands(
        &self,
        request: Request<Streaming<BatchCommandsRequest>>,
    ) -> Result<Response<BoxStream<BatchCommandsResponse>>, Status> {
        let (responses, sent) = mpsc::unbounded_channel();
        let _ = self.0.send(StoreEnd { requests: request.into_inner(), responses });
        Ok(Response::new(Box::pin(UnboundedReceiverStream::new(sent))))
    }

    async fn raw_compare_and_swap(
        &self,
        _: Request<kv::RawCasRequest>,
    ) -> Result<Response<kv::RawCasResponse>, Status> {
        Ok(Response::new(kv::RawCasResponse { succeed: true, ..Default::default() }))
    }
}

impl StoreEnd {
    async fn message(&mut self) -> Vec<(u64, Command)> {
        let batch = self.requests.message().await.expect("no error").expect("a message");
        let commands = batch.requests.into_iter().map(|it| it.cmd.expect("a known command"));
        batch.request_ids.into_iter().zip(commands).collect()
    }

    fn respond(&self, id: u64, reply: Reply) {
        let responses = vec![batch_commands_response::Response { cmd: Some(reply) }];
        let batch =
            BatchCommandsResponse { responses, request_ids: vec![id], ..Default::default() };
        self.responses.send(Ok(batch)).expect("an open stream");
    }

    /// Responds to a get with its key as the value.
    fn echo(&self, (id, command): (u64, Command)) {
        let Command::RawGet(kv::RawGetRequest { key: value, .. }) = command else {
            panic!("{command:?}")
        };
        self.respond(id, Reply::RawGet(kv::RawGetResponse { value, ..Default::default() }));
    }
}

fn client_at(address: std::net::SocketAddr) -> StoreClient<Connection> {
    let address = address.to_string();
    let connector = BatchCommands::new(Arc::new(Tcp), Arc::default());
    StoreClient::new(connector.connect(&address, Duration::from_secs(20)).expect("a connection"))
}

async fn start() -> (StoreClient<Connection>, mpsc::UnboundedReceiver<StoreEnd>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let client = client_at(listener.local_addr().expect("an address"));
    let (opened, streams) = mpsc::unbounded_channel();
    let server = Server::builder().add_service(TikvServer::new(Store(opened)));
    tokio::spawn(server.serve_with_incoming(TcpListenerStream::new(listener)));
    (client, streams)
}

fn request(key: u8) -> kv::RawGetRequest {
    kv::RawGetRequest { key: vec![key], ..Default::default() }
}

fn get(client: &StoreClient<Connection>, key: u8) -> JoinHandle<Result<Vec<u8>, Status>> {
    let mut client = client.clone();
    tokio::spawn(async move { Ok(client.raw_get(request(key)).await?.into_inner().value) })
}

/// The outcome that a write would have had with this call's error.
async fn outcome(call: JoinHandle<Result<Vec<u8>, Status>>) -> Fate {
    let status = call.await.expect("no panic").expect_err("an error");
    fate(Cause::of_status(&status), Sent::WriteOnce)
}

#[tokio::test]
async fn callers_share_a_message_and_get_their_own_responses() {
    let (client, mut streams) = start().await;
    let calls: Vec<_> = (0..5).map(|key| get(&client, key)).collect();
    let mut store = streams.recv().await.expect("a stream");
    let message = store.message().await;
    assert_eq!(message.len(), 5);
    message.into_iter().rev().for_each(|command| store.echo(command));
    let values = join_all(calls).await.into_iter().flatten().flatten();
    assert_eq!(values.collect::<Vec<_>>(), [[0], [1], [2], [3], [4]]);
    drop(client);
    assert!(!matches!(store.requests.message().await, Ok(Some(_))), "the stream has ended");
}

#[tokio::test]
async fn every_method_has_its_own_command_and_others_stay_unary() {
    let (mut client, mut streams) = start().await;
    let cas = client.raw_compare_and_swap(kv::RawCasRequest::default()).await;
    assert!(cas.expect("a response").into_inner().succeed && streams.is_empty());
    let first = get(&client, 0);
    let mut store = streams.recv().await.expect("a stream");
    let command = store.message().await.remove(0);
    store.echo(command);
    first.await.expect("no panic").expect("a response");
    macro_rules! check {
        ($($method:ident $command:ident,)*) => {$(
            let serve = async {
                let (id, command) = store.message().await.remove(0);
                assert!(matches!(command, Command::$command(_)), "{command:?}");
                store.respond(id, Reply::$command(Default::default()));
            };
            let call = client.$method(Request::new(Default::default())).boxed();
            futures::future::join(call, serve).await.0.expect(stringify!($method));
        )*};
    }
    check! {
        kv_get Get, kv_scan Scan, kv_prewrite Prewrite, kv_commit Commit, kv_cleanup Cleanup,
        kv_batch_get BatchGet, kv_batch_rollback BatchRollback, kv_scan_lock ScanLock,
        kv_resolve_lock ResolveLock, kv_pessimistic_lock PessimisticLock,
        kv_pessimistic_rollback PessimisticRollback, kv_check_txn_status CheckTxnStatus,
        kv_txn_heart_beat TxnHeartBeat, kv_check_secondary_locks CheckSecondaryLocks,
        raw_batch_get RawBatchGet, raw_put RawPut, raw_batch_put RawBatchPut, raw_delete RawDelete,
        raw_batch_delete RawBatchDelete, raw_scan RawScan, raw_delete_range RawDeleteRange,
        raw_batch_scan RawBatchScan,
    }
}

#[tokio::test]
async fn a_written_request_has_an_unknown_outcome_and_is_not_sent_again() {
    let (client, mut streams) = start().await;
    // As the error of a unary call, `Unimplemented` means that nothing was applied.
    for (key, error) in [(1, Some(Status::unimplemented("another command"))), (2, None)] {
        let call = get(&client, key);
        let mut store = streams.recv().await.expect("a new stream");
        assert_eq!(store.message().await, [(1, Command::RawGet(request(key)))]);
        if let Some(error) = error {
            store.responses.send(Err(error)).expect("an open stream");
        }
        drop(store);
        assert_eq!(outcome(call).await, Fate::Unknown);
    }
}

#[tokio::test]
async fn a_refused_connection_applies_nothing() {
    let socket = tokio::net::TcpSocket::new_v4().expect("a socket");
    socket.bind(([127, 0, 0, 1], 0).into()).expect("a port on which nothing listens");
    let client = client_at(socket.local_addr().expect("an address"));
    assert_eq!(outcome(get(&client, 1)).await, Fate::NotApplied);
}

#[tokio::test]
async fn a_response_of_another_kind_is_an_error() {
    let (client, mut streams) = start().await;
    let call = get(&client, 1);
    let mut store = streams.recv().await.expect("a stream");
    let (id, _) = store.message().await.remove(0);
    store.respond(id, Reply::RawPut(kv::RawPutResponse::default()));
    assert_eq!(outcome(call).await, Fate::Unknown);
}

#[tokio::test]
async fn callers_that_have_gone_do_not_disturb_the_stream() {
    let (mut client, mut streams) = start().await;
    let written = get(&client, 1);
    let mut store = streams.recv().await.expect("a stream");
    let late = store.message().await.remove(0);
    written.abort();
    assert!(written.await.is_err());
    assert!(client.raw_get(request(2)).now_or_never().is_none());
    let call = get(&client, 3);
    let mut message = store.message().await;
    assert_eq!(message, [(2, Command::RawGet(request(3)))]);
    store.echo(late);
    store.echo(message.remove(0));
    assert_eq!(call.await.expect("no panic").expect("a response"), [3]);
}
