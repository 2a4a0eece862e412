//! Counts the findings of an audit, and keeps the earliest findings of each property as examples for the report.
//!
//! A *finding* is a certain or possible violation of a property, and its *culprit* is the event at which the violation is reported. A
//! property is *asked* if the history has the fields that are needed to check it. A *note* is a property whose violations are reported
//! but do not affect the exit code. A *near miss* is a measurement of how close the history came to a violation. A *foreign release*
//! is a release that ends another client's hold of the lock.

use std::collections::BTreeMap;

use super::clocks::{Point, Timeline};
use crate::event::Outcome;
use crate::history::Id;
use crate::property::Property;
use crate::report::{Finding, NearMiss, NearMissKind, PropertyResult, Verdict};
use crate::time::Nanos;

/// A sign that lines are missing or wrong. `Collector::warnings` has the meaning of each kind.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Unmatched {
    Grant,
    Hold,
    Call,
    Write,
    Seq,
    SeqAgainstTime,
    EarlierHold,
}

/// The details of a finding. They are only built for the findings that are kept as examples.
pub(super) struct Evidence {
    pub(super) message: String,
    /// The events that are involved in addition to the culprit.
    pub(super) events: Vec<Id>,
    /// The difference between two clocks that would explain the finding away.
    pub(super) skew: Option<Nanos>,
}

/// The findings of one property.
#[derive(Default)]
struct Tally {
    is_asked: bool,
    is_note: bool,
    violations: usize,
    possible: usize,
    /// The examples, keyed by their verdict, the start of their culprit and the culprit. Certain findings sort before possible
    /// findings.
    earliest: BTreeMap<(Verdict, Point, Id), Evidence>,
}

pub(super) struct Collector<'a> {
    pub(super) timeline: &'a Timeline<'a>,
    /// The most examples that are kept for each property.
    examples: usize,
    tallies: [Tally; Property::ALL.len()],
    /// For each event, the properties that it certainly violates and the properties that it may violate, with one bit for each
    /// property.
    culprits: Vec<(u16, u16)>,
    near_misses: BTreeMap<NearMissKind, NearMiss>,
    /// For each kind, the number of such lines and the first of them.
    unmatched: BTreeMap<Unmatched, (usize, Id)>,
    /// Each release that may have ended another client's grant, with an event of that grant.
    pub(super) foreign_releases: Vec<(Id, Id)>,
}

