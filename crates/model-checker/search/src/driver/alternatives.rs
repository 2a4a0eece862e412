//! The searches that may decide a property more cheaply than a large search, which is suspended for them.
//!
//! - A proof of safety is tried on the [slice without timing](crate::slice), as long as that may make the whole search needless.
//! - With a long lease or timer, it is also tried [in real time](fencepost_language::program::Program::in_real_time), where the length costs nothing.
//! - A proof of progress waits for a short search for a loop.
//!
//! The large search then continues where it was. A small one is never suspended.
//!
//! The *slice* is the model without its timers. The model *in real time* is searched with *zones*, which are sets of timer values, so
//! its size does not depend on the number of ticks in a lease. Both have more executions than the model, so they can only prove
//! properties. A proof of *progress* (liveness) fails if there is a loop that repeats forever, and a *lasso* is a path that ends in
//! such a loop.
//!
//! The `Board` records the searches so far, each as its `Attempt` and its findings. A `Width` names the version of the model that an
//! attempt searches, and a narrower version has fewer executions. A `Turn` is the number of states after which a search is suspended.
//! The *frontier* is the states that wait to be expanded. A property is *open* while it has no verdict, and a *monitor* is the extra
//! state with which a search watches a property.

use fencepost_language::transform::real_time::TICK;
use fencepost_semantics::property::{CheckId, CheckSet};

use super::approximations::Width;
use super::board::{Aim, Attempt, Board, Status};
use super::groups;
use crate::turn::{Size, Turn};

/// Decides when to suspend a search. Returns `None` if no alternative is left for its properties. For the slice and for real time, each
/// turn is a multiple of the size at which the search was last suspended.
pub(super) fn turn(board: &Board, attempt: Attempt) -> Option<Turn> {
    let earlier = board.searches.iter().filter(|(other, _)| {
        other.width == attempt.width && attempt.asked.iter().any(|id| other.asked.contains(id))
    });
    let sizes = earlier.filter_map(|(_, found)| Some(found.suspended?.states));
    let (last, open) = (sizes.max().unwrap_or(0), open(board, attempt));
    // The first search decides most models, which then need no conversion.
    if !board.searches.is_empty() && long_duration(board, open).is_some() {
        Some(Turn::of(board.sizes.before_zones().max(2 * last)))
    } else if may_slice_all(board, open) {
        Some(Turn::of(board.sizes.first_suspension().max(4 * last)))
    } else {
        let has_loop_left = open.iter().any(|id| lacks_loop_search(board, attempt, id));
        has_loop_left.then_some(Turn::of(board.sizes.before_loops()))
    }
}

/// The next alternative to the search that was suspended last.
pub(super) fn next(board: &Board) -> Option<Attempt> {
    let last = last_main_search(board)?;
    let (suspended, found) = &board.searches[last];
    let size = found.suspended?;
    // An alternative may run unless it has itself been suspended since the main search was.
    let has_turn = |width| {
        let mut since = board.searches[last + 1..].iter();
        !since.any(|(attempt, found)| attempt.width == width && found.suspended.is_some())
    };
    let has_waited = size.states > board.sizes.before_loops();
    let on_slice = has_turn(Width::WithoutTiming).then(|| on_slice(board, *suspended, size));
    (on_slice.flatten())
        .or_else(|| has_turn(Width::RealTime).then(|| in_real_time(board, *suspended, size))?)
        .or_else(|| has_waited.then(|| for_loop(board, *suspended))?)
}

/// The properties with which an attempt continues the suspended search. They include those that an alternative has
/// decided, because a new search without their monitors would rarely make up for the lost states.
pub(super) fn continued(board: &Board, attempt: Attempt) -> Option<CheckSet> {
    let (last, found) = &board.searches[last_main_search(board)?];
    let has_liveness = |asked: CheckSet| asked.iter().any(CheckId::is_liveness);
    let is_same = (last.aim, last.width) == (attempt.aim, attempt.width)
        && attempt.asked.iter().all(|id| last.asked.contains(id))
        && has_liveness(attempt.asked) == has_liveness(last.asked);
    (found.suspended.is_some() && is_same).then_some(last.asked)
}

