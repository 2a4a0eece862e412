//! Differential tests of the parallel search against the sequential one, on random [`NextState`]
//! implementations that bypass the compiler.

mod compiled;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use fencepost_language::program::{ClassId, ClientId, ServiceId};
use fencepost_semantics::choice::path_of;
use fencepost_semantics::next_state::{
    AcceptanceCondition, Group, Owner, Slot, SlotSet, SlotType, Slots, TickPart, TransitionLabel,
};
use fencepost_semantics::property::CheckSet;
use fencepost_test_support::effort::scale;
use petgraph::algo::kosaraju_scc;
use petgraph::graph::{DiGraph, NodeIndex};

use super::*;
use crate::Findings;
use crate::plain_search::{self, Cost};
use crate::{Cause, Limit};
use fencepost_semantics::next_state::Checks;
use fencepost_semantics::property::Property;

/// A guarded command of one client on one server.
#[derive(Clone, Debug)]
struct Command {
    guard: Guard,
    effects: Vec<Effect>,
    to: u16,
    faults: u8,
    marks: u32,
}

#[derive(Clone, Copy, Debug)]
enum Guard {
    Always,
    Word(u16),
    Free,
    Mine,
    Newer,
}

#[derive(Clone, Copy, Debug)]
enum Effect {
    /// Sets the global variable.
    Word(u16),
    /// Acquires the server.
    Take,
    Free,
    /// Gives the server a fresh, highest counter value.
    Raise,
    /// Copies the server's counter to the client.
    Copy,
    /// Copies the server's counter to the weak global slot.
    Note,
    Forget,
    Join,
    /// Violates a property if the client's counter is stale.
    CheckFresh(u16),
    /// Conditionally writes a slot without reading it.
    Write(u16),
}

#[derive(Debug)]
struct Random {
    clients: u16,
    servers: u16,
    slots: Vec<Slot>,
    groups: Vec<Group>,
    /// The client, server and command of each group.
    commands: Vec<(u16, u16, Command)>,
    parts: Vec<TickPart>,
    tick_reads: SlotSet,
    urgency_reads: Vec<SlotSet>,
    checks: Checks,
    like_clients: Vec<Vec<ClientId>>,
    like_servers: Vec<ServiceId>,
    derived: Vec<u16>,
    fails: bool,
}

const WORD: u16 = 0;
const MEMBERS: u16 = 1;
const NEWEST: u16 = 2;
const VIOLATED: u16 = 3;
const HOLDERS: u16 = 4;
const FIRST: u16 = 5;
/// Encoding offsets of server and client counters.
const OFFSETS: [u16; 2] = [1, 2];
const FRESH: u16 = 9;
const LOCATIONS: u16 = 4;
/// Larger programs are skipped.
const MAX_STATES: usize = 3_000;

struct Rng(u64);

impl Rng {
    fn next(&mut self) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0.wrapping_mul(0x2545_F491_4F6C_DD1D) >> 33
    }

    fn below(&mut self, bound: u16) -> u16 {
        u16::try_from(self.next() % u64::from(bound)).unwrap()
    }

    fn happens(&mut self, percent: u16) -> bool {
        self.below(100) < percent
    }
}

impl Random {
    fn server(&self, server: u16) -> u16 {
        FIRST + 3 * server
    }

    fn client(&self, client: u16) -> u16 {
        FIRST + 3 * self.servers + 5 * client
    }

