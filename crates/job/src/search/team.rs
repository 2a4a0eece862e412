//! [`Team`]: which job and which piece of work each worker has. All of them start, since a smaller team has its own search.

use std::ops::Range;

use super::goal::Goal;
use super::program::Program;
use crate::job::Trigger;

#[derive(Debug)]
pub(super) struct Team {
    pub members: Vec<Member>,
    /// The workers of each range can swap their states.
    pub alike: Vec<Range<usize>>,
}

#[derive(Clone, Debug)]
pub(super) struct Member {
    pub job: usize,
    /// The workers with the same piece of work. The first gives it its index.
    pub piece: Range<usize>,
    /// For a goal about missed work, the only piece that this one is to miss.
    pub watched: Option<usize>,
}

impl Team {
    /// Whether some team of this size passes the test. It leaves out those that cannot reach the goal, or that have a needless worker.
    pub(super) fn any(program: &Program, size: usize, test: &mut dyn FnMut(&Team) -> bool) -> bool {
        any_with(program, &[], size, test)
    }

    /// Those of this size with only one piece of work.
    pub(super) fn with_one_piece(program: &Program, size: usize) -> impl Iterator<Item = Team> {
        let can_harm = move |job: &usize| {
            program.jobs[*job].can_harm && (size == 1 || program.shares_pieces(*job))
        };
        (0..program.jobs.len()).filter(can_harm).map(move |job| {
            let member = Member {
                job,
                piece: 0..size,
                watched: None,
            };
            Team::new(program, &vec![member; size])
        })
    }

    fn new(program: &Program, members: &[Member]) -> Team {
        let is_interchangeable = |member: &Member| {
            let is_watched = members
                .iter()
                .any(|other| other.watched == Some(member.piece.start));
            member.piece.len() == 1 && member.watched.is_none() && !is_watched
        };
        let are_alike = |one: &Member, next: &Member| {
            one.piece == next.piece
                || one.job == next.job && is_interchangeable(one) && is_interchangeable(next)
        };
        let (mut alike, mut start) = (Vec::new(), 0);
        for group in members.chunk_by(are_alike) {
            alike.extend(
                (program.reductions.sorts_workers && group.len() > 1)
                    .then_some(start..start + group.len()),
            );
            start += group.len();
        }
        Team {
            members: members.to_vec(),
            alike,
        }
    }
}

/// Adds the workers of one piece of work at a time: by their jobs, and in each job the largest pieces first.
fn any_with(
    program: &Program,
    members: &[Member],
    size: usize,
    test: &mut dyn FnMut(&Team) -> bool,
) -> bool {
    let start = members.len();
    if start == size {
        let can_harm = |member: &Member| program.jobs[member.job].can_harm;
        return match program.goal {
            Goal::Circle | Goal::ChangeAfterMiss { .. } => {
                any_watching(program, members, &[], test)
            }
            _ => members.iter().any(can_harm) && test(&Team::new(program, members)),
        };
    }
    let first_job = members.last().map_or(0, |last| last.job);
    let mut jobs = (first_job..program.jobs.len()).filter(|job| program.jobs[*job].is_relevant);
    jobs.any(|job| {
        let previous = members.last().filter(|last| last.job == job);
        let most = match previous {
            Some(_) if program.jobs[job].trigger == Trigger::Schedule => 0,
            Some(previous) => previous.piece.len(),
            None if program.shares_pieces(job) => size,
            None => 1,
        };
        (1..=most.min(size - start)).any(|count| {
            let piece = start..start + count;
            let more = vec![
                Member {
                    job,
                    piece,
                    watched: None
                };
                count
            ];
            any_with(program, &[members, &more].concat(), size, test)
        })
    })
}

/// Extends a chain of pieces, each of which is to miss the next. A circle begins with its first piece in the team.
fn any_watching(
    program: &Program,
    members: &[Member],
    chain: &[usize],
    test: &mut dyn FnMut(&Team) -> bool,
) -> bool {
    let is_circle = program.goal == Goal::Circle;
    let watchers = &chain[..chain.len().saturating_sub(usize::from(!is_circle))];
    if !watchers
        .iter()
        .all(|piece| program.jobs[members[*piece].job].can_harm)
    {
        return false;
    }
    if chain.len() > 1 {
        let mut watching = members.to_vec();
        for (piece, next) in watchers.iter().zip(chain.iter().cycle().skip(1)) {
            let sharers = &mut watching[members[*piece].piece.clone()];
            sharers
                .iter_mut()
                .for_each(|member| member.watched = Some(*next));
        }
        let has_goal = test(&Team::new(program, &watching));
        if has_goal || !is_circle {
            return has_goal;
        }
    }
    let first = chain.first().filter(|_| is_circle).copied().unwrap_or(0);
    let is_free = |index: &usize| members[*index].piece.start == *index && !chain.contains(index);
    let mut free = Vec::from_iter((first..members.len()).filter(is_free));
    free.dedup_by_key(|piece| (members[*piece].job, members[*piece].piece.len()));
    free.into_iter()
        .any(|next| any_watching(program, members, &[chain, &[next]].concat(), test))
}
