//! The edits that may make a counterexample with real durations smaller. Each function lists one kind, with the largest edits first.
//!
//! A `Candidate` is the current counterexample. Its `Script` is the list of its events, the *entries*, together with the rates of its
//! clocks. An edit changes the script. The *replay* then follows the changed script, and inserts any events that an entry needs. The
//! edit is kept if the result is cheaper and still reaches the violation.
//!
//! A *busy loop* is code that a thread repeats while it waits, such as polling. A clock's *drift* is a rate other than 1, and
//! its *offset* is its difference from true time. An *expiry* is the event in which a timer ends.

use std::cmp::Reverse;
use std::ops::Range;

use fencepost_document::collections::OrderBy;
use fencepost_language::program::ThreadId;
use fencepost_language::program::clocks::Rate;
use fencepost_semantics::exact_rates::can_be_exact;
use fencepost_semantics::interpreter::Event;

use super::candidate::{Candidate, clock_errors};
use super::script::{ActionKey, Entry, Script, has_deadline, share_client};
use crate::zones::automaton::{Automaton, INITIAL};
use crate::zones::edge::EdgeId;

/// The kinds of edit, in the order in which they are tried.
pub(super) const KINDS: [fn(&mut Automaton, &Candidate) -> Vec<Edit>; 6] =
    [late_starts, rounds, faults, drifts, offsets, single_events];

/// A delay is long if it takes more than this fraction (1/32) of the time of the whole path.
const LONG_DELAY: i64 = 32;

/// A client's start is moved to this many of its last steps, and to as many of the last long delays.
const MAX_STARTS: usize = 6;

#[derive(Debug)]
pub(super) enum Edit {
    /// Removes the entries of a scope in a range.
    Remove(Scope, Range<usize>),
    /// Removes the entries of a thread's client in a range. The entries before the client's first expiry move to the end of the range
    /// instead.
    Postpone(ThreadId, Range<usize>),
    /// Removes the faults of a thread, also from its busy loops.
    MakeReliable(ThreadId),
    /// Removes the fault of one entry.
    RemoveFault(usize),
    /// Gives these clocks the rate 1. A lease may then have to expire before the events that just preceded its end.
    RemoveDrift {
        clocks: Vec<usize>,
        expires_first: bool,
    },
    /// Replaces the first event, which chooses the offsets of the clocks.
    Begin(EdgeId),
}

/// The entries that an edit applies to: all entries, the entries of a thread's client, or the entries of one thread.
#[derive(Clone, Copy, Debug)]
pub(super) enum Scope {
    All,
    ClientOf(ThreadId),
    Thread(ThreadId),
}

impl Scope {
    fn contains(self, automaton: &Automaton, entry: &Entry) -> bool {
        match self {
            Scope::All => true,
            Scope::ClientOf(thread) => share_client(automaton, [Some(thread), entry.thread]),
            Scope::Thread(thread) => entry.thread == Some(thread),
        }
    }
}

impl Edit {
    pub(super) fn apply(&self, automaton: &Automaton, candidate: &Candidate) -> Script {
        let mut script = candidate.script.clone();
        let entries = &mut script.entries;
        let mut remove = |scope: Scope, range: &Range<usize>| {
            Vec::from_iter(entries.extract_if(range.clone(), |it| scope.contains(automaton, it)))
        };
        match self {
            Edit::Remove(scope, range) => drop(remove(*scope, range)),
            Edit::Postpone(thread, range) => {
                let removed = remove(Scope::ClientOf(*thread), range);
                let end = range.end - removed.len();
                let is_prompt = |it: &Entry| !matches!(it.action, ActionKey::Expiry(_));
                entries.splice(end..end, removed.into_iter().take_while(is_prompt));
            }
            Edit::MakeReliable(thread) => {
                for entry in entries.iter_mut().filter(|it| it.thread == Some(*thread)) {
                    entry.omits_fault = is_fault(automaton, entry);
                }
                script.reliable.insert(*thread);
            }
            Edit::RemoveFault(position) => entries[*position].omits_fault = true,
            Edit::RemoveDrift {
                clocks,
                expires_first,
            } => {
                let mut end = entries.len();
                for start in long_delays(candidate).rev().filter(|_| *expires_first) {
                    // After each long delay, move the expiries that belong to no thread, such as those of leases, to the front.
                    entries[start..end].order_by(|it| {
                        it.thread.is_some() || !matches!(it.action, ActionKey::Expiry(_))
                    });
                    end = start;
                }
                for clock in clocks {
                    script.clocks.rates[*clock] = Rate::TRUE;
                }
            }
            Edit::Begin(edge) => entries[0] = Entry::of(automaton, *edge),
        }
        script
    }

    /// How often the replay may search unsuccessfully for missing events. After the removal of a single event, such a search would
    /// only put that event back.
    pub(super) fn allowed_failures(&self) -> usize {
        match self {
            Edit::Remove(Scope::All, range) if range.len() == 1 => 0,
            _ => 2,
        }
    }
}

fn is_fault(automaton: &Automaton, entry: &Entry) -> bool {
    automaton.edges[entry.edge].faults > 0
}

/// The position and thread of each step.
fn steps(entries: &[Entry]) -> impl DoubleEndedIterator<Item = (usize, ThreadId)> {
    let entries = entries.iter().enumerate();
    entries.filter_map(|(position, it)| match it.action {
        ActionKey::Step(thread, _) => Some((position, thread)),
        _ => None,
    })
}

/// The positions of the entries that follow a long delay.
fn long_delays(candidate: &Candidate) -> impl DoubleEndedIterator<Item = usize> + Clone {
    let (times, end) = (&candidate.times, candidate.script.entries.len());
    (0..end).filter(move |it| times[it + 1] - times[*it] > times[end] / LONG_DELAY)
}

