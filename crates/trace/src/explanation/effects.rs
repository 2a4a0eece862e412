//! Explains violations at the protected resource: stale or unlocked writes, lost updates, false
//! rejections, stale reads and duplicate effects.

use fencepost_language::program::{ClientId, DataId, ThreadId};
use fencepost_semantics::interpreter::{Observation, Provenance};

use super::accepted_write;
use super::client_history::{again, story, story_behind, story_with};
use crate::phrase::{self, interval, listed, paragraph};
use crate::queries::holders;
use crate::{Grant, Step, Trace, refusal, variables};

fn write_at(trace: &Trace, position: usize) -> Option<(ThreadId, DataId)> {
    trace.steps[position]
        .seen
        .iter()
        .find_map(|seen| match seen {
            Observation::Wrote { thread, data, .. } | Observation::WriteRefused(thread, data) => {
                Some((*thread, *data))
            }
            _ => None,
        })
}

pub(super) fn stale_overwrite(trace: &Trace, position: usize) -> Option<String> {
    let (thread, data) = write_at(trace, position)?;
    let writer = trace.client_of(thread);
    let grant = trace.grant_behind(thread, position)?;
    let (newer_write, newer, _) = trace
        .accepted_writes()
        .filter(|(write, _, of)| *write < position && *of == data)
        .filter(|(write, thread, _)| {
            let client = trace.client_of(*thread);
            let other = trace.grant_behind(*thread, *write);
            client != writer && other.is_some_and(|other| other.step > grant.step)
        })
        .last()?;
    Some(paragraph(
        [
            story_behind(trace, thread, position),
            story_with(trace, newer, newer_write),
            write(trace, position, thread, data, true),
        ]
        .into_iter()
        .chain(disjoint(trace)),
    ))
}

pub(super) fn lost_update(trace: &Trace, position: usize) -> Option<String> {
    let (thread, data) = write_at(trace, position)?;
    let program = trace.program();
    let snapshot = snapshot_of(trace, position, thread, data)?;
    let lost: Vec<_> = trace
        .accepted_writes()
        .filter(|(write, by, of)| {
            (snapshot..position).contains(write)
                && program.sender(*by) != program.sender(thread)
                && *of == data
        })
        .map(|(write, by, _)| (write, by))
        .collect();
    let began = |thread: ThreadId, position: usize| {
        let grant = trace.grant_behind(thread, position);
        grant.map(|grant| grant.step)
    };
    let mine = began(thread, position);
    let mut stories = vec![(mine, story_behind(trace, thread, position))];
    let mut explained_lost = Vec::new();
    for (write, by) in last_of_each(&lost) {
        let client = trace.client_of(by);
        let theirs = began(by, write);
        stories.push((theirs, story_with(trace, by, write)));
        // A write before the newer grant needs no explanation.
        if theirs < mine && mine < Some(write) {
            let name = phrase::name(trace.program(), client);
            let why = accepted_write::why(trace, write, by, data);
            explained_lost.push(format!("{name}'s write was accepted because {why}."));
        }
    }
    stories.sort_by_key(|(began, _)| *began);
    let stories = stories.into_iter().map(|(_, story)| story);
    let grant = trace.grant_behind(thread, position);
    let early = grant.and_then(|grant| read_too_early(trace, snapshot, grant, thread, data));
    let says_why = explained_lost.is_empty();
    let losers: Vec<_> = last_of_each(&lost)
        .into_iter()
        .map(|(_, by)| format!("{}'s", phrase::name(trace.program(), trace.client_of(by))))
        .collect();
    if losers.is_empty() {
        return None;
    }
    let updates = if lost.len() == 1 {
        "update is"
    } else {
        "updates are"
    };
    let gone = format!("{} {updates} lost.", listed(&losers));
    let parts = stories
        .chain(early)
        .chain(explained_lost)
        .chain([write(trace, position, thread, data, says_why), gone])
        .chain(disjoint(trace));
    Some(paragraph(parts))
}