    fn new(seed: u64) -> Random {
        let mut rng = Rng(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) | 1);
        (0..5).for_each(|_| _ = rng.below(7));
        let (clients, servers) = (1 + rng.below(3), 1 + rng.below(2));
        let mut random = Random {
            clients,
            servers,
            slots: Vec::new(),
            groups: Vec::new(),
            commands: Vec::new(),
            parts: Vec::new(),
            tick_reads: Vec::new(),
            urgency_reads: Vec::new(),
            checks: Checks {
                asked: CheckSet::EMPTY,
                safety: vec![Property::TokenOrder.into(), Property::StaleOverwrite.into()],
                acceptance: Vec::new(),
                relaxed: Vec::new(),
            },
            like_clients: Vec::new(),
            like_servers: Vec::new(),
            derived: vec![HOLDERS],
            fails: rng.happens(5),
        };
        random.add_slots();
        // Vary the number of words per state.
        for slot in random
            .slots
            .iter_mut()
            .filter(|slot| slot.meaning == SlotType::Plain)
            .skip(2)
        {
            slot.most |= [0, 255, u16::MAX][usize::try_from(seed % 3).unwrap()];
        }
        let commands: Vec<Vec<Command>> = (0..LOCATIONS)
            .map(|_| (0..1 + rng.below(2)).map(|_| command(&mut rng)).collect())
            .collect();
        for client in 0..clients {
            for (location, commands) in (0..).zip(&commands) {
                for command in commands {
                    (0..servers).for_each(|server| random.add(client, server, location, command));
                }
            }
        }
        if clients > 1 {
            random
                .like_clients
                .push((0..u8::try_from(clients).unwrap()).map(ClientId).collect());
        }
        random.like_servers.push(ServiceId(0));
        if rng.happens(50) {
            random.urgency_reads = (0..clients)
                .map(|client| vec![random.client(client), random.client(client) + 1])
                .collect();
        }
        random.add_loop(&mut rng);
        random
    }

    fn add_slots(&mut self) {
        let mut add = |name: String, max, owner, meaning| {
            self.slots.push(Slot {
                name,
                most: max,
                owner,
                meaning,
            });
        };
        add("word".into(), 2, Owner::World, SlotType::Plain);
        add("members".into(), 7, Owner::World, SlotType::Clients);
        add(
            "newest".into(),
            FRESH + 1,
            Owner::World,
            SlotType::WeakRank(ClassId(3), 1),
        );
        add("violated".into(), 3, Owner::World, SlotType::Plain);
        add("holders".into(), 9, Owner::World, SlotType::Plain);
        for server in 0..u8::try_from(self.servers).unwrap() {
            let owner = Owner::Server(ServiceId(0), server);
            add(
                format!("server[{server}].owner"),
                3,
                owner,
                SlotType::Client(1),
            );
            add(format!("server[{server}].left"), 2, owner, SlotType::Plain);
            add(
                format!("server[{server}].number"),
                FRESH + 1,
                owner,
                SlotType::Rank(ClassId(3), OFFSETS[0]),
            );
        }
        for client in 0..u8::try_from(self.clients).unwrap() {
            let owner = Owner::Client(ClientId(client));
            add(
                format!("{client}.location"),
                LOCATIONS - 1,
                owner,
                SlotType::Plain,
            );
            add(format!("{client}.acted"), 1, owner, SlotType::Plain);
            add(format!("{client}.left"), 1, owner, SlotType::Plain);
            add(
                format!("{client}.number"),
                FRESH + 2,
                owner,
                SlotType::Rank(ClassId(3), OFFSETS[1]),
            );
            add(format!("{client}.plain"), 2, owner, SlotType::Plain);
        }
        for server in 0..self.servers {
            self.parts.push(TickPart {
                label: format!("server {server}"),
                slots: vec![self.server(server), self.server(server) + 1],
            });
        }
        for client in 0..self.clients {
            let at = self.client(client);
            self.parts.push(TickPart {
                label: format!("client {client}"),
                slots: vec![at + 1],
            });
            self.tick_reads.extend([at, at + 1]);
        }
    }

    fn add(&mut self, client: u16, server: u16, location: u16, command: &Command) {
        let (c, s) = (self.client(client), self.server(server));
        let mut reads = BTreeSet::from([c, c + 1]);
        let mut writes = BTreeSet::from([c, c + 1, VIOLATED, HOLDERS]);
        match command.guard {
            Guard::Always => {}
            Guard::Word(_) => _ = reads.insert(WORD),
            Guard::Free | Guard::Mine => _ = reads.insert(s),
            Guard::Newer => reads.extend([c + 3, s + 2]),
        }
        for effect in &command.effects {
            match effect {
                Effect::Word(_) => _ = writes.insert(WORD),
                Effect::Take | Effect::Free => writes.extend([s, s + 1]),
                Effect::Raise => _ = writes.insert(s + 2),
                Effect::Copy => {
                    reads.insert(s + 2);
                    writes.insert(c + 3);
                }
                Effect::Note => {
                    reads.insert(s + 2);
                    writes.insert(NEWEST);
                }
                Effect::Forget => _ = writes.insert(c + 3),
                Effect::Join => {
                    reads.insert(MEMBERS);
                    writes.insert(MEMBERS);
                }
                Effect::CheckFresh(_) => reads.extend([c + 3, s + 2]),
                Effect::Write(_) => {
                    reads.insert(WORD);
                    writes.insert(c + 4);
                }
            }
        }
        self.groups.push(Group {
            label: format!("{client} at {location} with {server}"),
            reads: reads.into_iter().collect(),
            writes: writes.into_iter().collect(),
            needs: [(c, location), (c + 1, 0)][..1 + usize::from(location % 2)].to_vec(),
        });
        self.commands.push((client, server, command.clone()));
    }

    fn add_loop(&mut self, rng: &mut Rng) {
        let each = (0..rng.below(3)).map(|_| 1 << rng.below(4)).collect();
        let (with, without) = match rng.below(4) {
            0 => (1, 0),
            1 => (0, 1),
            _ => (0, 0),
        };
        let fair = (0..rng.below(2))
            .map(|_| (1 << rng.below(4), 1 << rng.below(2)))
            .collect();
        self.checks.acceptance.push(AcceptanceCondition {
            property: Property::StuckLock.into(),
            with,
            without,
            never: 1 << rng.below(6),
            each,
            fair,
        });
    }
}

