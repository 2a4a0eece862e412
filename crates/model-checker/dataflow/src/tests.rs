use std::net::{TcpListener, TcpStream};
use std::time::Duration;

use crate::{Dataflow, Event, Payload};

const SHORT: Duration = Duration::from_millis(50);
const LONG: Duration = Duration::from_mins(1);

fn pair() -> (Dataflow, Dataflow) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let dialled = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
    let (accepted, _) = listener.accept().unwrap();
    let first = Dataflow::start(0, vec![None, Some(accepted)]).unwrap();
    (
        first,
        Dataflow::start(1, vec![Some(dialled), None]).unwrap(),
    )
}

#[test]
fn an_epoch_ends_after_its_messages_and_before_later_ones() {
    let (first, second) = pair();
    let [early, late] = ["early", "late"].map(|text| Payload::Value(text.to_owned()));
    first.send(vec![(1, early.clone())]);
    first.close_epoch();
    first.send(vec![(1, late.clone())]);
    assert_eq!(second.receive(LONG), Some(Event::Message(0, early)));
    assert_eq!((first.receive(SHORT), second.receive(SHORT)), (None, None));
    second.close_epoch();
    assert_eq!(first.receive(LONG), Some(Event::EpochEnd));
    assert_eq!(second.receive(LONG), Some(Event::EpochEnd));
    assert_eq!(second.receive(LONG), Some(Event::Message(0, late)));
}

#[test]
fn a_peer_that_leaves_ends_no_epoch() {
    let (first, second) = pair();
    first.close_epoch();
    drop(second);
    while first.disconnected().is_none() {
        assert_eq!(first.receive(SHORT), None);
    }
    assert_eq!(
        (first.disconnected(), first.receive(SHORT)),
        (Some(1), None)
    );
}
