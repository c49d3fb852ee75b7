//! The network with this process as every caller: what passes, what is held, and what arrives.

use super::*;
use nemesis::Disturbance;
use std::{
    io::{ErrorKind, Read, Write},
    net::{Ipv4Addr, TcpListener, TcpStream},
    time::{Duration, Instant},
};

const NOW: Duration = Duration::from_millis(300);
const SOON: Duration = Duration::from_secs(20);

fn loopback() -> SocketAddr {
    (Ipv4Addr::LOCALHOST, 0).into()
}

/// Two stores with ids 11 and 12; the second one serves, and this process is the first one.
struct Two {
    network: Arc<Network>,
    gate: SocketAddr,
    served: TcpListener,
}

impl Two {
    fn new() -> Self {
        let network = Network::start().expect("a network");
        let served = TcpListener::bind(loopback()).expect("a listener");
        network.admit(1, PortRole::Service, loopback()).expect("a gate");
        let gate = network.admit(2, PortRole::Service, loopback()).expect("a gate");
        network
            .open(2, PortRole::Service, served.local_addr().expect("an address"))
            .expect("opened");
        network.name(1, 11);
        network.name(2, 12);
        Self { network, gate, served }
    }

    fn whose_caller_is_a_store(self) -> Self {
        self.network.born(1, std::process::id());
        self
    }

    fn connected(&self) -> (TcpStream, TcpStream) {
        let here = TcpStream::connect(self.gate).expect("the gate listens");
        let (there, _) = self.served.accept().expect("a connection");
        (here, there)
    }

    /// Waits until a connection from the first store to the second one has met a cut.
    fn await_held_connection(&self) {
        let deadline = Instant::now() + SOON;
        while self.network.ways.between(1, 2).counts().held_connections == 0 {
            assert!(Instant::now() < deadline, "no connection is held");
            std::thread::sleep(Duration::from_millis(10));
        }
    }

    fn end(&self, fault: usize) -> Option<String> {
        self.network.end(fault).expect("applied")
    }

    fn cut(&self, fault: usize, pairs: &[(u64, u64)]) {
        let place =
            |(from, to): &(u64, u64)| (NetworkPlace::Store(*from), NetworkPlace::Store(*to));
        let cut = Disturbance::Cut(pairs.iter().map(place).collect());
        assert!(self.network.disturb(fault, &cut).expect("applied"));
    }
}

/// Returns the text that arrives within this time; `None` if nothing arrives, an empty text at the
/// end of the stream.
fn receive(stream: &mut TcpStream, within: Duration) -> Option<String> {
    stream.set_read_timeout(Some(within)).expect("set");
    let mut bytes = [0; 1 << 10];
    match stream.read(&mut bytes) {
        // Other tests of this process end children, which is signalled.
        Err(error) if error.kind() == ErrorKind::Interrupted => receive(stream, within),
        Ok(read) => Some(String::from_utf8_lossy(&bytes[..read]).into_owned()),
        Err(error) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) => None,
        Err(error) => panic!("{error}"),
    }
}

#[test]
fn bytes_pass_and_a_cut_holds_them_until_it_is_mended() {
    let two = Two::new().whose_caller_is_a_store();
    let (mut here, mut there) = two.connected();
    here.write_all(b"one").expect("written");
    assert_eq!(receive(&mut there, SOON).as_deref(), Some("one"));
    two.cut(0, &[(11, 12), (12, 11)]);
    here.write_all(b"two").expect("written");
    there.write_all(b"three").expect("written");
    assert_eq!(receive(&mut there, NOW), None);
    assert_eq!(receive(&mut here, NOW), None);
    let touched = two.end(0).expect("an effect");
    assert!(touched.starts_with("held back 8 bytes:"), "{touched}");
    assert!(touched.contains("store-11 to store-12, store-12 to store-11"), "{touched}");
    assert_eq!(receive(&mut there, SOON).as_deref(), Some("two"));
    assert_eq!(receive(&mut here, SOON).as_deref(), Some("three"));
}

#[test]
fn a_cut_in_one_direction_passes_the_other_and_no_new_connection() {
    let two = Two::new().whose_caller_is_a_store();
    let (mut here, mut there) = two.connected();
    two.cut(0, &[(11, 12)]);
    here.write_all(b"request").expect("written");
    there.write_all(b"answer").expect("written");
    assert_eq!(receive(&mut here, SOON).as_deref(), Some("answer"));
    assert_eq!(receive(&mut there, NOW), None);
    let mut late = TcpStream::connect(two.gate).expect("the system completes it");
    late.write_all(b"late").expect("written");
    two.served.set_nonblocking(true).expect("set");
    two.await_held_connection();
    // A connection that is passed on by mistake would arrive in this time.
    std::thread::sleep(NOW);
    assert!(two.served.accept().is_err(), "its handshake needs both directions");
    let touched = two.end(0).expect("an effect");
    assert!(touched.starts_with("held back 7 bytes and 1 connection:"), "{touched}");
    assert_eq!(receive(&mut there, SOON).as_deref(), Some("request"));
    two.served.set_nonblocking(false).expect("set");
    let (mut there, _) = two.served.accept().expect("the connection that waited");
    assert_eq!(receive(&mut there, SOON).as_deref(), Some("late"));
}