/// Lists edits that let a client continue later, or never, from a step at which it may wait for any time.
fn late_starts(automaton: &mut Automaton, candidate: &Candidate) -> Vec<Edit> {
    let entries = &candidate.script.entries;
    let end = entries.len();
    let mut edits = Vec::new();
    for (start, thread) in steps(entries) {
        if has_deadline(automaton, automaton.edges[entries[start].edge].from, thread) {
            continue;
        }
        let delays = long_delays(candidate).filter(|it| *it > start);
        let first = delays.clone().next().unwrap_or(end);
        // Each step is a pair of its position and its thread.
        let later = steps(entries).filter(|it| it.1 == thread && it.0 >= first);
        let ends = later.rev().take(MAX_STARTS).map(|it| it.0);
        let ends = [end].into_iter().chain(ends);
        edits.extend(ends.map(|it| Edit::Remove(Scope::ClientOf(thread), start..it)));
        let ends = delays.rev().take(MAX_STARTS);
        edits.extend(ends.map(|it| Edit::Postpone(thread, start..it)));
    }
    edits
}

/// Removes attempts and renewals: what happens between two steps of a thread from the same statement.
fn rounds(_: &mut Automaton, candidate: &Candidate) -> Vec<Edit> {
    let entries = &candidate.script.entries;
    let mut ranges = Vec::new();
    for (start, thread) in steps(entries) {
        let is_equal = |it: &usize| entries[*it].action == entries[start].action;
        let later = Vec::from_iter((start + 1..entries.len()).filter(is_equal));
        let earlier = (0..start).filter(is_equal).count();
        // Remove all rounds, all but the first round, or an aligned block of 1, 2, 4 or more rounds. `earlier` counts the rounds
        // before this step, and each count is a number of rounds to remove.
        let counts = (1..=later.len()).filter(|it| {
            *it == later.len() && earlier <= 1 || it.is_power_of_two() && earlier % it == 0
        });
        ranges.extend(counts.map(|it| (thread, start..later[it - 1])));
    }
    ranges.order_by(|it| Reverse(it.1.len()));
    let edits = ranges.into_iter().flat_map(|(thread, range)| {
        [Scope::All, Scope::ClientOf(thread), Scope::Thread(thread)]
            .map(|it| Edit::Remove(it, range.clone()))
    });
    edits.collect()
}

/// Lists edits that remove all faults of one thread, and then edits that remove a single fault.
fn faults(automaton: &mut Automaton, candidate: &Candidate) -> Vec<Edit> {
    let entries = &candidate.script.entries;
    let faults = (0..entries.len()).filter(|it| is_fault(automaton, &entries[*it]));
    let threads = automaton.program().threads.keys();
    let threads = threads.map(Edit::MakeReliable);
    threads.chain(faults.map(Edit::RemoveFault)).collect()
}

/// Lists edits that remove the drift of all clocks, of all clocks but one, or of a single clock.
fn drifts(automaton: &mut Automaton, candidate: &Candidate) -> Vec<Edit> {
    let (clocks, rates) = (
        &automaton.program().adversary.clocks.all,
        &candidate.script.clocks.rates,
    );
    let all = (0..rates.len()).filter(|it| rates[*it] != Rate::TRUE && can_be_exact(&clocks[*it]));
    let others = |kept| Vec::from_iter(all.clone().filter(|it| *it != kept));
    let sets = [all.clone().collect()]
        .into_iter()
        .chain(all.clone().map(others));
    let sets = sets.chain(all.clone().map(|it| vec![it]));
    let edits = sets.filter(|it| !it.is_empty()).flat_map(|clocks| {
        [false, true].map(|expires_first| Edit::RemoveDrift {
            clocks: clocks.clone(),
            expires_first,
        })
    });
    edits.collect()
}

/// Lists edits that remove the offsets of all clocks, or of a single clock.
fn offsets(automaton: &mut Automaton, candidate: &Candidate) -> Vec<Edit> {
    if candidate.cost.clock_errors == 0 || candidate.script.entries.is_empty() {
        return Vec::new();
    }
    // The edges of the initial location's first action are the possible choices of offsets.
    let all = automaton.edges_of(INITIAL, 0);
    let event = |edge: EdgeId| &automaton.edges[edge].event;
    let errors = |edge| clock_errors(&automaton.product, Some(event(edge)), &[]);
    // The edges that differ from `edge` in one choice, and have fewer clock errors.
    let better = |edge: EdgeId| {
        let is_close = move |it: &EdgeId| different_choices(event(*it), event(edge)) == 1;
        let close = all.clone().filter(is_close);
        close.filter(move |it| errors(*it) < errors(edge))
    };
    let first = candidate.script.entries[0].edge;
    let best = std::iter::successors(Some(first), |it| better(*it).next()).last();
    let edges = best.into_iter().chain(better(first));
    edges.map(Edit::Begin).collect()
}

fn different_choices(one: &Event, other: &Event) -> usize {
    let [one, other] = [one, other].map(|it| it.choices().into_iter().flatten());
    one.zip(other).filter(|(a, b)| a != b).count()
}

/// Removes an event that is not followed by a step of its thread.
fn single_events(_: &mut Automaton, candidate: &Candidate) -> Vec<Edit> {
    let entries = &candidate.script.entries;
    let is_last =
        |at: &usize| steps(&entries[at + 1..]).all(|it| Some(it.1) != entries[*at].thread);
    let positions = (0..entries.len().saturating_sub(1)).rev().filter(is_last);
    Vec::from_iter(positions.map(|it| Edit::Remove(Scope::All, it..it + 1)))
}
