//! Distinguishes the tasks that one process runs at the same time under one lock.
//!
//! The audit finds overlaps only between different clients, so each further thread gets a client name of its own. A `Mark` is a log
//! line that a rule of the profile has matched. The meaning `NewHold` is the start of a task, `Idle` says that the process does not
//! hold the lock, and `Drop`, `Lost` and `Demoting` are ends.

use std::collections::{BTreeSet, VecDeque};

use super::Meaning;
use super::log::Mark;
use crate::event::Op;
use crate::history::History;

/// Treats two starts that are followed by two ends as two threads, and makes each thread a client. The marks must belong to one
/// client, and be sorted by time.
pub(super) fn separate(history: &mut History, marks: &mut [Mark]) {
    // First collect in `paired` the indexes of the ends and of the starts that have an end. A start without an end comes from a
    // process that was killed. A line with the same meaning and time as the previous line is a duplicate, and is skipped.
    let (mut starts, mut paired, mut previous) = (Vec::new(), BTreeSet::new(), None);
    for (index, mark) in marks.iter_mut().enumerate() {
        let line = (mark.meaning, history.records[mark.record].start);
        let is_copy = previous.replace(line) == Some(line);
        match mark.meaning {
            _ if is_copy => mark.meaning = Meaning::Skip,
            Meaning::NewHold => starts.push(index),
            Meaning::Idle => starts.clear(),
            Meaning::Event(Op::Drop | Op::Lost) | Meaning::Demoting => {
                paired.extend(starts.pop().into_iter().flat_map(|it| [it, index]));
            }
            _ => {}
        }
    }
    // Then number the threads from 1, and reuse the `free` number of a thread that has ended. Assume that the task that starts first
    // also ends first, so that the allowed clock skew can explain an end that is logged late.
    let (mut running, mut free) = (VecDeque::new(), BTreeSet::new());
    for mark in paired.into_iter().map(|it| &marks[it]) {
        let thread;
        if mark.meaning == Meaning::NewHold {
            thread = free.pop_first().unwrap_or(running.len() + 1);
            running.push_back(thread);
        } else {
            thread = running.pop_front().expect("a paired end follows its start");
            free.insert(thread);
        }
        if thread > 1 {
            let process = history.text(history.records[mark.record].client);
            let client = history.name(&format!("{process} (thread {thread})"));
            history.records[mark.record].client = client;
            history.further_threads.insert(client);
        }
    }
}
