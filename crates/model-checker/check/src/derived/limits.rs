//! How many states each kind of derived check may search. The limits are counts, so the results are repeatable.
//!
//! A *derived check* checks a changed model, for example to test a fix, to try a fault, or to fill a *cell* of a storage's table of
//! faults. A model either counts time in *ticks*, or is *timed* with real durations. A timed search stores *zones* (sets of clock
//! values), which cost more than states, so its limits are lower. In *lockstep*, each thread takes one step per tick. *Progress*
//! means that the clients' work finishes.
//!
//! The numbers trade waiting time against how often a derived check is decided. A check that reaches its limit proves nothing.

use fencepost_search::STATES_PER_ZONE;

use crate::plan::check_plan::CheckPlan;
use crate::verdict::searched::Searched;

/// What a derived check may search, within the user's limits.
#[derive(Clone, Copy, Default)]
pub(crate) struct StateLimit {
    /// The states or zones of each search.
    pub states: usize,
    /// Whether all searches share `states` instead, and count each zone by its [`weight`].
    pub is_total: bool,
    /// In ticks, the states of all searches of one check. The properties that hold in lockstep have no other limit.
    pub per_check: Option<usize>,
    /// If the user limits the states, each search gets an equal share of what is left, among this many.
    pub shares: Option<usize>,
    /// In the next check only, the limit of a search that asks about nothing but progress.
    pub for_progress: Option<usize>,
}

/// Returns `in_ticks` for a model in ticks, and `timed` for a timed model.
fn by_engine<T>(plan: &CheckPlan, in_ticks: T, timed: T) -> T {
    (plan.model.program.timing.as_ref()).map_or(in_ticks, |_| timed)
}

/// Returns the cost of one state or zone of the plan, measured in ordinary states.
pub(super) fn weight(plan: &CheckPlan) -> usize {
    by_engine(plan, 1, STATES_PER_ZONE)
}

/// The limit for one of `attempts` searches that fill a cell in the table of a storage.
pub(crate) fn of_cell(plan: &CheckPlan, attempts: usize) -> StateLimit {
    StateLimit {
        states: by_engine(plan, 800_000, 40_000) / attempts,
        ..StateLimit::default()
    }
}

/// The limit for each fault in the first round of `--try-faults`. It grows with the size of the original check.
pub(crate) fn of_fault(base: &Searched) -> usize {
    let (least, most) = by_engine(&base.plan, (30_000, 1_000_000), (5_000, 50_000));
    (base.statistics().states.saturating_mul(12)).clamp(least, most)
}

/// The limit for each fault in the second round, which the faults with undecided safety share. Each fault gets at most a quarter.
pub(crate) fn of_undecided_fault(base: &Searched, undecided: usize) -> usize {
    by_engine(&base.plan, 28_000_000, 200_000) / undecided.max(4)
}

/// The limit that all searches for the fixes of a model's variants share. The fix of a single configuration never gets less.
pub(crate) const OF_VARIANT_FIXES: StateLimit = StateLimit {
    states: 100_000,
    is_total: true,
    // A search with faster steps follows only one that has finished within the total.
    per_check: Some(6_000_000),
    shares: None,
    for_progress: None,
};

/// How often the searches for the verdict have expanded a state or zone. A zone is expanded again whenever it grows.
fn own_work(plan: &CheckPlan) -> u64 {
    let searches = plan.meter.entries().into_iter();
    let own = searches.filter(|search| search.purposes.is_empty());
    own.map(|search| search.work.states).sum()
}

/// The zones in which the first fix for a harm to a storage may show that the work still finishes. The rule is proved safe
/// without this search, and if it is cut off, the report asks the user to check the fix. Most locks that need more zones also need
/// more than [`of_fix`] allows.
pub(crate) fn of_progress_with_rule(plan: &CheckPlan) -> Option<usize> {
    let applies = plan.model.storage.is_some() && !plan.has_any_clients();
    by_engine(plan, None, applies.then_some(5_000))
}

/// All searches for the fix of one configuration.
pub(crate) fn of_fix(check: &Searched) -> StateLimit {
    let (plan, own) = (&check.plan, check.statistics().states);
    let (least, most) = (OF_VARIANT_FIXES.states, 1_200_000);
    // A fence adds tokens to the state, so a fixed model is often several times as large.
    let grown = own.saturating_mul(by_engine(plan, 10, 5) * weight(plan));
    let states = if plan.model.storage.is_some() {
        // Most rules are proved without the lock, and only progress is left.
        200_000
    } else if by_engine(plan, false, own > 25_000 || own_work(plan) > 200_000) {
        // The maximum would take long, and would rarely be enough for a proof of all properties.
        least
    } else if plan.asked_by_name {
        // Such a check stops at its counterexamples, so its size says little about that of a proof.
        grown.clamp(by_engine(plan, most, 500_000), most)
    } else {
        grown.clamp(least, most)
    };
    StateLimit {
        states,
        // The user should not wait much longer for a fix than for the verdict.
        per_check: Some(own.saturating_mul(4).clamp(2_000_000, 6_000_000)),
        ..OF_VARIANT_FIXES
    }
}