fn command(rng: &mut Rng) -> Command {
    let guard = match rng.below(8) {
        0 => Guard::Word(rng.below(3)),
        1 | 2 => Guard::Free,
        3 => Guard::Mine,
        4 => Guard::Newer,
        _ => Guard::Always,
    };
    let effects = (0..rng.below(4)).map(|_| match rng.below(10) {
        0 => Effect::Word(rng.below(3)),
        1 => Effect::Take,
        2 => Effect::Free,
        3 => Effect::Raise,
        4 | 5 => Effect::Copy,
        6 => Effect::Note,
        7 => [Effect::Forget, Effect::Join][usize::from(rng.below(2))],
        8 => Effect::CheckFresh(1 + rng.below(2)),
        _ => Effect::Write(rng.below(3)),
    });
    Command {
        effects: effects.collect(),
        guard,
        to: rng.below(LOCATIONS),
        faults: rng.happens(20).into(),
        marks: 1 << rng.below(6),
    }
}

impl NextState for Random {
    fn slots(&self) -> &[Slot] {
        &self.slots
    }
    fn groups(&self) -> &[Group] {
        &self.groups
    }
    fn parts(&self) -> &[TickPart] {
        &self.parts
    }
    fn tick_reads(&self) -> &SlotSet {
        &self.tick_reads
    }
    fn initial(&self) -> Vec<u16> {
        let mut state = vec![0; self.slots.len()];
        (0..self.servers).for_each(|server| state[usize::from(self.server(server)) + 2] = 1);
        state
    }
    fn fire(
        &self,
        group: usize,
        state: &Slots,
        visit: &mut dyn FnMut(TransitionLabel, &Slots),
    ) -> Result<(), String> {
        let (client, server, command) = &self.commands[group];
        let (c, s) = (
            usize::from(self.client(*client)),
            usize::from(self.server(*server)),
        );
        let number = |value: u16, offset: u16| value.checked_sub(offset);
        let newer = number(state[s + 2], OFFSETS[0]) > number(state[c + 3], OFFSETS[1]);
        let possible = match command.guard {
            Guard::Always => true,
            Guard::Word(word) => state[usize::from(WORD)] == word,
            Guard::Free => state[s] == 0,
            Guard::Mine => state[s] == client + 1,
            Guard::Newer => newer,
        };
        let mut needs = self.groups[group].needs.iter();
        let fits = needs.all(|(slot, number)| state[usize::from(*slot)] == *number);
        if !possible || !fits || state[c + 1] == 1 {
            return Ok(());
        }
        let mut next = state.to_vec();
        next[c] = command.to;
        next[c + 1] = 1;
        for effect in &command.effects {
            match effect {
                Effect::Word(word) => next[usize::from(WORD)] = *word,
                Effect::Take => (next[s], next[s + 1]) = (client + 1, 2),
                Effect::Free => (next[s], next[s + 1]) = (0, 0),
                Effect::Raise => next[s + 2] = FRESH,
                Effect::Copy => next[c + 3] = state[s + 2] + OFFSETS[1] - OFFSETS[0],
                Effect::Note => next[usize::from(NEWEST)] = state[s + 2],
                Effect::Forget => next[c + 3] = 0,
                Effect::Join => next[usize::from(MEMBERS)] ^= 1 << client,
                Effect::CheckFresh(bit) if newer => next[usize::from(VIOLATED)] |= bit,
                Effect::CheckFresh(_) => {}
                Effect::Write(number) => {
                    if state[usize::from(WORD)] == 0 {
                        next[c + 4] = *number;
                    }
                }
            }
        }
        if self.fails && state[usize::from(WORD)] == 2 && matches!(command.guard, Guard::Word(_)) {
            return Err("this is not done".into());
        }
        self.derive(&mut next);
        let kind = TransitionLabel {
            faults: command.faults,
            marks: command.marks,
        };
        visit(kind, &next);
        if command.effects.len() == 3 {
            next[c] = (command.to + 1) % LOCATIONS;
            visit(kind, &next);
        }
        Ok(())
    }
    fn can_tick(&self, state: &Slots) -> bool {
        !(0..self.clients).any(|client| {
            let at = usize::from(self.client(client));
            state[at] == 1 && state[at + 1] == 0
        })
    }
    fn urgency_reads(&self) -> &[SlotSet] {
        &self.urgency_reads
    }
    fn is_urgent(&self, due: usize, state: &Slots) -> bool {
        let at = usize::from(self.client(u16::try_from(due).unwrap()));
        state[at] == 1 && state[at + 1] == 0
    }
    fn tick(&self, part: usize, state: &mut Slots) {
        let part = u16::try_from(part).unwrap();
        match part.checked_sub(self.servers) {
            Some(client) => state[usize::from(self.client(client)) + 1] = 0,
            None => {
                let at = usize::from(self.server(part));
                state[at + 1] = state[at + 1].saturating_sub(1);
                if state[at + 1] == 0 {
                    state[at] = 0;
                }
            }
        }
        self.derive(state);
    }
    fn tick_kind(&self) -> TransitionLabel {
        TransitionLabel {
            faults: 0,
            marks: 1 << 6,
        }
    }
    fn violated(&self) -> Option<u16> {
        Some(VIOLATED)
    }
    fn facts(&self, state: &Slots) -> u64 {
        let members = u64::from(state[usize::from(MEMBERS)]);
        u64::from(state[usize::from(WORD)] == 0) | u64::from(members == 0) << 1 | members << 2
    }
    fn checks(&self) -> &Checks {
        &self.checks
    }
    fn like_clients(&self) -> &[Vec<ClientId>] {
        &self.like_clients
    }
    fn like_servers(&self) -> &[ServiceId] {
        &self.like_servers
    }
    fn derived(&self) -> &[u16] {
        &self.derived
    }
    fn derive(&self, state: &mut Slots) {
        if self.derived.is_empty() {
            return;
        }
        let taken =
            (0..self.servers).filter(|server| state[usize::from(self.server(*server))] != 0);
        state[usize::from(HOLDERS)] = u16::try_from(taken.count()).unwrap();
    }
}

