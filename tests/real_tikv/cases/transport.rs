//! `--transport batch`, as TiKV's own metrics count it.

use crate::{place::Place, real_tikv::execution::binary};
use std::{
    collections::BTreeMap,
    io::{Read, Write},
    net::TcpStream,
    time::Duration,
};

/// A histogram of the number of requests in each `BatchCommands` message.
const BATCH_SIZE: &str = "tikv_server_grpc_req_batch_size";

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn batch_transport() {
    let place = Place::new();
    let (tikv, pd) = (binary("TIKV_SERVER"), binary("PD_SERVER"));
    let mut tester = place.start(&format!(
        "test --target binaries --tikv-server {tikv} --pd-server {pd} --stores 3 --transport batch \
         --workload set --concurrency 12 --nemesis partition-leader --nemesis-interval 8 --time 25 \
         --op-timeout 8 --seed 1"
    ));
    let mut pages = BTreeMap::new();
    while tester.try_wait().expect("a child").is_none() {
        for address in place.servers().iter().filter_map(|line| status_address(line)) {
            pages.extend(metrics(address).map(|page| (address.to_owned(), page)));
        }
        std::thread::sleep(Duration::from_secs(2));
    }
    assert_eq!(tester.wait().expect("it exited").code(), Some(0), "{}", place.said());
    let total = |suffix: &str| -> f64 {
        let name = format!("{BATCH_SIZE}_{suffix} ");
        let lines = pages.values().flat_map(|page| page.lines());
        lines.filter_map(|line| line.strip_prefix(&name)?.parse::<f64>().ok()).sum()
    };
    let (requests, messages) = (total("sum"), total("count"));
    println!("{}\nTiKV received {requests} requests in {messages} messages", place.said());
    assert!(messages > 0.0 && requests > messages, "no message had several requests");
}

fn status_address(command_line: &str) -> Option<&str> {
    command_line.split([' ', '=']).skip_while(|word| *word != "--status-addr").nth(1)
}

fn metrics(address: &str) -> Option<String> {
    let mut stream = TcpStream::connect(address).ok()?;
    stream.set_read_timeout(Some(Duration::from_secs(10))).ok()?;
    stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").ok()?;
    let mut page = String::new();
    stream.read_to_string(&mut page).ok()?;
    page.contains(BATCH_SIZE).then_some(page)
}
