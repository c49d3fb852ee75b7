//! Three PDs that are one, called over their sockets.

use super::{Running, any_port, client, header, http, start_as};
use cluster::pd::{GroupConfig, MemberPlace, PdConfig};
use cluster_settings::{defects::Defects, profile::Profile};
use proto::pdpb::{self, pd_client::PdClient};
use serde_json::{Value, json};
use std::{
    net::{SocketAddr, TcpListener},
    path::Path,
    sync::atomic::{AtomicU32, Ordering},
};
use tempfile::TempDir;
use tokio::time::{Duration, sleep};
use tonic::{Status, transport::Channel};

/// Three members, of which some run.
struct Three {
    members: Vec<MemberPlace>,
    running: Vec<Option<Running>>,
    /// It is dropped last, because a running member that cannot write ends the process.
    dir: TempDir,
}

impl Three {
    async fn start() -> Self {
        let member = |number| MemberPlace { name: format!("pd{number}"), peer: free_addr() };
        let members: Vec<_> = (1..=3).map(member).collect();
        let dir = TempDir::new().expect("a directory");
        let starts = members.iter().map(|own| start_as(config(dir.path(), &members, own)));
        let running = futures::future::join_all(starts).await.into_iter().map(Some).collect();
        Self { members, running, dir }
    }

    async fn start_again(&mut self, index: usize) {
        let config = config(self.dir.path(), &self.members, &self.members[index]);
        self.running[index] = Some(start_as(config).await);
    }

    /// The leader that all running members name, and that gives ids.
    async fn leader(&self) -> (usize, PdClient<Channel>) {
        loop {
            for (index, pd) in self.running.iter().enumerate() {
                let Some(pd) = pd else { continue };
                let mut client = client(pd).await;
                let header = header(&mut client).await;
                let request = pdpb::AllocIdRequest { header, count: 1 };
                match client.alloc_id(request).await {
                    Ok(_) => return (index, client),
                    Err(status) => assert_eq!(status.code(), tonic::Code::Unavailable, "{status}"),
                }
            }
            sleep(Duration::from_millis(50)).await;
        }
    }

    /// The leader's answer. Asks again if the leader changed meanwhile.
    async fn ask<T>(&self, ask: impl AsyncFn(&mut PdClient<Channel>) -> Result<T, Status>) -> T {
        loop {
            let (_, mut client) = self.leader().await;
            match ask(&mut client).await {
                Ok(answer) => return answer,
                Err(status) => assert!(status.message().contains("not leader"), "{status}"),
            }
        }
    }

    /// Creates the cluster with its first store. Returns the header for further calls.
    async fn bootstrap(&self) -> Option<pdpb::RequestHeader> {
        let header = header(&mut self.leader().await.1).await;
        let request = super::bootstrap_request(header);
        let bootstrap = async |pd: &mut PdClient<Channel>| pd.bootstrap(request.clone()).await;
        self.ask(bootstrap).await;
        self.put_store(header, 1).await;
        header
    }

    async fn put_store(&self, header: Option<pdpb::RequestHeader>, id: u64) {
        let request = pdpb::PutStoreRequest { header, store: Some(super::store(id)) };
        let put = async |pd: &mut PdClient<Channel>| pd.put_store(request.clone()).await;
        let answer = self.ask(put).await.into_inner();
        assert_eq!(answer.header.expect("a header").error, None);
    }
}

/// An address that stays free until its member starts, also again: systems give ports below 32768
/// to nobody who did not ask for them.
fn free_addr() -> SocketAddr {
    static TRIED: AtomicU32 = AtomicU32::new(0);
    loop {
        let place = std::process::id() * 16 + TRIED.fetch_add(1, Ordering::Relaxed);
        let addr = SocketAddr::from(([127, 0, 0, 1], (24_000 + place % 8_000) as u16));
        if TcpListener::bind(addr).is_ok() {
            return addr;
        }
    }
}

fn config(dir: &Path, members: &[MemberPlace], own: &MemberPlace) -> PdConfig {
    PdConfig {
        name: own.name.clone(),
        data_dir: dir.join(&own.name),
        client_addr: any_port(),
        advertise: None,
        profile: Profile::Fast,
        max_replicas: 3,
        group: Some(GroupConfig { peer_addr: own.peer, members: members.to_vec() }),
        defects: Defects::default(),
    }
}