/// An independent, unoptimised state space over the same model.
struct Naive(Arc<dyn NextState>);

impl Naive {
    fn renamed(&self, state: &Slots) -> Vec<u16> {
        let mut state = state.to_vec();
        let mut numbers: BTreeMap<ClassId, BTreeSet<u16>> = BTreeMap::new();
        for (value, slot) in state.iter().zip(self.0.slots()) {
            if let SlotType::Rank(class, offset) = slot.meaning {
                numbers
                    .entry(class)
                    .or_default()
                    .extend(value.checked_sub(offset));
            }
        }
        for (value, slot) in state.iter_mut().zip(self.0.slots()) {
            let (SlotType::Rank(class, offset) | SlotType::WeakRank(class, offset)) = slot.meaning
            else {
                continue;
            };
            if let Some(number) = value.checked_sub(offset) {
                let known = &numbers[&class];
                let rank = u16::try_from(known.range(..number).count()).unwrap();
                *value = if known.contains(&number) {
                    rank + offset
                } else {
                    0
                };
            }
        }
        state
    }

    fn successors(&self, state: &[u16]) -> Vec<(TransitionLabel, Vec<u16>)> {
        let mut state = state.to_vec();
        state[usize::from(VIOLATED)] = 0;
        let mut all = Vec::new();
        for group in 0..self.0.groups().len() {
            let mut visit =
                |kind: TransitionLabel, next: &Slots| all.push((kind, self.renamed(next)));
            self.0.fire(group, &state, &mut visit).unwrap();
        }
        if self.0.can_tick(&state) {
            let mut next = state.clone();
            (0..self.0.parts().len()).for_each(|part| self.0.tick(part, &mut next));
            all.push((self.0.tick_kind(), self.renamed(&next)));
        }
        all
    }
}

