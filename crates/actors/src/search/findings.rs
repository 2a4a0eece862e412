//! Collects the results of a search of actors, from which the verdicts are derived.
//!
//! A *fact* is something about a state that a verdict can depend on, such as a violation. The search merges sets of clock values, so
//! it can see facts that no real execution has. A fact is therefore *confirmed* only when an execution with exact times reaches it.
//!
//! A property is *vacuous* if the situation that it is about never arises. `Evidence::Held` shows that the situation has arisen
//! without a violation. A *link* holds the messages in flight from one actor to another.

use std::collections::BTreeMap;

use crate::plan::{Plan, Property};
use crate::semantics::failure::Failure;
use crate::semantics::property::{BuiltIn, Evidence};
use crate::semantics::step::Path;
use crate::semantics::world::World;

/// Something about a state that a verdict can depend on. `property` is an index into `Plan::checked`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fact {
    Evidence {
        property: usize,
        evidence: Evidence,
    },
    /// A client has the lease of `server`. If `server` is `None`, the client has a quorum or is in its critical section. Mutual
    /// exclusion is not vacuous if two clients can each get the same thing, even in different executions.
    Holder {
        property: usize,
        server: Option<usize>,
        client: usize,
    },
    Failure(Failure),
    /// A link has too many messages, so the search does not go on from here.
    FullLink,
    /// Steps can repeat for ever from here, without time passing.
    StoppedClock,
}

impl Fact {
    /// All facts of a state, except for a stopped clock.
    pub(super) fn all_of(plan: &Plan, world: &World) -> Vec<Fact> {
        let settings = &plan.machine.settings;
        if let Some(failure) = world.failure.clone().or_else(|| plan.contains(world).err()) {
            return vec![Fact::Failure(failure)];
        }
        let mut facts = Vec::from_iter(plan.full_link(world).map(|_| Fact::FullLink));
        for (property, checked) in plan.checked().enumerate() {
            match checked.evidence(&plan.machine, world) {
                Ok(found) => {
                    facts.extend(found.map(|evidence| Fact::Evidence { property, evidence }));
                }
                Err(failure) => return vec![Fact::Failure(failure)],
            }
            let holder = |server, client| Fact::Holder {
                property,
                server,
                client,
            };
            match checked {
                _ if world.is_beyond_boundary => {}
                Property::BuiltIn(BuiltIn::GrantOverlap) => {
                    for lease in &world.ledger.leases {
                        let server = settings.representative(lease.server);
                        facts.push(holder(Some(server), lease.client));
                    }
                }
                Property::BuiltIn(BuiltIn::DoubleGrant) => {
                    let clients = world.ledger.holders(settings.quorum);
                    facts.extend(clients.map(|client| holder(None, client)));
                }
                Property::BuiltIn(BuiltIn::BeliefOverlap) => {
                    facts.extend(world.ledger.workers().map(|client| holder(None, client)));
                }
                _ => {}
            }
        }
        facts
    }

    /// Whether the fact only shows that a property is not vacuous, or that a condition can hold.
    pub(super) fn is_harmless(&self) -> bool {
        matches!(
            self,
            Fact::Holder { .. }
                | Fact::Evidence {
                    evidence: Evidence::Held,
                    ..
                }
        )
    }

    /// Whether an execution that reaches the fact is a counterexample.
    pub(super) fn is_violation(&self) -> bool {
        matches!(
            self,
            Fact::Failure(Failure::Panic(_))
                | Fact::Evidence {
                    evidence: Evidence::Violated,
                    ..
                }
        )
    }

    fn affects(&self, index: usize) -> bool {
        match self {
            Fact::Evidence { property, .. } | Fact::Holder { property, .. } => *property == index,
            _ => true,
        }
    }
}

/// The facts that have replayed with exact times, each with its execution.
#[derive(Clone, Default)]
pub(crate) struct Confirmed {
    /// For each checked property, the worst evidence.
    pub(crate) evidence: Vec<Option<(Evidence, Path)>>,
    /// For each pair of a property and a server, the client of a confirmed `Fact::Holder`.
    holders: BTreeMap<(usize, Option<usize>), usize>,
    pub(crate) failure: Option<(Failure, Path)>,
    pub(crate) full_link: Option<Path>,
    pub(crate) stopped_clock: Option<Path>,
}

