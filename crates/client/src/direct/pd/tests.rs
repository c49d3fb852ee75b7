//! GC safe points, against a PD that follows the rules of each version.

use super::{Connection, Connector, Pd, SafePoint};
use crate::direct::encoded::Encoded;
use bytes::Bytes;
use parking_lot::Mutex;
use prost::Message;
use proto::pdpb;
use std::{future::ready, sync::Arc, time::Duration};
use tonic::{Request, Response, Status, body::Body, server::Grpc};
use tower::service_fn;

#[derive(Debug, Clone)]
struct FakePd {
    /// The highest GC safe point that it accepts.
    txn_safe_point: Arc<Mutex<u64>>,
    /// The limit of that; `None` if it lacks the call for services.
    barrier: Option<u64>,
    leads: bool,
}

impl FakePd {
    fn respond(&self, path: &str, request: Bytes) -> Result<Vec<u8>, Status> {
        let mut allowed = self.txn_safe_point.lock();
        match (path.trim_start_matches("/pdpb.PD/"), self.barrier) {
            ("GetMembers", _) => Ok(Vec::new()),
            _ if !self.leads => Err(Status::unavailable("not leader")),
            ("Tso", _) => {
                let timestamp = Some(pdpb::Timestamp::default());
                Ok(pdpb::TsoResponse { timestamp, ..Default::default() }.encode_to_vec())
            }
            ("UpdateGCSafePoint", _) => {
                let request = pdpb::UpdateGcSafePointRequest::decode(request).expect("a request");
                let new_safe_point = request.safe_point;
                if new_safe_point > *allowed {
                    return Err(Status::unknown("too high"));
                }
                Ok(pdpb::UpdateGcSafePointResponse { header: None, new_safe_point }.encode_to_vec())
            }
            ("UpdateServiceGCSafePoint", Some(barrier)) => {
                let it = pdpb::UpdateServiceGcSafePointRequest::decode(request).expect("a request");
                assert_eq!((&it.service_id[..], it.ttl), (&b"gc_worker"[..], i64::MAX));
                *allowed = it.safe_point.min(barrier);
                let response = pdpb::UpdateServiceGcSafePointResponse {
                    min_safe_point: *allowed,
                    ..Default::default()
                };
                Ok(response.encode_to_vec())
            }
            _ => Err(Status::unimplemented(path)),
        }
    }
}

impl Connector for FakePd {
    fn connect(&self, _: &str, _: Duration) -> Result<Connection, String> {
        let pd = self.clone();
        Ok(Connection::new(service_fn(move |request: http::Request<Body>| {
            let (pd, path) = (pd.clone(), request.uri().path().to_owned());
            let call = service_fn(move |it: Request<Bytes>| {
                ready(pd.respond(&path, it.into_inner()).map(|it| Response::new(Bytes::from(it))))
            });
            async move { Ok(Grpc::new(Encoded).unary(call, request).await) }
        })))
    }
}

#[tokio::test]
async fn the_safe_point_advances_on_every_version_and_an_outage_is_no_refusal() {
    for (case, allowed, barrier, leads, expected) in [
        ("8.5", u64::MAX, None, true, Some(SafePoint::At(9))),
        ("9.0", 0, Some(u64::MAX), true, Some(SafePoint::At(9))),
        ("held back", 0, Some(4), true, Some(SafePoint::At(4))),
        ("refusal", 0, None, true, Some(SafePoint::Refused("PD: too high".into()))),
        ("outage", u64::MAX, None, false, None),
    ] {
        let fake = FakePd { txn_safe_point: Arc::new(allowed.into()), barrier, leads };
        let pd = Pd::new(vec!["pd".into()], Duration::from_mins(1), Arc::new(fake));
        assert_eq!(pd.offer_gc_safe_point(9).await.ok(), expected, "{case}");
    }
}