impl fencepost_semantics::space::StateSpace for Naive {
    type State = Vec<u16>;

    fn initial(&self) -> Vec<u16> {
        self.0.initial()
    }
    fn transitions(
        &self,
        state: &Vec<u16>,
    ) -> Vec<fencepost_semantics::space::Transition<Vec<u16>>> {
        self.successors(state).into_iter().map(Ok).collect()
    }
    fn violated(&self, _: &Vec<u16>) -> CheckSet {
        CheckSet::EMPTY
    }
    fn facts(&self, state: &Vec<u16>) -> u64 {
        self.0.facts(state)
    }
    fn acceptance(&self) -> Vec<AcceptanceCondition> {
        self.0.checks().acceptance.clone()
    }
    fn lagged(&self) -> Option<fencepost_language::program::ClassId> {
        None
    }
}

/// Whether an accepting cycle exists, by Kosaraju's algorithm.
fn has_accepting_cycle(
    naive: &Naive,
    space: &plain_search::Explored<Vec<u16>>,
    condition: &AcceptanceCondition,
) -> bool {
    let mut graph = DiGraph::<(), u32, usize>::default();
    (0..space.len()).for_each(|_| _ = graph.add_node(()));
    let may = |number: usize| {
        let facts = naive.0.facts(space.state(number));
        facts & condition.with == condition.with && facts & condition.without == 0
    };
    for from in (0..space.len()).filter(|number| may(*number)) {
        for (kind, next) in naive.successors(space.state(from)) {
            let to = space.number(&next).unwrap();
            if may(to) && kind.faults == 0 && kind.marks & condition.never == 0 {
                graph.add_edge(NodeIndex::new(from), NodeIndex::new(to), kind.marks);
            }
        }
    }
    kosaraju_scc(&graph).into_iter().any(|part| {
        let inside: BTreeSet<_> = part.iter().copied().collect();
        let edges = part.iter().flat_map(|from| graph.edges(*from));
        let marks: Vec<u32> = edges
            .filter(|edge| inside.contains(&petgraph::visit::EdgeRef::target(edge)))
            .map(|edge| *edge.weight())
            .collect();
        let all = marks.iter().fold(0, |all, marks| all | marks);
        let states = part
            .iter()
            .map(|state| naive.0.facts(space.state(state.index())));
        let facts = states.fold(0, |all, facts| all | facts);
        !marks.is_empty()
            && condition.each.iter().all(|each| all & each != 0)
            && condition
                .fair
                .iter()
                .all(|(some, fact)| all & some != 0 || facts & fact != 0)
    })
}

