//! Zeno check on packed states: reports a model error if time can never advance without a fault
//! (see [`fencepost_semantics::trap`]).

use fencepost_semantics::property::marks;
use fencepost_semantics::trap::{MESSAGE, Traps};

use super::expand::Expander;
use super::job::Job;
use super::pack::ExpandError;
use super::successors::Successors;

/// How far the first transitions are followed before a full search for a trap.
const GREEDY_STEPS: usize = 8;

/// One worker's check for stopped time.
pub(super) struct TimeCheck {
    dues: Vec<usize>,
    /// Without symmetry reduction.
    successors: Successors,
    traps: Traps<Vec<u64>>,
    current: Vec<u64>,
}

impl TimeCheck {
    /// `None` if the rules cannot stop time.
    pub(super) fn new(job: &Job) -> Option<TimeCheck> {
        let dues = job.rules.recurring_dues();
        (!dues.is_empty()).then(|| TimeCheck {
            dues,
            successors: Successors::new(job),
            traps: Traps::default(),
            current: Vec::new(),
        })
    }

    /// Fails if `state`, which `opened` has just expanded, is in a trap.
    pub(super) fn check(
        &mut self,
        job: &Job,
        state: &[u64],
        opened: &Expander,
    ) -> Result<(), ExpandError> {
        let TimeCheck {
            dues,
            successors,
            traps,
            current,
        } = self;
        let mut is_busy = |state| successors.is_any_due(&job.plan, dues, state);
        // Nearly every state is settled here, by cached lookups.
        if opened
            .steps()
            .any(|(kind, _)| kind.marks & marks::TICK != 0)
            || !is_busy(state)
            || opened
                .steps()
                .any(|(kind, next)| kind.faults == 0 && !is_busy(next))
        {
            return Ok(());
        }
        // Most others leave their urgent actions within a few steps.
        current.clear();
        current.extend(state);
        for _ in 0..GREEDY_STEPS {
            if successors.open(&job.plan, current).is_err() {
                break;
            }
            let Some((_, next)) = successors.steps().find(|(kind, _)| kind.faults == 0) else {
                break;
            };
            current.copy_from_slice(next);
            if !successors.is_any_due(&job.plan, dues, current) {
                return Ok(());
            }
        }
        let trap = traps.find(&state.to_vec(), |state| {
            if !successors.is_any_due(&job.plan, dues, state) {
                return None;
            }
            successors.open(&job.plan, state).ok()?;
            let fault_free = successors.steps().filter(|(kind, _)| kind.faults == 0);
            Some(fault_free.map(|(_, next)| next.to_vec()).collect())
        });
        let mut unpacked = Vec::new();
        let is_cut = |state: &Vec<u64>| {
            job.packing.unpack(state, &mut unpacked);
            job.rules.is_cut(&unpacked)
        };
        match trap.is_some_and(|trap| !trap.iter().any(is_cut)) && job.rules.doubts() == 0 {
            true => Err(ExpandError::Model(MESSAGE.into())),
            false => Ok(()),
        }
    }
}
