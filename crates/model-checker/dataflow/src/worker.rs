//! Builds the dataflow, and steps its timely worker.
//!
//! The *worker* is the thread in which the timely dataflow library sends and receives this process's messages. An *epoch* is one level
//! of a search, or one broadcast. Timely's *frontier* has the earliest epoch for which messages can still arrive. Each state is
//! *owned* by one process of the cluster.

use std::sync::mpsc::{Receiver, Sender};
use std::time::{Duration, Instant};

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use timely::WorkerConfig;
use timely::communication::Allocator;
use timely::communication::allocator::zero_copy::allocator::TcpBuilder;
use timely::container::CapacityContainerBuilder;
use timely::dataflow::InputHandle;
use timely::dataflow::channels::pact::Exchange;
use timely::dataflow::operators::{Inspect, Operator};
use timely::worker::Worker;
use zerocopy::IntoBytes;

/// What one process sends to another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Payload {
    /// Successors that the receiver owns.
    States {
        /// The faults of the transitions to them.
        faults: u8,
        /// The packed states, concatenated.
        #[serde(serialize_with = "write_words", deserialize_with = "read_words")]
        words: Vec<u64>,
    },
    /// A part of a broadcast, such as findings, as JSON.
    Value(String),
    /// The sender will start no further search.
    Finished,
}

/// Serializes the words as one block of memory. Processes with different byte orders reject each other's models.
fn write_words<S: Serializer>(words: &[u64], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_bytes(words.as_bytes())
}

fn read_words<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<u64>, D::Error> {
    let bytes = <&[u8]>::deserialize(deserializer)?;
    let mut words = vec![0; bytes.len().div_ceil(size_of::<u64>())];
    words.as_mut_bytes()[..bytes.len()].copy_from_slice(bytes);
    Ok(words)
}

/// What a process receives. All messages of an epoch come before its end.
#[derive(Debug, PartialEq, Eq)]
pub enum Event {
    /// A payload, after the number of its sender.
    Message(usize, Payload),
    /// Every process has closed the epoch, and all its messages have arrived.
    EpochEnd,
}

#[derive(Debug)]
pub(crate) enum Command {
    Send(Vec<(usize, Payload)>),
    CloseEpoch,
    Stop,
}

#[derive(Clone, Serialize, Deserialize)]
struct Record {
    from: usize,
    to: usize,
    epoch: u64,
    payload: Payload,
}

pub(crate) fn run(builder: TcpBuilder, commands: &Receiver<Command>, events: &Sender<Event>) {
    // Spinning would take a core from the search. A worker without a timer never parks.
    let config = WorkerConfig::default().idle_spin(Duration::ZERO);
    let mut worker = Worker::new(
        config,
        Allocator::Tcp(builder.build()),
        Some(Instant::now()),
    );
    let mut input = InputHandle::<u64, CapacityContainerBuilder<Vec<Record>>>::new();
    let events = events.clone();
    worker.dataflow(|scope| {
        // A peer can be one epoch ahead, so its records stay in `waiting` until their epoch begins.
        let (mut epoch, mut waiting) = (0, Vec::<Record>::new());
        let to_owner = Exchange::new(|record: &Record| record.to as u64);
        input
            .to_stream(scope)
            // An operator flushes the exchange when it runs, and an input only when its epoch ends.
            .inspect(|_| {})
            .sink(to_owner, "Search", move |(records, frontier)| {
                records.for_each(|_, records| waiting.append(records));
                // Errors of `send` are ignored, because nobody listens after the search has ended.
                loop {
                    for record in waiting.extract_if(.., |record| record.epoch == epoch) {
                        let _ = events.send(Event::Message(record.from, record.payload));
                    }
                    if frontier.is_empty() || frontier.less_equal(&epoch) {
                        break;
                    }
                    let _ = events.send(Event::EpochEnd);
                    epoch += 1;
                }
            });
    });
    loop {
        for command in commands.try_iter() {
            let (from, epoch) = (worker.index(), *input.time());
            match command {
                Command::Send(messages) => {
                    for (to, payload) in messages {
                        input.send(Record {
                            from,
                            to,
                            epoch,
                            payload,
                        });
                    }
                    input.flush();
                }
                Command::CloseEpoch => input.advance_to(epoch + 1),
                // The input is never closed, so no peer can take this for the end of an epoch.
                Command::Stop => {
                    worker.step();
                    return;
                }
            }
        }
        worker.step_or_park(None);
    }
}