/// Replays a lasso. Returns its cost and the cycle's first state, last state, marks and facts.
fn replay_lasso(
    naive: &Naive,
    choices: &[usize],
    from: usize,
) -> (Cost, Vec<u16>, Vec<u16>, u32, u64) {
    let mut state = naive.0.initial();
    let mut entry = state.clone();
    let (mut cost, mut marks, mut facts) = (Cost::default(), 0, 0);
    for (at, choice) in choices.iter().enumerate() {
        if at == from {
            entry.clone_from(&state);
        }
        let (kind, next) = naive.successors(&state).swap_remove(*choice);
        if at >= from {
            facts |= naive.0.facts(&state);
            marks |= kind.marks;
            assert_eq!(kind.faults, 0);
        }
        cost = expand::after(cost, kind);
        state = next;
    }
    (cost, entry, state, marks, facts)
}

fn search(
    system: &Arc<dyn NextState>,
    threads: usize,
    reductions: Reductions,
) -> Result<Findings, Failure> {
    let parallel = ParallelSearch {
        threads,
        reductions,
    };
    parallel.explore(system, &Limits::default())
}

/// Searches with full symmetry, then without client symmetry if a property stays open.
fn reduced(system: &Arc<dyn NextState>, threads: usize) -> Findings {
    let found = search(system, threads, Reductions::ALL).unwrap();
    if found.open().is_empty() {
        return found;
    }
    let by_name = Reductions {
        clients: false,
        ..Reductions::ALL
    };
    search(system, threads, by_name).unwrap()
}

fn check(seed: u64) -> usize {
    let system: Arc<dyn NextState> = Arc::new(Random::new(seed));
    let naive = Naive(Arc::clone(&system));
    let enough = |progress: crate::Progress| {
        (progress.states > MAX_STATES).then_some(Limit::States(MAX_STATES))
    };
    let explored = plain_search::explore(&naive, enough);
    if explored.as_ref().is_ok_and(|space| space.cut_off.is_some()) {
        return 0; // Too large for the sequential search.
    }
    let Ok(space) = explored else {
        let actual: Vec<_> = [
            (1, Reductions::NONE),
            (2, Reductions::NONE),
            (1, Reductions::ALL),
        ]
        .into_iter()
        .map(|(threads, reductions)| search(&system, threads, reductions).unwrap_err())
        .collect();
        assert!(
            actual.iter().all(|failure| failure.cause == Cause::Model),
            "{actual:?}"
        );
        assert!(
            actual
                .iter()
                .all(|failure| failure.choices == actual[0].choices),
            "{actual:?}"
        );
        return 0;
    };
    let mut known = HashMap::new();
    for threads in [1, 2, 3] {
        let found = search(&system, threads, Reductions::NONE).unwrap();
        assert_eq!(
            found.statistics.states,
            space.len(),
            "seed {seed}, {threads} threads"
        );
        assert_eq!(
            found.statistics.transitions, space.transitions,
            "seed {seed}, {threads} threads"
        );
        compare(&naive, &space, &system, &found, seed);
        for (property, choices) in &found.violations {
            let known = known.entry(*property).or_insert_with(|| choices.clone());
            assert_eq!(known, choices, "seed {seed}, {threads} threads");
        }
    }
    let reduced = self::reduced(&system, 1);
    assert!(reduced.statistics.states <= space.len());
    compare(&naive, &space, &system, &reduced, seed);
    for property in [Property::TokenOrder, Property::StaleOverwrite] {
        assert_eq!(
            known.get(&property.into()),
            reduced.violations.get(&property.into()),
            "seed {seed}"
        );
    }
    let again = self::reduced(&system, 2);
    assert_eq!(
        (
            again.statistics.states,
            again.statistics.transitions,
            again.violations
        ),
        (
            reduced.statistics.states,
            reduced.statistics.transitions,
            reduced.violations
        ),
        "seed {seed}"
    );
    space.len()
}