/// Whether an attempt looks for a loop while another search is suspended, whose states it must not displace.
pub(super) fn is_loop_search(board: &Board, attempt: Attempt) -> bool {
    let is_suspended = |last: usize| board.searches[last].1.suspended.is_some();
    attempt.aim == Aim::Counterexample && last_main_search(board).is_some_and(is_suspended)
}

/// Returns the position of the last search that was not an alternative.
fn last_main_search(board: &Board) -> Option<usize> {
    board.searches.iter().rposition(|(attempt, _)| {
        !attempt.width.is_alternative() && attempt.aim != Aim::Counterexample
    })
}

fn may_slice_all(board: &Board, open: CheckSet) -> bool {
    let may_slice = |id| !board.rows[&id].needs_timing && board.programs.may_slice(id);
    !open.is_empty() && open.iter().all(may_slice)
}

/// The ticks of the longest duration, if that is long and the program in real time may prove all these properties.
fn long_duration(board: &Board, open: CheckSet) -> Option<usize> {
    let may_prove =
        |id: CheckId| !board.rows[&id].needs_ticks && !id.is_liveness() && !id.is_user();
    (!open.is_empty() && open.iter().all(may_prove)).then_some(())?;
    let timing = board.programs.real_time()?.timing.as_ref()?;
    let ticks = usize::try_from(timing.longest_stated / TICK).ok()?;
    (ticks >= board.sizes.long_duration()).then_some(ticks)
}

/// Plans the proof in real time. Each state of the suspended search's frontier has about as many ticks to go as the longest duration,
/// so the search with zones gets the time that this many states would take.
fn in_real_time(board: &Board, suspended: Attempt, size: Size) -> Option<Attempt> {
    let asked = open(board, suspended);
    let states = size.frontier.saturating_mul(long_duration(board, asked)?);
    Some(Attempt {
        aim: Aim::Shortcut,
        width: Width::RealTime,
        asked,
        states: None,
        turn: Some(Turn::of(board.sizes.zones_against(states)?)),
        builds_lassos: false,
    })
}

fn open(board: &Board, attempt: Attempt) -> CheckSet {
    (attempt.asked).filter(|id| board.rows[&id].status == Status::Open)
}

/// Plans the proof on the slice. Each monitor gets its own search, because the slice is so small that the combinations of the monitors'
/// states would dominate its size.
fn on_slice(board: &Board, suspended: Attempt, size: Size) -> Option<Attempt> {
    let (slice, asked) = (board.programs.slice()?, open(board, suspended));
    // Long leases make the slice large too. While a proof with zones may avoid that cost, the slice gets at most a quarter of the
    // suspended search's states.
    let most = long_duration(board, asked).map_or(usize::MAX, |_| size.states / 4);
    may_slice_all(board, asked).then(|| Attempt {
        aim: Aim::Shortcut,
        width: Width::WithoutTiming,
        asked: groups::with_one_monitor(&slice.program, asked),
        states: None,
        turn: Some(Turn::against(size).at_most(most)),
        builds_lassos: false,
    })
}

/// Whether a liveness property still needs a search for a loop, because neither this proof nor an earlier search builds its lasso.
fn lacks_loop_search(board: &Board, proof: Attempt, id: CheckId) -> bool {
    let mut searches = board.searches.iter();
    id.is_liveness()
        && !proof.builds_lassos
        && narrowest_open(board, id).can_refute()
        && !searches.any(|(other, _)| other.builds_lassos && other.asked.contains(id))
}

/// Returns the narrowest version of the model in which the property is not yet known to hold.
fn narrowest_open(board: &Board, id: CheckId) -> Width {
    board.programs.after(board.rows[&id].holds_at)
}

fn for_loop(board: &Board, suspended: Attempt) -> Option<Attempt> {
    let open = open(board, suspended).filter(|id| lacks_loop_search(board, suspended, id));
    let first = open.iter().next()?;
    let width = narrowest_open(board, first);
    let asked = open.filter(|id| narrowest_open(board, id) == width);
    Some(Attempt {
        aim: Aim::Counterexample,
        width,
        asked: groups::with_same_lassos(board.programs.program(width), first, asked),
        states: Some(board.sizes.probe()),
        turn: None,
        builds_lassos: true,
    })
}
