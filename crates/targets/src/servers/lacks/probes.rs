//! Asks PD and one store for what a subject needs. All stores run the same program.

use super::{
    Lack, Subject,
    needs::{self, Need},
};
use client::{
    PdHttp,
    direct::{Connector, Pd, SafePoint, Tcp, encoded},
    pd_http::PdStore,
};
use futures::{FutureExt, future::join_all};
use nemesis::Pool;
use reqwest::Method;
use serde_json::json;
use std::{sync::Arc, time::Duration};
use tokio::time::timeout;

const WITHIN: Duration = Duration::from_secs(10);
/// No message. A server looks up the call and fails to decode this, so it executes nothing.
const UNDECODABLE: &[u8] = &[0xff];

pub(crate) struct Prober<'a> {
    pd: &'a PdHttp,
    endpoints: &'a [String],
    store: Option<PdStore>,
    /// `None` if the machine allows no stalls, which says nothing about the build.
    pools: Option<Vec<Pool>>,
}

impl<'a> Prober<'a> {
    pub async fn new(pd: &'a PdHttp, endpoints: &'a [String], pools: Option<Vec<Pool>>) -> Self {
        let store = pd.tikv_stores().await.into_iter().flatten().find(|it| it.state == "Up");
        Self { pd, endpoints, store, pools }
    }

    pub async fn lacks(&self, subjects: Vec<Subject>) -> Vec<Lack> {
        let all: Vec<_> = subjects.into_iter().map(|it| self.lack(it).boxed()).collect();
        join_all(all).await.into_iter().flatten().collect()
    }

    async fn lack(&self, subject: Subject) -> Option<Lack> {
        let ask = |need| timeout(WITHIN, self.objection(need).boxed());
        let all: Vec<_> = needs::of(&subject).into_iter().map(ask).collect();
        let reasons: Vec<String> = join_all(all).await.into_iter().flatten().flatten().collect();
        (!reasons.is_empty()).then(|| Lack { subject, why: reasons.join("; ") })
    }

    /// Returns `None` if the servers have it, or do not tell.
    async fn objection(&self, need: Need) -> Option<String> {
        let store = self.store.as_ref();
        match need {
            Need::Query(path) => of_call("TiKV", &store?.address, path, &[]).await,
            Need::Call(path) => of_call("TiKV", &store?.address, path, UNDECODABLE).await,
            Need::PdCall(path) => of_call("PD", self.endpoints.first()?, path, UNDECODABLE).await,
            Need::StatusPage(path) => {
                let url = format!("http://{}/{path}", store?.status_address);
                let http = client::http_client(None).build().ok()?;
                let page = http.get(url).send().await.ok()?.text().await.ok()?;
                let is_unknown = page.starts_with("path ") && page.ends_with("not found");
                is_unknown.then(|| format!("TiKV lacks the route /{path}"))
            }
            Need::PdPage(path) => {
                let error = self.pd.send(Method::GET, path, "").await.err()?;
                error.is_lack().then(|| format!("PD lacks the route {path}"))
            }
            Need::PdSetting(key) => {
                let all = self.pd.schedule().await.ok()?;
                all.get(key).is_none().then(|| format!("PD lacks the setting schedule.{key}"))
            }
            Need::Operator(name) => self.of_name("operator", name).await,
            Need::Scheduler(name) => self.of_name("scheduler", name).await,
            Need::SafePoint(at) => {
                let pd = Pd::new(self.endpoints.to_vec(), WITHIN, Arc::new(Tcp));
                match pd.offer_gc_safe_point(at).await.ok()? {
                    SafePoint::Refused(why) => {
                        Some(format!("the GC safe point is refused ({why})"))
                    }
                    SafePoint::At(_) => None,
                }
            }
            Need::Threads(pool) => match pool.among(self.pools.as_ref()?) {
                None => Some("TiKV has no threads of the expected names".into()),
                Some(heir) if heir == pool => None,
                Some(heir) => Some(format!("the {} threads do that work here", heir.name())),
            },
        }
    }

    /// PD rejects a known name for its missing arguments, and another as unknown.
    async fn of_name(&self, kind: &str, name: &str) -> Option<String> {
        let (path, body) = (format!("{kind}s"), json!({ "name": name }).to_string());
        let error = self.pd.send(Method::POST, &path, &body).await.err()?;
        error.is_lack().then(|| format!("PD lacks the {kind} {name}"))
    }
}

async fn of_call(
    server: &str,
    address: &str,
    path: &str,
    request: &'static [u8],
) -> Option<String> {
    let connection = Tcp.connect(address, WITHIN).ok()?;
    let status = encoded::call(connection, path, request.into()).await.err()?;
    (status.code() == tonic::Code::Unimplemented).then(|| format!("{server} lacks the call {path}"))
}