#[test]
fn who_gave_up_while_it_was_cut_never_had_a_connection() {
    let two = Two::new().whose_caller_is_a_store();
    two.cut(0, &[(11, 12)]);
    drop(TcpStream::connect(two.gate).expect("the system completes it"));
    std::thread::sleep(NOW);
    two.end(0);
    let (mut here, mut there) = two.connected();
    here.write_all(b"new").expect("written");
    assert_eq!(receive(&mut there, SOON).as_deref(), Some("new"));
}

#[test]
fn cuts_of_two_faults_add_up_and_the_end_of_a_stream_is_held_too() {
    let two = Two::new().whose_caller_is_a_store();
    let (here, mut there) = two.connected();
    two.cut(0, &[(11, 12)]);
    two.cut(1, &[(11, 12)]);
    drop(here);
    assert_eq!(two.end(0), None, "nothing was sent");
    assert_eq!(receive(&mut there, NOW), None);
    two.end(1);
    assert_eq!(receive(&mut there, SOON).as_deref(), Some(""));
}

#[test]
fn clients_are_never_cut_off() {
    let two = Two::new();
    two.cut(0, &[(11, 12), (12, 11)]);
    let (mut here, mut there) = two.connected();
    here.write_all(b"get").expect("written");
    assert_eq!(receive(&mut there, SOON).as_deref(), Some("get"));
    assert_eq!(two.end(0), None);
}

#[test]
fn a_closed_gate_refuses_and_opens_again_at_its_address() {
    let two = Two::new().whose_caller_is_a_store();
    two.network.close(2);
    let deadline = Instant::now() + SOON;
    // The listener goes with its task.
    let refused =
        || TcpStream::connect(two.gate).is_err_and(|it| it.kind() == ErrorKind::ConnectionRefused);
    while !refused() {
        assert!(Instant::now() < deadline, "it still listens");
        std::thread::sleep(Duration::from_millis(10));
    }
    let to = two.served.local_addr().expect("an address");
    two.network.open(2, PortRole::Service, to).expect("opened");
    drop(two.connected());
}

#[test]
fn a_process_that_is_not_there_resets_the_connection() {
    let two = Two::new().whose_caller_is_a_store();
    let (gate, network) = (two.gate, Arc::clone(&two.network));
    drop(two.served);
    let mut here = TcpStream::connect(gate).expect("the gate listens");
    here.set_read_timeout(Some(SOON)).expect("set");
    let error = here.read(&mut [0; 8]).expect_err("reset");
    assert_eq!(error.kind(), ErrorKind::ConnectionReset);
    drop(network);
}

#[test]
fn delayed_and_lost_messages_arrive_later_and_in_order() {
    let two = Two::new().whose_caller_is_a_store();
    let (mut here, mut there) = two.connected();
    assert!(two.network.disturb(0, &Disturbance::Delay { ms_max: 400 }).expect("applied"));
    let began = Instant::now();
    here.write_all(b"slow").expect("written");
    assert_eq!(receive(&mut there, SOON).as_deref(), Some("slow"));
    assert!(began.elapsed() >= Duration::from_millis(40), "{:?}", began.elapsed());
    assert_eq!(two.end(0).as_deref(), Some("1 messages took 40 to 400 ms"));
    let loss = |lost_per_mille, twice_per_mille| Disturbance::Lose {
        lost_per_mille,
        twice_per_mille,
        late_per_mille: 0,
        late_ms_max: 0,
    };
    assert!(two.network.disturb(1, &loss(1_000, 0)).expect("applied"));
    let began = Instant::now();
    here.write_all(b"lost").expect("written");
    assert_eq!(receive(&mut there, SOON).as_deref(), Some("lost"));
    assert!(began.elapsed() >= Duration::from_millis(200), "{:?}", began.elapsed());
    let touched = two.end(1).expect("an effect");
    assert!(touched.starts_with("1 of 1 messages were lost and retransmitted"), "{touched}");
}

#[test]
fn a_slow_network_had_an_effect_only_if_bytes_waited_for_a_while() {
    let two = Two::new().whose_caller_is_a_store();
    let (mut here, mut there) = two.connected();
    let slow = |kib_per_s| Disturbance::SlowNetwork { kib_per_s };
    assert!(two.network.disturb(0, &slow(128)).expect("applied"));
    here.write_all(b"few").expect("written");
    assert_eq!(receive(&mut there, SOON).as_deref(), Some("few"));
    assert_eq!(two.end(0), None, "three bytes pass in no time");
    assert!(two.network.disturb(1, &slow(4)).expect("applied"));
    let many = "many".repeat(50);
    here.write_all(many.as_bytes()).expect("written");
    assert_eq!(receive(&mut there, SOON), Some(many));
    let touched = two.end(1).expect("an effect");
    assert_eq!(touched, "200 bytes waited 10 ms or longer at 4 KiB/s at most");
}

#[test]
fn clients_are_cut_off_only_from_an_isolated_store() {
    let (two, mut scope) = (Two::new(), nemesis::Scope::default());
    let (mut here, mut there) = two.connected();
    for (victim, arrives) in [(11, true), (12, false)] {
        (scope.victims, scope.reaches_clients) = (vec![NetworkPlace::Store(victim)], true);
        let cut = Disturbance::Cut(Vec::new());
        two.network.disturb_within(0, &cut, Some(scope.clone())).expect("applied");
        here.write_all(b"get").expect("written");
        assert_eq!(receive(&mut there, if arrives { SOON } else { NOW }).is_some(), arrives);
        two.end(0);
    }
    assert_eq!(receive(&mut there, SOON).as_deref(), Some("get"));
}
