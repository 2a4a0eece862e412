//! Tells apart the tasks that one process runs at the same time under one lock.

use std::collections::{BTreeSet, VecDeque};

use super::Meaning;
use super::log::Mark;
use crate::event::Op;
use crate::history::History;

/// Two starts and then two ends are two threads, and each becomes a client. The marks are one client's, sorted by time.
pub(super) fn separate(history: &mut History, marks: &mut [Mark]) {
    // A start without an end is that of a killed process.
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
    // The task that starts first ends first. Then the skew can explain an end that is logged late.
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
