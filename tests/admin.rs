//! `test --workload admin` on the targets that it rejects. `episodes::admin` tests the search.

use crate::place::Place;
use std::net::TcpListener;

#[test]
fn no_other_target_is_contacted_whatever_the_consent() {
    let (place, pd) = (Place::new(), TcpListener::bind("127.0.0.1:0").expect("a port"));
    let address = pd.local_addr().expect("an address");
    let attached = format!("test --target attach --pd {address} --allow-faults");
    for command in ["test", "simulate", "test --target playground", &attached] {
        let (code, said) = place.run(&format!("{command} --workload admin"));
        assert!(code == Some(64) && said.contains("--target binaries"), "{command}: {said}");
    }
    pd.set_nonblocking(true).expect("a socket");
    assert!(pd.accept().is_err());
}