impl Confirmed {
    pub(super) fn new(plan: &Plan) -> Self {
        Confirmed {
            evidence: vec![None; plan.checked().count()],
            ..Confirmed::default()
        }
    }

    pub(super) fn worst(&self, property: usize) -> Option<Evidence> {
        self.evidence[property]
            .as_ref()
            .map(|(evidence, _)| *evidence)
    }

    /// Whether adding the fact would give new information.
    pub(super) fn lacks(&self, fact: &Fact) -> bool {
        match *fact {
            Fact::Evidence { property, evidence } => self.worst(property) < Some(evidence),
            Fact::Holder {
                property,
                server,
                client,
            } => {
                self.worst(property).is_none()
                    && self.holders.get(&(property, server)) != Some(&client)
            }
            Fact::Failure(_) => self.failure.is_none(),
            Fact::FullLink => self.full_link.is_none(),
            Fact::StoppedClock => self.stopped_clock.is_none(),
        }
    }

    pub(super) fn add(&mut self, fact: Fact, path: Path) {
        match fact {
            _ if !self.lacks(&fact) => {}
            Fact::Evidence { property, evidence } => {
                self.evidence[property] = Some((evidence, path));
            }
            Fact::Holder {
                property,
                server,
                client,
            } => {
                // `lacks` has ruled out the same client, so an existing entry means that a second client can be the holder.
                if self.holders.insert((property, server), client).is_some() {
                    self.evidence[property] = Some((Evidence::Held, path));
                }
            }
            Fact::Failure(failure) => self.failure = Some((failure, path)),
            Fact::FullLink => self.full_link = Some(path),
            Fact::StoppedClock => self.stopped_clock = Some(path),
        }
    }

    /// Whether a violation found so far fails the check. A violation is tolerated only once events about the data have been seen.
    pub(crate) fn has_violation(&self, plan: &Plan) -> bool {
        plan.checked().enumerate().any(|(index, property)| {
            self.worst(index) == Some(Evidence::Violated)
                && !(plan.may_tolerate(property.name()) && plan.has_data())
        })
    }

    /// Whether no further state could change a verdict.
    pub(super) fn is_final(&self, plan: &Plan) -> bool {
        let is_decided = |(index, property): (usize, &Property)| match property {
            Property::Sometimes(_) => self.worst(index).is_some(),
            // A check that has failed does not go on to look for work events.
            Property::BuiltIn(BuiltIn::BeliefOverlap) if plan.is_unasked(property) => {
                self.has_violation(plan)
            }
            _ => self.worst(index) == Some(Evidence::Violated),
        };
        self.failure.is_some() || plan.checked().enumerate().all(is_decided)
    }
}

/// How often a fact has appeared without being confirmed.
pub(super) struct Sightings {
    pub(super) count: usize,
    /// The number of states at which a more exact search looks for the fact, or `None` if that search has already run.
    pub(super) refine_at: Option<usize>,
}

#[derive(Default)]
pub(crate) struct Findings {
    pub(crate) confirmed: Confirmed,
    /// Facts that were neither confirmed nor ruled out.
    pub(super) unconfirmed: BTreeMap<Fact, Sightings>,
    /// The limit that stopped the search, with advice.
    pub(crate) limit: Option<String>,
    /// Whether a pass has used up `Plan::states_after_failure`.
    pub(crate) has_stopped_after_failure: bool,
    /// Why the exact search for the unconfirmed facts did not finish.
    pub(crate) exact_limit: Option<String>,
    /// Whether every reachable state was covered, up to the full links.
    pub(crate) is_complete: bool,
    pub(crate) states: usize,
}

impl Findings {
    pub(super) fn covers_everything(&self) -> bool {
        self.is_complete && self.confirmed.full_link.is_none()
    }

    /// Whether an unconfirmed fact could still change the verdict on this property.
    pub(crate) fn is_in_doubt(&self, property: usize) -> bool {
        self.unconfirmed
            .keys()
            .any(|fact| fact.affects(property) && self.confirmed.lacks(fact))
    }
}
