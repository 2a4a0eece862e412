//! Symmetry reduction for timed programs: renames interchangeable clients and servers into a standard order.
//!
//! Renaming moves the timers with their ages, so the caller can see where each one went.
//!
//! A *timed* program uses real durations instead of ticks. States that differ only in the names of interchangeable clients or
//! servers behave alike, so a search needs only one of them. A *class* is a set of interchangeable clients or servers, and a
//! *transposition* exchanges two of its members. The standard order sorts the members by their *signature*, a hash of what the
//! state says about a member regardless of its name. A *product* is a program together with the monitors that detect violations.

use fencepost_language::program::{ClientId, Domain, ServiceId, ThreadId};
use smallvec::SmallVec;

use super::countdowns::Countdowns;
use super::settle::reorder_timers;
use super::signature::{Signatures, signatures};
use super::transposition::{Pair, SlotExchange, Transposition, places};
use crate::interpreter::{Product, ProductState};
use crate::next_state::{Owner, Slot};

/// The clients and servers that a program's code and faults treat alike.
#[derive(Clone, Debug, Default)]
pub struct Interchangeable {
    /// Sets of clients, each of which is alone on its node.
    pub clients: Vec<Vec<ClientId>>,
    /// The services whose servers are interchangeable.
    pub services: Vec<ServiceId>,
}

/// A renaming, as a sequence of transpositions of one [`Symmetry`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Permutation(SmallVec<usize, 2>);

impl Permutation {
    /// The numbers of its transpositions, in order.
    #[inline]
    pub fn transpositions(&self) -> &[usize] {
        &self.0
    }
}

impl FromIterator<usize> for Permutation {
    fn from_iter<I: IntoIterator<Item = usize>>(transpositions: I) -> Permutation {
        Permutation(transpositions.into_iter().collect())
    }
}

/// The permutations that preserve the executions and violations of a product.
#[derive(Clone, Debug)]
pub struct Symmetry {
    product: Product,
    classes: Vec<Class>,
    transpositions: Vec<Transposition>,
    slots: Vec<(Owner, usize)>,
}

#[derive(Clone, Debug)]
struct Class {
    domain: Domain,
    members: Vec<u8>,
    /// The number of the class's first transposition. Its transpositions are ordered by their later member, and then by their
    /// earlier member.
    first: usize,
}

impl Symmetry {
    /// Returns `None` if nothing can be renamed. The marks and facts that liveness properties test name clients, so renaming the
    /// clients changes them.
    pub fn new(product: &Product, alike: &Interchangeable) -> Option<Symmetry> {
        let program = &*product.world.program;
        // No renaming is implemented for user properties or for the sides of a partition.
        if program.properties.selected.is_some() || program.adversary.partitions().is_some() {
            return None;
        }
        let clients = alike.clients.iter().map(|class| {
            (
                Domain::Client,
                Vec::from_iter(class.iter().copied().map(u8::from)),
            )
        });
        let servers = alike.services.iter().map(|it| {
            let servers = program.services[*it].servers;
            (Domain::Server(*it), (0..servers).collect())
        });
        let (mut classes, mut transpositions) = (Vec::new(), Vec::new());
        for (domain, members) in clients.chain(servers) {
            let pairs = (0..members.len()).flat_map(|later| (0..later).map(move |it| [it, later]));
            let own = pairs.map(|it| {
                crate::cancel::checkpoint();
                let (domain, members) = (domain.clone(), it.map(|it| members[it]));
                Transposition::new(product, Pair { domain, members })
            });
            if let Some(own) = own.collect::<Option<Vec<_>>>() {
                let first = transpositions.len();
                classes.push(Class {
                    domain,
                    members,
                    first,
                });
                transpositions.extend(own);
            }
        }
        (!classes.is_empty()).then(|| Symmetry {
            product: product.clone(),
            classes,
            transpositions,
            slots: places(product.monitors().slots()),
        })
    }

    /// Whether it renames any client.
    pub fn renames_clients(&self) -> bool {
        self.classes.iter().any(|it| it.domain == Domain::Client)
    }

    /// Permutations from which all others can be composed.
    pub fn generators(&self) -> impl Iterator<Item = Permutation> {
        (0..self.transpositions.len()).map(|it| Permutation([it][..].into()))
    }

    /// The domains whose members it renames, in the order in which it sorts them. A domain can occur several times.
    pub fn domains(&self) -> impl Iterator<Item = &Domain> {
        self.classes.iter().map(|it| &it.domain)
    }