/// The answers of a member about itself and the others.
async fn said(pd: &Running) -> Value {
    let mut client = client(pd).await;
    let header = header(&mut client).await;
    let members = client.get_members(pdpb::GetMembersRequest::default()).await;
    let members = members.expect("answers").into_inner();
    let names: Vec<_> = members.members.iter().map(|member| &*member.name).collect();
    let leader = members.leader.unwrap_or_default();
    let store = client.get_store(pdpb::GetStoreRequest { header, store_id: 1 }).await;
    let store = store.map(|_| ()).map_err(|status| status.message().to_owned());
    let time = timestamp(&mut client, header).await;
    let time = time.map(|_| ()).map_err(|status| status.message().to_owned());
    let health = get(pd, "health").await;
    let health = health.as_array().into_iter().flatten().map(|member| &member["health"]);
    json!({
        "cluster": header.map(|header| header.cluster_id),
        "members": names,
        "leader": [leader.name, leader.client_urls],
        "leader over HTTP": get(pd, "leader").await["name"],
        "stores over HTTP": get(pd, "stores").await["count"],
        "health": health.collect::<Vec<_>>(),
        "refused": [store.err(), time.err()],
    })
}

async fn timestamp(
    client: &mut PdClient<Channel>,
    header: Option<pdpb::RequestHeader>,
) -> Result<(i64, i64), Status> {
    let request = pdpb::TsoRequest { header, count: 1, ..Default::default() };
    let mut stream = client.tso(tokio_stream::once(request)).await?.into_inner();
    let answer = stream.message().await?.expect("one answer");
    let given = answer.timestamp.expect("a timestamp");
    Ok((given.physical, given.logical))
}

/// The answer to a request over HTTP; null if nobody led.
async fn get(pd: &Running, path: &str) -> Value {
    let url = format!("http://{}/pd/api/v1/{path}", pd.addr);
    http().get(url).send().await.expect("answers").json().await.unwrap_or_default()
}

#[tokio::test(flavor = "multi_thread")]
async fn one_leads_and_the_others_refuse_or_forward() {
    let three = Three::start().await;
    let cluster = three.bootstrap().await.expect("a header").cluster_id;
    // Members get to know each other after their start, and a busy machine may change the leader.
    for round in 0.. {
        let (leader, _) = three.leader().await;
        let addr = three.running[leader].as_ref().expect("it runs").addr;
        let all = three.running.iter().flatten().map(said);
        let said = futures::future::join_all(all).await;
        let expected = |index| {
            let name = &three.members[leader].name;
            let no_timestamp = "[PD:tso:ErrGenerateTimestamp]generate timestamp failed, requested pd \
                                is not leader of cluster";
            let refused = ["not leader", no_timestamp];
            json!({
                "cluster": cluster,
                "members": ["pd1", "pd2", "pd3"],
                "leader": [name, [format!("http://{addr}")]],
                "leader over HTTP": name,
                "stores over HTTP": 1,
                "health": [true, true, true],
                "refused": refused.map(|refusal| (index != leader).then_some(refusal)),
            })
        };
        let expected: Vec<_> = (0..3).map(expected).collect();
        if said == expected {
            return;
        }
        assert!(round < 100, "{said:#?}\nis not\n{expected:#?}");
        sleep(Duration::from_millis(100)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_given_twice_and_nothing_forgotten_over_changes_of_the_leader() {
    let mut three = Three::start().await;
    let header = three.bootstrap().await;
    let (mut id, mut at) = (0, (0, 0));
    for round in 0..4 {
        let request = pdpb::AllocIdRequest { header, count: 1 };
        let alloc = async |pd: &mut PdClient<Channel>| pd.alloc_id(request).await;
        let next = three.ask(alloc).await.into_inner().id;
        assert!(next > id, "round {round}: id {next} after {id}");
        let given = three.ask(async |pd| timestamp(pd, header).await).await;
        assert!(given > at, "round {round}: {given:?} after {at:?}");
        (id, at) = (next, given);
        three.put_store(header, 10 + round).await;
        let (leader, _) = three.leader().await;
        if round % 2 == 0 {
            // Killed, and started again later.
            three.running[leader] = None;
            assert_ne!(three.leader().await.0, leader);
            three.start_again(leader).await;
        } else {
            let next = (leader + 1) % 3;
            let path = format!("pd/api/v1/leader/transfer/{}", three.members[next].name);
            loop {
                let (leader, _) = three.leader().await;
                if leader == next {
                    break;
                }
                let addr = three.running[leader].as_ref().expect("it runs").addr;
                // Refused if the leader changed since: the test looks the leader up again.
                http().post(format!("http://{addr}/{path}")).send().await.expect("answers");
            }
        }
    }
    let request = pdpb::GetAllStoresRequest { header, ..Default::default() };
    let all = async |pd: &mut PdClient<Channel>| pd.get_all_stores(request).await;
    let stores = three.ask(all).await.into_inner().stores;
    assert_eq!(stores.iter().map(|store| store.id).collect::<Vec<_>>(), [1, 10, 11, 12, 13]);
}