impl<'a> Collector<'a> {
    pub(super) fn new(timeline: &'a Timeline<'a>, examples: usize) -> Collector<'a> {
        Collector {
            timeline,
            examples,
            tallies: Property::ALL.map(|property| Tally {
                is_note: property == Property::UnlockedWrite,
                ..Tally::default()
            }),
            culprits: vec![(0, 0); timeline.history.len()],
            near_misses: BTreeMap::new(),
            unmatched: BTreeMap::new(),
            foreign_releases: Vec::new(),
        }
    }

    pub(super) fn ask(&mut self, property: Property) {
        self.tallies[property as usize].is_asked = true;
    }

    pub(super) fn is_asked(&self, property: Property) -> bool {
        self.tallies[property as usize].is_asked || self.count(property) > 0
    }

    /// The number of certain and possible findings so far.
    pub(super) fn count(&self, property: Property) -> usize {
        let tally = &self.tallies[property as usize];
        tally.violations + tally.possible
    }

    pub(super) fn is_violated(&self, property: Property) -> bool {
        self.tallies[property as usize].violations > 0
    }

    /// Makes the findings of a property a note, which does not count for the exit code.
    pub(super) fn tolerate(&mut self, property: Property) {
        self.tallies[property as usize].is_note = true;
    }

    pub(super) fn is_violation(&self, property: Property, culprit: Id) -> bool {
        let (violated, _) = self.culprits[culprit as usize];
        violated & 1 << property as u16 != 0
    }

    /// Forgets the findings of a property that is a note. Any later findings of the property count for the exit code.
    pub(super) fn stop_tolerating(&mut self, property: Property) {
        self.tallies[property as usize] = Tally::default();
        let others = !(1 << property as u16);
        for (violated, possible) in &mut self.culprits {
            (*violated, *possible) = (*violated & others, *possible & others);
        }
    }

    /// Adds a finding. Each event counts once as the culprit of a property, with its strongest verdict.
    pub(super) fn add(
        &mut self,
        property: Property,
        verdict: Verdict,
        culprit: Id,
        evidence: impl FnOnce() -> Evidence,
    ) {
        let tally = &mut self.tallies[property as usize];
        let (violated, possible) = &mut self.culprits[culprit as usize];
        let bit = 1 << property as u16;
        let was_possible = *possible & bit != 0;
        match verdict {
            _ if *violated & bit != 0 => return,
            Verdict::Violated => {
                *violated |= bit;
                tally.violations += 1;
                tally.possible -= usize::from(was_possible);
            }
            _ if was_possible => return,
            _ => {
                *possible |= bit;
                tally.possible += 1;
            }
        }
        let key = (verdict, self.timeline.start(culprit), culprit);
        let last = tally.earliest.last_key_value();
        if tally.earliest.len() < self.examples || last.is_some_and(|it| key < *it.0) {
            tally.earliest.insert(key, evidence());
            if tally.earliest.len() > self.examples {
                tally.earliest.pop_last();
            }
        }
    }

    /// Records a near miss if it is the closest of its kind so far.
    pub(super) fn measure(&mut self, kind: NearMissKind, value: Nanos, event: Id) {
        if self.timeline.history.is_untimed || self.timeline.history.logs_only_holds {
            return;
        }
        let event = event as usize;
        let new = NearMiss { kind, value, event };
        let old = self.near_misses.entry(kind).or_insert(new);
        let is_closer = match kind {
            NearMissKind::LongestGap => value > old.value,
            NearMissKind::LeaseLeftAtWrite | NearMissKind::RenewalSlack => value < old.value,
        };
        if is_closer {
            *old = new;
        }
    }

    pub(super) fn unmatched(&mut self, kind: Unmatched, event: Id) {
        let (count, first) = self.unmatched.entry(kind).or_insert((0, event));
        (*count, *first) = (*count + 1, event.min(*first));
    }

    /// Whether two events have the same `seq`, which then cannot be trusted to order them. Also warns if `seq` contradicts the times
    /// of the events. `numbered` has pairs of a `seq` and its event.
    pub(super) fn repeats_seq(&mut self, mut numbered: Vec<(u64, Id)>) -> bool {
        numbered.sort_unstable();
        let repeated = numbered
            .array_windows()
            .find(|[(one, _), (next, _)]| one == next);
        if repeated.is_none() {
            self.compare_with_times(numbered.iter().map(|it| it.1));
        }
        repeated
            .inspect(|[_, (_, id)]| self.unmatched(Unmatched::Seq, *id))
            .is_some()
    }

    /// Warns of each successful event that ends before an earlier event starts, even allowing for skew. The events are sorted by
    /// `seq`.
    fn compare_with_times(&mut self, events: impl Iterator<Item = Id>) {
        let (timeline, mut latest) = (self.timeline, None);
        for event in events.filter(|it| timeline.record(*it).result == Outcome::Ok) {
            if latest.is_some_and(|(start, other)| {
                timeline
                    .end(event)
                    .plus(timeline.skew_between(event, other))
                    < start
            }) {
                self.unmatched(Unmatched::SeqAgainstTime, event);
            }
            latest = latest.max(Some((timeline.start(event), event)));
        }
    }

    pub(super) fn results(&self) -> Vec<PropertyResult> {
        let result = |(property, tally): (Property, &Tally)| {
            let verdict = match tally {
                Tally {
                    violations: 1.., ..
                } => Verdict::Violated,
                Tally { possible: 1.., .. } => Verdict::Possible,
                Tally { is_asked: true, .. } => Verdict::NotSeen,
                _ => Verdict::NotAsked,
            };
            // Only the examples that have the property's overall verdict are reported.
            let kept = tally.earliest.iter().filter(|it| it.0.0 == verdict);
            PropertyResult {
                property,
                verdict,
                is_note: tally.is_note,
                violations: tally.violations,
                possible: tally.possible,
                findings: kept
                    .map(|(key, it)| self.finding(property, key.2, it))
                    .collect(),
            }
        };
        let tallies = Property::ALL.into_iter().zip(&self.tallies);
        tallies.map(result).collect()
    }

    fn finding(&self, property: Property, culprit: Id, evidence: &Evidence) -> Finding {
        let mut events = [&evidence.events[..], &[culprit]].concat();
        let mut message = evidence.message.clone();
        if matches!(property, Property::GrantOverlap | Property::BeliefOverlap)
            && let Some(release) = self.release_between(evidence.events.first(), culprit)
        {
            let (client, place) = (
                self.timeline.client(release),
                self.timeline.history.place(release as usize),
            );
            message += &format!(". {client}'s release at {place} may have freed the lock");
            events.push(release);
        }
        events.sort_by_key(|id| (self.timeline.start(*id), *id));
        events.dedup();
        Finding {
            message,
            events: events.into_iter().map(|id| id as usize).collect(),
            culprit: culprit as usize,
            skew: evidence.skew,
        }
    }

    /// A foreign release of the hold that begins at the event `old`, before the hold that begins at the event `new`.
    fn release_between(&self, old: Option<&Id>, new: Id) -> Option<Id> {
        let (timeline, old) = (self.timeline, *old?);
        let holder = |id: Id| {
            (
                timeline.client_name(id),
                timeline.lock_name(timeline.record(id)),
            )
        };
        let between = timeline.start(old)..=timeline.end(new);
        let mut releases = self.foreign_releases.iter();
        releases.find_map(|&(release, hold)| {
            (holder(hold) == holder(old) && between.contains(&timeline.start(release)))
                .then_some(release)
        })
    }

    pub(super) fn near_misses(&self) -> Vec<NearMiss> {
        self.near_misses.values().copied().collect()
    }

    pub(super) fn warnings(&self) -> Vec<String> {
        let warning = |(kind, (count, first)): (&Unmatched, &(usize, Id))| {
            let what = match kind {
                Unmatched::Grant => "grants without a `release` or `lost`",
                Unmatched::Hold => "`hold` lines without a `drop` or `lost`",
                Unmatched::Call => {
                    "successful renewals, releases or `hold` lines without an \
                     open grant"
                }
                Unmatched::Write => "writes for which the history does not have a grant",
                Unmatched::Seq => {
                    "locks or data whose events are ordered by time, because a \
                     `seq` is repeated"
                }
                Unmatched::SeqAgainstTime => "lines whose `seq` contradicts the times",
                Unmatched::EarlierHold => {
                    "times that a client already held the lock when its \
                     log began"
                }
            };
            let advice = match kind {
                Unmatched::Hold if self.timeline.history.logs_only_holds => {
                    ". A killed process cannot log that it has lost the lock, so the audit \
                     counts it as the holder only until its last line, and would miss a later \
                     overlap"
                }
                Unmatched::SeqAgainstTime => {
                    ". The audit orders the events by `seq`. If `seq` is not the order in which \
                     the store executed them, ignore it with `--map seq=-`"
                }
                _ => "",
            };
            let place = self.timeline.history.place(*first as usize);
            format!("{what}: {count}, first at {place}{advice}")
        };
        self.unmatched.iter().map(warning).collect()
    }
}