fn compare(
    naive: &Naive,
    space: &plain_search::Explored<Vec<u16>>,
    system: &Arc<dyn NextState>,
    found: &Findings,
    seed: u64,
) {
    for (bit, property) in (0..).zip([Property::TokenOrder, Property::StaleOverwrite]) {
        let violations = (0..space.len())
            .filter(|number| space.state(*number)[usize::from(VIOLATED)] >> bit & 1 == 1);
        let best = space
            .best(violations)
            .map(|number| path_of(&space.choices(number)));
        let actual = found
            .violations
            .get(&property.into())
            .map(|found| found.choices.clone());
        assert_eq!(actual, best, "seed {seed}, {property:?}");
    }
    let condition = &system.checks().acceptance[0];
    let lasso = found.violations.get(&condition.property);
    assert_eq!(
        lasso.is_some(),
        has_accepting_cycle(naive, space, condition),
        "seed {seed}, {condition:?}"
    );
    if let Some(lasso) = lasso {
        let from = lasso.loop_from.unwrap();
        let indices = Vec::from_iter(
            lasso
                .choices
                .iter()
                .map(|choice| usize::try_from(*choice).unwrap()),
        );
        assert!(from < lasso.choices.len());
        let (_, entry, end, marks, facts) = replay_lasso(naive, &indices, from);
        assert_eq!(entry, end, "seed {seed}");
        assert!(marks & condition.never == 0, "seed {seed}");
        assert!(
            condition.each.iter().all(|each| marks & each != 0),
            "seed {seed}"
        );
        let mut fair = condition.fair.iter();
        assert!(
            fair.all(|(some, fact)| marks & some != 0 || facts & fact != 0),
            "seed {seed}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn matches_the_sequential_search_on_random_systems() {
    let sizes: Vec<_> = (0..scale(12, 150)).map(check).collect();
    let compared = sizes.iter().filter(|states| **states > 0).count();
    assert!(3 * compared > sizes.len(), "{sizes:?}");
    assert!(
        sizes.iter().any(|states| *states > scale(10, 1_000)),
        "{sizes:?}"
    );
}

/// A random system with several families of loops per property, one of them with a fact per client.
fn with_many_loops(seed: u64) -> Random {
    let mut random = Random::new(seed);
    let mut rng = Rng(seed + 1);
    (0..3).for_each(|_| random.add_loop(&mut rng));
    let marks = 1 << rng.below(6);
    let per_client = (0..random.clients).map(|client| AcceptanceCondition {
        property: Property::WorkDone.into(),
        with: 0,
        without: 0,
        never: 1 << (seed % 6),
        each: vec![1 << 6],
        fair: vec![(marks, 4 << client)],
    });
    random.checks.acceptance.extend(per_client);
    random.checks.acceptance[0].property = Property::BeliefWithoutEnd.into();
    // An error or a safety violation would end the search before the loops are compared.
    random.fails = false;
    random.derived.clear();
    for (_, _, command) in &mut random.commands {
        command
            .effects
            .retain(|it| !matches!(it, Effect::CheckFresh(_)));
    }
    random
}

#[test]
#[ignore = "slow"]
fn all_engines_agree_on_properties_with_several_loops() {
    let limits = Limits {
        states: Some(500),
        ..Limits::default()
    };
    let mut verdicts = BTreeSet::new();
    for seed in 0..100 {
        let system: Arc<dyn NextState> = Arc::new(with_many_loops(seed));
        let naive = Naive(Arc::clone(&system));
        let plain =
            crate::plain::search_space(&naive, CheckSet::EMPTY, crate::Until::Complete, &limits)
                .unwrap();
        if plain.limit().is_some() {
            continue;
        }
        let violated: CheckSet = plain.violations.keys().copied().collect();
        for found in [
            search(&system, 1, Reductions::NONE).unwrap(),
            reduced(&system, 2),
        ] {
            assert!(
                found.violations.keys().copied().collect::<CheckSet>() == violated,
                "seed {seed}"
            );
            for (fast, plain) in found.violations.values().zip(plain.violations.values()) {
                assert_eq!(fast.choices, plain.choices, "seed {seed}");
                assert_eq!(fast.loop_from, plain.loop_from, "seed {seed}");
            }
        }
        verdicts.extend(
            system
                .checks()
                .acceptance
                .iter()
                .map(|it| (it.property, violated.contains(it.property))),
        );
    }
    assert_eq!(verdicts.len(), 6, "each property both holds and fails");
}

/// A loopback address whose port was just free.
fn host() -> String {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    listener.local_addr().unwrap().to_string()
}

/// Most of these have no acceptance condition, so that process 0 must fetch the paths instead of searching alone.
fn for_cluster(seed: u64) -> Arc<dyn NextState> {
    let mut random = Random::new(seed);
    if !seed.is_multiple_of(4) {
        random.checks.acceptance.clear();
    }
    Arc::new(random)
}

/// The results of a two-process cluster.
fn search_in_cluster(seeds: std::ops::Range<u64>) -> Vec<Result<Findings, Failure>> {
    let hosts = [host(), host()].join("\n");
    let run_process = |process: usize| {
        let cluster = cluster::Cluster::from_list(&hosts, process).unwrap();
        let session = cluster.meet(2, &Limits::default(), &|_| {}).unwrap();
        let search = |seed| {
            let system = for_cluster(seed);
            let parallel = ParallelSearch {
                threads: 2,
                reductions: Reductions::NONE,
            };
            let found = parallel.explore_together(&system, &Limits::default(), &session);
            found.transpose()
        };
        let found: Vec<_> = seeds.clone().map(search).collect();
        session.finish((process == 0).then_some(0)).unwrap();
        found
    };
    std::thread::scope(|scope| {
        let other = scope.spawn(|| run_process(1));
        let found = run_process(0);
        assert!(other.join().unwrap().iter().all(Option::is_none));
        found.into_iter().flatten().collect()
    })
}

#[test]
#[ignore = "slow"]
fn a_two_process_cluster_matches_a_single_process() {
    let alone = (0..24).map(|seed| search(&for_cluster(seed), 1, Reductions::NONE));
    let both = search_in_cluster(0..24);
    assert_eq!(both.len(), 24);
    let fetched = both.iter().skip(1).step_by(2).flatten();
    assert!(fetched.filter(|it| !it.violations.is_empty()).count() > 1);
    for (one, two) in alone.zip(both) {
        match (one, two) {
            (Ok(one), Ok(two)) => assert_eq!(
                (
                    one.statistics.states,
                    one.statistics.transitions,
                    one.statistics.depth,
                    one.violations
                ),
                (
                    two.statistics.states,
                    two.statistics.transitions,
                    two.statistics.depth,
                    two.violations
                )
            ),
            (one, two) => assert_eq!(
                one.map_err(|failure| failure.choices).err(),
                two.map_err(|failure| failure.choices).err()
            ),
        }
    }
}

#[test]
fn a_reached_limit_is_reported() {
    let system: Arc<dyn NextState> = Arc::new(Random::new(0));
    for limits in [
        Limits {
            states: Some(100),
            ..Limits::default()
        },
        Limits {
            memory: Some(1),
            ..Limits::default()
        },
        Limits {
            time: Some(std::time::Duration::ZERO),
            ..Limits::default()
        },
    ] {
        for threads in [1, 2] {
            let parallel = ParallelSearch {
                threads,
                reductions: Reductions::NONE,
            };
            let found = parallel.explore(&system, &limits).unwrap();
            assert!(
                found.limit().is_some() && found.may_be_suboptimal,
                "{limits:?}"
            );
        }
    }
}
