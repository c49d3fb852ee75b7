//! A gRPC proxy before a stand-in store, in which a test answers some methods itself.

use crate::place::Place;
use client::direct::{Connection, Connector, Tcp, encoded::Encoded};
use futures::{
    StreamExt,
    stream::{self, BoxStream},
};
use prost::bytes::Bytes;
use std::{fs, os::unix::fs::symlink, path::PathBuf, sync::Arc, time::Duration};
use tokio::runtime::{Builder, Runtime};
use tonic::{
    Request, Response, Status, Streaming, body::Body, codegen::http, server::Grpc,
    transport::Server,
};
use tower::{ServiceExt, service_fn};

const WRAPPER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/drivers/tikv-server.sh");

/// The encoded messages of a response.
pub type Messages = BoxStream<'static, Result<Bytes, Status>>;
type Answer = Arc<dyn Fn(Call) -> Messages + Send + Sync>;

/// A call that the test answers.
pub struct Call {
    pub method: &'static str,
    pub request: Bytes,
    /// The store behind the front.
    pub store: Connection,
}

/// It serves one run, until it is dropped.
pub struct Front {
    /// The flags that name the servers' programs.
    pub programs: String,
    _runtime: Runtime,
}

impl Front {
    pub fn new(
        place: &Place,
        methods: &'static [&'static str],
        answer: impl Fn(Call) -> Messages + Send + Sync + 'static,
    ) -> Self {
        place.programs();
        let [tikv, pd, link] =
            ["wrapper", "pd-server", "store-address"].map(|it| place.0.path().join(it));
        symlink(WRAPPER, &tikv).expect("a link");
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let runtime = runtime.expect("a runtime");
        runtime.spawn(serve(link, methods, Arc::new(answer)));
        let programs = format!("--tikv-server {} --pd-server {}", tikv.display(), pd.display());
        Self { programs, _runtime: runtime }
    }

    /// The flags of its cluster.
    pub fn target(&self) -> String {
        format!("--target binaries {} --stores 1 --replicas 1", self.programs)
    }
}

/// A unary response.
pub fn once(response: Result<Vec<u8>, Status>) -> Messages {
    stream::iter([response.map(Bytes::from)]).boxed()
}

async fn serve(link: PathBuf, methods: &'static [&'static str], answer: Answer) {
    while !link.is_symlink() {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    let address = fs::read_link(link).expect("a link").display().to_string();
    let store = Tcp.connect(&address.replace("127.0.0.1", "127.0.0.2"), Duration::from_mins(1));
    let store = store.expect("an address");
    let route = service_fn(move |request: http::Request<Body>| {
        let (store, answer) = (store.clone(), Arc::clone(&answer));
        async move {
            let name = request.uri().path().rsplit('/').next();
            let Some(&method) = methods.iter().find(|it| Some(**it) == name) else {
                return store.oneshot(request).await;
            };
            let respond = service_fn(move |requests: Request<Streaming<Bytes>>| {
                let (store, answer) = (store.clone(), Arc::clone(&answer));
                async move {
                    let request = requests.into_inner().message().await?.unwrap_or_default();
                    Ok(Response::new(answer(Call { method, request, store })))
                }
            });
            Ok(Grpc::new(Encoded).streaming(respond, request).await)
        }
    });
    Server::builder().serve(address.parse().expect("an address"), route).await.expect("it serves");
}
