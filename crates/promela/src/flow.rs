//! From lines with jumps to statements: branches that meet again become blocks, and only loops and
//! what is reached in several ways become jumps.

use std::collections::{BTreeMap, BTreeSet};

use super::Unsupported;
use super::text::{Block, Stmt};

/// How it goes on from a place in code.
pub(super) enum Next<K> {
    /// There.
    To(K),
    /// To the first if it is so, to the second otherwise.
    If(String, K, K),
    /// To any of these.
    Any(Vec<K>),
    /// It does not.
    Done,
}

impl<K: Clone> Next<K> {
    fn all(&self) -> Vec<K> {
        match self {
            Next::To(to) => vec![to.clone()],
            Next::If(_, so, not) => vec![so.clone(), not.clone()],
            Next::Any(ways) => ways.clone(),
            Next::Done => Vec::new(),
        }
    }
}

/// What is done at a place, and how it goes on.
type Place<K> = (Block, Next<K>);

/// The statements from a place on until it is done, which is where they end.
pub(super) fn flow<K: Ord + Clone>(
    start: &K,
    label: &dyn Fn(&K) -> String,
    expand: &mut dyn FnMut(&K) -> Result<Place<K>, Unsupported>,
) -> Result<Block, Unsupported> {
    let mut places: BTreeMap<K, Place<K>> = BTreeMap::new();
    let mut todo = vec![start.clone()];
    while let Some(at) = todo.pop() {
        if places.contains_key(&at) {
            continue;
        }
        let place = expand(&at)?;
        todo.extend(place.1.all());
        places.insert(at, place);
    }
    let mut flow = Flow {
        meets: meets(&places),
        places,
        written: BTreeSet::new(),
        label,
    };
    Ok(flow.write(start, None))
}

struct Flow<'a, K> {
    places: BTreeMap<K, Place<K>>,
    /// The first place behind each that every way comes through.
    meets: BTreeMap<K, Option<K>>,
    written: BTreeSet<K>,
    label: &'a dyn Fn(&K) -> String,
}

impl<K: Ord + Clone> Flow<'_, K> {
    fn write(&mut self, from: &K, until: Option<&K>) -> Block {
        let mut block = Vec::new();
        let mut at = Some(from.clone());
        while let Some(here) = at.take() {
            if Some(&here) == until {
                break;
            }
            if !self.written.insert(here.clone()) {
                block.push(Stmt::Goto((self.label)(&here)));
                break;
            }
            block.push(Stmt::Label((self.label)(&here)));
            let Some((stmts, next)) = self.places.remove(&here) else {
                break;
            };
            block.extend(stmts);
            let meet = self.meets.get(&here).cloned().flatten();
            match next {
                Next::To(to) => at = Some(to),
                Next::If(is_so, so, not) => {
                    let so = self.write(&so, meet.as_ref());
                    let not = self.write(&not, meet.as_ref());
                    block.push(Stmt::If(vec![(is_so, so)], not));
                    at = meet;
                }
                Next::Any(ways) => {
                    let ways = ways
                        .iter()
                        .map(|way| ("true".to_owned(), self.write(way, meet.as_ref())));
                    block.push(Stmt::Any(ways.collect(), Vec::new()));
                    at = meet;
                }
                Next::Done => {}
            }
        }
        block
    }
}

/// For each place, the first behind it that every way comes through; none if that is the end.
fn meets<K: Ord + Clone>(places: &BTreeMap<K, Place<K>>) -> BTreeMap<K, Option<K>> {
    let everything: BTreeSet<K> = places.keys().cloned().collect();
    let mut behind: BTreeMap<K, BTreeSet<K>> = places
        .keys()
        .map(|at| (at.clone(), everything.clone()))
        .collect();
    let mut changes = true;
    while changes {
        changes = false;
        for (at, (_, next)) in places.iter().rev() {
            let mut all: Option<BTreeSet<K>> = None;
            for to in next.all() {
                let of = &behind[&to];
                all = Some(match all {
                    Some(all) => all.intersection(of).cloned().collect(),
                    None => of.clone(),
                });
            }
            let mut all = all.unwrap_or_default();
            all.insert(at.clone());
            if all != behind[at] {
                behind.insert(at.clone(), all);
                changes = true;
            }
        }
    }
    let first = |at: &K| {
        let others: Vec<&K> = behind[at].iter().filter(|other| *other != at).collect();
        // The nearest has all the others behind it.
        let nearest = others
            .iter()
            .find(|near| others.iter().all(|far| behind[*near].contains(*far)));
        nearest.map(|near| (*near).clone())
    };
    places.keys().map(|at| (at.clone(), first(at))).collect()
}
