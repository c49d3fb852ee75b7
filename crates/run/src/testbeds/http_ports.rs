//! Sends the HTTP requests of read paths. Only clusters that the tester starts get any, so there is no TLS.

use crate::testbeds::stores::RESPONSE_WITHIN;
use client::{PdHttp, PdHttpError};
use futures::{FutureExt, future::BoxFuture};
use proto::read_paths::{Error, Http, Server};
use reqwest::Method;
use std::collections::BTreeMap;
use targets::under_test::UnderTest;

/// PD's API and the stores' status ports.
pub struct HttpPorts {
    pd: PdHttp,
    http: reqwest::Client,
    status_addresses: BTreeMap<u64, String>,
}

impl HttpPorts {
    pub async fn of(target: &UnderTest) -> Result<Self, Error> {
        let stores = target.pd().stores().await.map_err(Error::unavailable)?;
        let pd = PdHttp::of_members(target.pd_endpoints(), RESPONSE_WITHIN, None);
        let http = client::http_client(None).timeout(RESPONSE_WITHIN).build();
        Ok(Self {
            pd: pd.map_err(Error::unavailable)?,
            http: http.map_err(Error::unavailable)?,
            status_addresses: stores.into_iter().map(|it| (it.id, it.status_address)).collect(),
        })
    }

    /// Returns the body of the response, even that of a rejection.
    pub fn send<'a>(
        &'a self,
        to: Server,
        method: Http,
        path: &'a str,
    ) -> BoxFuture<'a, Result<String, Error>> {
        let (method, body) = match method {
            Http::Get => (Method::GET, String::new()),
            Http::Post(body) => (Method::POST, body),
            Http::Delete => (Method::DELETE, String::new()),
        };
        async move {
            let Server::Store(id) = to else {
                return match self.pd.send(method, path, &body).await {
                    Err(error) if error.is_lack() => Err(Error::unavailable(error)),
                    Err(PdHttpError::Refused { message, .. }) => Ok(message),
                    response => response.map_err(Error::unavailable),
                };
            };
            let address = self.status_addresses.get(&id).map_or("", String::as_str);
            let request = self.http.request(method, format!("http://{address}/{path}")).body(body);
            let response = request.send().await.map_err(Error::unavailable)?;
            response.text().await.map_err(Error::unavailable)
        }
        .boxed()
    }
}