pub(super) fn false_rejection(trace: &Trace, position: usize) -> Option<String> {
    let step = &trace.steps[position];
    let (thread, data) = write_at(trace, position)?;
    let writer = trace.client_of(thread);
    let grant = trace.grant_behind(thread, position)?;
    let name = phrase::name(trace.program(), writer);
    let why = refusal::of_data(trace, position, data);
    let why = if why.is_empty() {
        String::new()
    } else {
        format!(" ({why})")
    };
    let written = trace.show(&trace.written(position, thread, data));
    let lease = trace
        .leases_of(grant)
        .first()
        .map(|lease| interval(lease.start, lease.end))?;
    let refused = format!(
        "At tick {} its write of {written} was refused{why}, although nobody had been granted the \
         lock after {name}, and its lease {lease} was still live.",
        step.tick
    );
    let sentences = [story_behind(trace, thread, position), refused];
    Some(paragraph(
        sentences
            .into_iter()
            .chain(who_raised_bar(trace, position, thread, data)),
    ))
}

pub(super) fn unlocked_write(trace: &Trace, position: usize) -> Option<String> {
    let (thread, data) = write_at(trace, position)?;
    let writer = trace.client_of(thread);
    let lock = trace.program().data[usize::from(data)].guard?;
    let holders = holders(trace.program(), trace.before(position), lock);
    let held = match holders.as_slice() {
        [] => "nobody held the lock".to_string(),
        some if some == [writer] => {
            "the lock service still named it as the holder, though its promise was over".to_string()
        }
        some => format!(
            "the lock was held by {}",
            phrase::names(trace.program(), some)
        ),
    };
    Some(paragraph([
        story_behind(trace, thread, position),
        write(trace, position, thread, data, true),
        format!("At that instant {held}."),
    ]))
}

pub(super) fn stale_read(trace: &Trace, position: usize) -> Option<String> {
    let step = &trace.steps[position];
    let (thread, data) = step.seen.iter().find_map(|seen| match seen {
        Observation::Served(thread, data, _) => Some((*thread, *data)),
        _ => None,
    })?;
    let client = trace.client_of(thread);
    let name = phrase::name(trace.program(), client);
    let shown = match trace.memory_before(position, thread, data) {
        Some(memory) => trace.show(memory),
        None => "what it had read".to_string(),
    };
    let now = trace.show(trace.value_before(position, data));
    let (write, by, _) = trace
        .accepted_writes()
        .filter(|(write, _, of)| *write < position && *of == data)
        .last()?;
    let writer = phrase::name(trace.program(), trace.client_of(by));
    Some(paragraph([
        story(trace, client, position),
        format!("At tick {} {name} served {shown}.", step.tick),
        format!(
            "By then the value was {now}: {writer} had written it at tick {}.",
            trace.steps[write].tick
        ),
    ]))
}

pub(super) fn duplicate(trace: &Trace, position: usize) -> Option<String> {
    let program = trace.program();
    let (thread, effect, job) = effect_in(trace, position)?;
    // Job ids are reused once dead, so only the latest match is the same job.
    let first = (0..position).rfind(|earlier| {
        effect_in(trace, *earlier).is_some_and(|(_, other, of)| (other, of) == (effect, job))
    })?;
    let (earlier, ..) = effect_in(trace, first)?;
    let name = phrase::plain(&program.effects[usize::from(effect)]);
    let (one, other) = (trace.client_of(earlier), trace.client_of(thread));
    let who = |client: ClientId| phrase::name(program, client);
    let for_job = match job {
        fencepost_semantics::interpreter::ObservedValue::None => String::new(),
        job => format!(" for {}", variables::shown(program, job)),
    };
    let stories = if one == other {
        vec![story(trace, one, position)]
    } else {
        vec![story(trace, one, first), story(trace, other, position)]
    };
    let twice = format!(
        "{} did {name}{for_job} at tick {}, and {} did it once more at tick {}.",
        who(one),
        trace.steps[first].tick,
        if one == other {
            "it".to_string()
        } else {
            who(other)
        },
        trace.steps[position].tick
    );
    Some(paragraph(stories.into_iter().chain([twice])))
}

fn effect_in(
    trace: &Trace,
    position: usize,
) -> Option<(
    ThreadId,
    u8,
    fencepost_semantics::interpreter::ObservedValue,
)> {
    trace.steps[position]
        .seen
        .iter()
        .find_map(|seen| match seen {
            Observation::Effect {
                thread,
                effect,
                job,
            } => Some((*thread, *effect, *job)),
            _ => None,
        })
}

