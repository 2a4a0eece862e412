//! Generates the Promela code that checks `duplicate-effect` for one effect, by recording the jobs for which the effect has
//! happened. An *effect* is an action that cannot be undone, such as sending a mail, and its *job* is the value that says what it
//! was done for.
//!
//! A job from a finite type has a flag. Ids and unbounded counters are kept in weak lists, which drop a job once the
//! model no longer refers to it. Invariant: between transitions, the lists are in descending order.

use fencepost_compiler::ir::Sort;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::next_state::{IDS_PER_POOL, SlotType};
use fencepost_semantics::property::{Jobs, Property};

use super::shared::Context;
use crate::syntax::{Block, Stmt, any, if_else, set, set_max, unknown, when};
use crate::variables::Variables;

/// The number of jobs that one list can hold. If there are more, the exported model reports `unknown` and fails an assertion.
const LIST_LENGTH: usize = 8;

#[derive(Default)]
pub(super) struct Effects {
    /// The flag that records that the effect has happened without a job.
    without_job: Option<String>,
    /// For each job of a finite type: its type, its value and the name of its flag.
    flags: Vec<(Sort, i32, String)>,
    /// For each unbounded type: the type and the names of the variables that form its list. 0 marks an empty entry.
    lists: Vec<(Sort, Vec<String>)>,
    /// The highest counter among the jobs. It stays live, so that a reset counter cannot reuse its rank.
    highest: Option<String>,
}

impl Effects {
    pub(super) fn new(cx: &Context<'_>, effect: u8, variables: &mut Variables) -> Effects {
        let mut effects = Effects::default();
        let Some(jobs) =
            Jobs::of(&cx.uses, effect).filter(|_| cx.asked.contains(Property::DuplicateEffect))
        else {
            return effects;
        };
        let program = cx.program;
        let name = &program.effects[usize::from(effect)];
        effects.without_job = jobs
            .none
            .then(|| variables.number(&format!("{name} done"), 1));

        let mut finite = vec![(Sort::Choice, 0..i32::from(jobs.words))];
        finite.extend(jobs.yes_no.then_some((Sort::YesNo, 0..2)));
        finite.extend(
            jobs.numbers
                .map(|(low, high)| (Sort::Number, low..high + 1)),
        );
        let last_client = cx.clients().last().filter(|_| jobs.clients);
        finite.extend(last_client.map(|it| (Sort::Client, 0..i32::from(it.0) + 1)));
        finite.extend(
            jobs.servers
                .map(|it| (Sort::Server(it), 0..program.services[it].servers.into())),
        );
        let mut unbounded = Vec::from_iter(jobs.ids.then_some((Sort::Id, SlotType::WeakId(0))));
        if let Some(id) = jobs.counters {
            let class = &program.classes[id];
            if class.ranks {
                unbounded.push((Sort::Counter(id), SlotType::WeakRank(id, 1)));
                effects.highest = Some(variables.declare(
                    &format!("highest job of {name}"),
                    0,
                    0,
                    SlotType::Rank(id, 1),
                ));
            } else {
                finite.push((Sort::Counter(id), 1..i32::from(class.bound) + 1));
            }
        }

        for (sort, jobs) in finite {
            effects.flags.extend(jobs.map(|job| {
                (
                    sort,
                    job,
                    variables.number(&format!("{name} done for {job}"), 1),
                )
            }));
        }
        let pools = u32::try_from(program.clients.len() + program.services.len())
            .expect("both counts fit in a byte");
        let max_id = pools * u32::from(IDS_PER_POOL) - 1;
        for (sort, meaning) in unbounded {
            let list = (1..=LIST_LENGTH)
                .map(|it| variables.declare(&format!("{name} job {it}"), max_id, 0, meaning));
            effects.lists.push((sort, list.collect()));
        }
        effects
    }

    pub(super) fn without_job(&self, cx: &Context<'_>) -> Block {
        self.without_job
            .iter()
            .flat_map(|it| test_and_set(cx, it))
            .collect()
    }

    pub(super) fn for_job(&self, cx: &Context<'_>, sort: Sort, job: &str) -> Block {
        if !cx.asked.contains(Property::DuplicateEffect) {
            return Vec::new();
        }
        let untracked = unknown(Cutoff::Jobs.reason());
        let mut block = if let Some((_, list)) = self.lists.iter().find(|it| it.0 == sort) {
            let is_listed = any(list.iter().map(|it| format!("({it} == {job})")));
            let append = list.iter().rfold(untracked, |next, entry| {
                if_else(entry, next, vec![set(entry, job)])
            });
            if_else(
                &is_listed,
                cx.violate(Property::DuplicateEffect, "1"),
                append,
            )
        } else {
            let flags = self.flags.iter().filter(|it| it.0 == sort);
            let branches = flags
                .map(|(_, value, flag)| (format!("({job} == {value})"), test_and_set(cx, flag)));
            vec![Stmt::If(branches.collect(), untracked)]
        };
        if let Sort::Counter(_) = sort {
            block.extend(self.highest.iter().map(|it| set_max(it, job)));
            // A counter that was never raised counts as no job.
            block = if_else(job, block, self.without_job(cx));
        }
        block
    }

    /// Bubble-sorts the lists.
    pub(super) fn sort(&self) -> Block {
        let is_inverted = |pair: &[String]| format!("({} < {})", pair[0], pair[1]);
        let swap = |pair: &[String]| {
            vec![
                set("n_", &pair[0]),
                set(&pair[0], &pair[1]),
                set(&pair[1], "n_"),
            ]
        };
        let loops = self.lists.iter().map(|(_, list)| {
            let pass = list
                .windows(2)
                .flat_map(|it| when(&is_inverted(it), swap(it)));
            Stmt::While(any(list.windows(2).map(is_inverted)), pass.collect())
        });
        loops.collect()
    }
}

fn test_and_set(cx: &Context<'_>, flag: &str) -> Block {
    [
        cx.violate(Property::DuplicateEffect, flag),
        vec![set(flag, 1)],
    ]
    .concat()
}