    /// What each transposition does to a vector of these slots; `None` if the slots are not symmetric.
    pub fn exchanges(&self, slots: &[Slot]) -> Option<Vec<SlotExchange>> {
        let pairs = self.transpositions.iter().map(|it| &it.pair);
        pairs.map(|it| SlotExchange::new(it, slots)).collect()
    }

    /// Sorts the members of each class by their signatures, and returns the permutation. `signatures` gets a position
    /// in [`Symmetry::domains`], and `transpose` gets the number of a transposition.
    pub fn sort<S>(
        &self,
        state: &mut S,
        signatures: impl Fn(&S, usize) -> Signatures,
        transpose: impl Fn(&mut S, usize),
    ) -> Permutation {
        let mut permutation = Permutation::default();
        for (position, class) in self.classes.iter().enumerate() {
            let all = signatures(state, position);
            for it in class.sort(|member| all[usize::from(member)]) {
                transpose(state, it);
                permutation.0.push(it);
            }
        }
        permutation
    }

    /// Renames a successor into the standard order, and returns how.
    pub fn normalise(&self, node: &mut ProductState) -> Permutation {
        let program = &*self.product.world.program;
        let permutation = self.sort(
            node,
            |node, class| signatures(program, &self.classes[class].domain, &self.slots, node),
            |node, it| self.transpositions[it].apply(program, node),
        );
        self.finish(&permutation, node);
        permutation
    }

    /// Renames a successor.
    pub fn apply(&self, permutation: &Permutation, node: &mut ProductState) {
        for it in &permutation.0 {
            self.transpositions[*it].apply(&self.product.world.program, node);
        }
        self.finish(permutation, node);
    }

    fn finish(&self, permutation: &Permutation, node: &mut ProductState) {
        if !permutation.0.is_empty() {
            self.rename_timers(permutation, &mut node.state);
            self.product.monitors().sort(&mut node.memory);
        }
    }

    /// Renames and reorders the timers of a state whose other parts have been renamed.
    pub fn rename_timers(&self, permutation: &Permutation, state: &mut impl Countdowns) {
        let program = &*self.product.world.program;
        for transposition in permutation.0.iter().map(|it| &self.transpositions[*it]) {
            let timers = state.timers().iter_mut();
            timers.for_each(|it| transposition.timer(program, it));
        }
        reorder_timers(state, program);
    }

    /// The new name of a thread.
    pub fn thread(&self, permutation: &Permutation, thread: ThreadId) -> ThreadId {
        let pairs = permutation
            .0
            .iter()
            .map(|it| &self.transpositions[*it].pair);
        pairs.fold(thread, |it, pair| {
            pair.thread(&self.product.world.program, it)
        })
    }

    /// The new number of a modelled clock.
    pub fn clock(&self, permutation: &Permutation, clock: u8) -> u8 {
        let swaps = permutation
            .0
            .iter()
            .flat_map(|it| &self.transpositions[*it].clocks);
        let renamed = swaps.fold(usize::from(clock), |it, swap| match *swap {
            (one, other) | (other, one) if it == one => other,
            _ => it,
        });
        u8::try_from(renamed).expect("clocks have 8-bit ids")
    }

    /// The permutation that reverses `undone` and then applies `then`.
    pub fn undo_before(&self, undone: &Permutation, then: &Permutation) -> Permutation {
        let shortest = self.classes.iter().flat_map(|class| {
            class.sort(|member| {
                let all = undone.0.iter().rev().chain(&then.0);
                let pairs = all.map(|it| &self.transpositions[*it].pair);
                let name = pairs.fold(member, |it, pair| pair.member(&class.domain, it));
                class.members.iter().take_while(|it| **it != name).count() as u64
            })
        });
        Permutation(shortest.collect())
    }
}

impl Class {
    /// The transpositions that sort the members by a key.
    fn sort(&self, key: impl Fn(u8) -> u64) -> SmallVec<usize, 2> {
        let mut keys: Signatures = self.members.iter().map(|it| key(*it)).collect();
        let mut transpositions = SmallVec::new();
        for later in (1..keys.len()).rev() {
            let greatest = (0..=later).max_by_key(|it| keys[*it]).unwrap_or(later);
            if greatest != later {
                keys.swap(greatest, later);
                transpositions.push(self.first + later * (later - 1) / 2 + greatest);
            }
        }
        transpositions
    }
}