/// "At tick 12 A wrote 'A', computed from '', which replaced 'B': with fencing off ..."
fn write(trace: &Trace, position: usize, thread: ThreadId, data: DataId, says_why: bool) -> String {
    let step = &trace.steps[position];
    let name = phrase::name(trace.program(), trace.client_of(thread));
    let new = &step.after.values[usize::from(data)];
    let value = trace.show(new);
    let from = match trace.memory_before(position, thread, data) {
        Some(memory) => format!("computed from {}", trace.show(memory)),
        None if is_from_kept(step, thread) => {
            "computed from a snapshot that it had kept".to_string()
        }
        None => "without having read anything".to_string(),
    };
    let before = trace.value_before(position, data);
    let effect = match before {
        before if new.starts_with(before) => "",
        before => &format!(", and that replaced {}", trace.show(before)),
    };
    let why = if says_why {
        format!(
            "; it was accepted because {}",
            accepted_write::why(trace, position, thread, data)
        )
    } else {
        String::new()
    };
    let sent = trace.sent_at(position, thread);
    let does = match sent {
        sent if sent == position => format!("{name} wrote {value}"),
        sent => format!(
            "{name}'s write of {value}, sent at tick {}, arrived",
            trace.steps[sent].tick
        ),
    };
    format!("At tick {} {does}, {from}{effect}{why}.", step.tick)
}

/// Whether a thread's write was computed from a snapshot kept as a value.
fn is_from_kept(step: &Step, thread: ThreadId) -> bool {
    step.seen.iter().any(|seen| {
        matches!(seen, Observation::Wrote { thread: by, from: Provenance::Kept(_), .. } if *by == thread)
    })
}

/// Notes that the writer read before acquiring the lock.
fn read_too_early(
    trace: &Trace,
    snapshot: usize,
    grant: &Grant,
    thread: ThreadId,
    data: DataId,
) -> Option<String> {
    let step = &trace.steps[snapshot];
    (snapshot < grant.step).then(|| {
        format!(
            "{} had read {} at tick {}, before it acquired the lock{}.",
            phrase::name(trace.program(), trace.client_of(thread)),
            trace.show(&step.after.values[usize::from(data)]),
            step.tick,
            again(trace, grant, snapshot)
        )
    })
}

/// The step in which the writer last read or wrote the value.
fn snapshot_of(trace: &Trace, position: usize, thread: ThreadId, data: DataId) -> Option<usize> {
    let sender = |thread: ThreadId| trace.program().sender(thread);
    trace.steps[..position].iter().rposition(|step| {
        step.seen.iter().any(|seen| match seen {
            Observation::Read(by, of) => (sender(*by), *of) == (sender(thread), data),
            Observation::Wrote {
                thread: by,
                data: of,
                ..
            } => (sender(*by), *of) == (sender(thread), data),
            _ => false,
        })
    })
}

/// The last write of each thread.
fn last_of_each(writes: &[(usize, ThreadId)]) -> Vec<(usize, ThreadId)> {
    let is_last = |place: usize, thread: ThreadId| {
        writes[place + 1..]
            .iter()
            .all(|(_, later)| *later != thread)
    };
    writes
        .iter()
        .enumerate()
        .filter(|(place, (_, thread))| is_last(*place, *thread))
        .map(|(_, write)| *write)
        .collect()
}

/// Notes that no leases overlapped, if there were several grants.
fn disjoint(trace: &Trace) -> Option<String> {
    (trace.grants().count() > 1 && trace.leases_are_disjoint())
        .then(|| "All the while no two leases of one server overlapped.".to_string())
}

/// Names the step that last raised the resource's highest seen token.
fn who_raised_bar(
    trace: &Trace,
    position: usize,
    thread: ThreadId,
    data: DataId,
) -> Option<String> {
    let bar = |position: usize| variables::bar(trace.program(), trace.before(position), data);
    let value = bar(position)?;
    let at = (0..position).rfind(|step| bar(*step) < bar(*step + 1))?;
    let step = &trace.steps[at];
    let by = step.thread()?;
    let what = step.seen.iter().find_map(|seen| match seen {
        Observation::Wrote { .. } => Some("write"),
        Observation::Read(..) => Some("read"),
        Observation::Called { .. } => Some("seal"),
        _ => None,
    })?;
    let whose = if trace.client_of(by) == trace.client_of(thread) {
        "its own".to_string()
    } else {
        format!("{}'s", phrase::name(trace.program(), trace.client_of(by)))
    };
    Some(format!(
        "The bar had been raised to {value} by {whose} {what} at tick {}.",
        step.tick
    ))
}
