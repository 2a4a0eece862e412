//! Compares the writes of a failing run with those of a lone copy, which passes. Nothing here decides a verdict.
//!
//! Most writes differ between two runs, in their tokens and times. So only those count that the failing check can see.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use super::difference::Runs;
use super::excerpt::excerpt;
use super::origin::Origin;
use super::writes::{Targets, Write, WriteKind, writes};
use crate::findings::{Comparison, Difference};
use crate::runner::record::Record;
use crate::schedule::Millis;

/// The writes of copies that run alone.
#[derive(Debug, Default)]
pub(super) struct PassingRuns {
    /// Of one run after which the checks have passed.
    writes: Vec<Write>,
    /// Of all.
    kinds: BTreeSet<WriteKind>,
    /// Those that go on when the work is done.
    routine: BTreeSet<WriteKind>,
}

impl PassingRuns {
    /// The checks have passed after the last of these lone runs.
    pub(super) fn of(records: &[Record], work: Millis) -> PassingRuns {
        let mut runs = Vec::from_iter(records.iter().map(writes));
        let kinds_from = |time: Millis| {
            let writes = runs.iter().flatten().filter(|it| it.point.at.time >= time);
            writes.map(|it| it.kind.clone()).into_set()
        };
        PassingRuns {
            kinds: kinds_from(0),
            routine: kinds_from(work),
            writes: runs.pop().unwrap_or_default(),
        }
    }

    /// A check may read a view or a pattern of keys. Then all work on its servers counts.
    fn as_seen<'a>(&'a self, failing: &'a [Write], seen: &Targets) -> Runs<'a> {
        let is_named = failing.iter().chain(&self.writes).any(|it| seen.names(it));
        let is_seen = |it: &&Write| match is_named {
            true => seen.has(it.point.node, &it.access),
            false => !self.routine.contains(&it.kind) && seen.has_server(it.point.node),
        };
        Runs {
            failing: failing.iter().filter(is_seen).collect(),
            passing: self.writes.iter().filter(is_seen).collect(),
            routine: &self.routine,
        }
    }

    /// `seen` is what the failing check has read. The timeline matters up to step `end`, and has its result in step `result`.
    pub(super) fn compare(
        &self,
        record: &Record,
        seen: &Targets,
        end: usize,
        result: Option<usize>,
    ) -> Comparison {
        let all = writes(record);
        let (runs, outputs) = (self.as_seen(&all, seen), record.outputs.to_vec());
        let Some(mut finding) = runs.first_difference() else {
            return Comparison {
                excerpt: excerpt(record, seen, &[], end, result),
                outputs,
                ..Comparison::default()
            };
        };
        let position = match finding.difference {
            Difference::Missing => end,
            _ => finding.write.position(),
        };
        let (mut end, mut targets) = (position, Targets::of_write(finding.write));
        let mut origin = Origin::second_start(&all, finding.write);
        if finding.difference == Difference::Changed
            && let Some((write, steps, sentence)) = runs.lost_update(record)
        {
            (finding.difference, end) = (Difference::LostUpdate, end.max(write.position()));
            finding.sentence += &format!(" {sentence}");
            origin = Origin::shared_claim(record, seen, steps);
        }
        let origin = origin.or_else(|| Origin::unusual(record, &all, &self.kinds));
        let (mut remarks, mut sentences, mut advice) = (Vec::new(), String::new(), None);
        if let Some(origin) = origin.filter(|it| it.point.at.step + 1 < position) {
            targets.merge(&origin.targets);
            remarks.push((origin.point.at.step + 1, origin.remark));
            (sentences, advice) = (format!(" {}", origin.sentence), origin.advice);
        }
        remarks.push((position, finding.remark));
        Comparison {
            difference: Some(finding.difference),
            sentences: format!("{sentences} {}", finding.sentence),
            excerpt: excerpt(record, &targets, &remarks, end, result),
            remarks,
            advice,
            outputs,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::record::{Access, Exchange, FaultPoint};

    /// Each request is a copy's name and a command. `GET` reads, and `BEGIN` lasts until `COMMIT`.
    fn record(requests: &str) -> Record {
        let (mut record, mut is_open) = (Record::default(), [false; 2]);
        for request in requests.split(", ") {
            let (copy, text) = (usize::from(request.starts_with('B')), &request[2..]);
            let words = Vec::from_iter(text.split(' '));
            let pattern = words[..words.len().min(2)].join(" ");
            is_open[copy] = text == "BEGIN" || is_open[copy] && text != "COMMIT";
            let point = FaultPoint {
                request: u32::try_from(record.steps.len()).unwrap() + 1,
                at: record.moment(),
                ..FaultPoint::start(copy)
            };
            let is_write = words.len() > 1 && words[0] != "GET";
            record.note(Some(copy), text);
            record.exchanges.push(Exchange {
                operations: vec![(0, pattern.clone())],
                accesses: vec![Access {
                    targets: Vec::from_iter(words.get(1).map(|it| (*it).to_owned())),
                    pattern: pattern.clone(),
                    text: text.into(),
                    can_write: is_write,
                }],
                connection: copy,
                is_in_transaction: Some(is_open[copy]),
                ..Exchange::of(point, &pattern, text, is_write)
            });
        }
        record
    }

    fn compare(failing: &str) -> Comparison {
        let passing = record("A SET lock a, A GET n, A SET n 1, A GET n, A SET n 2");
        let (failing, check) = (record(failing), record("A GET n"));
        let runs = PassingRuns::of(&[passing], 1);
        runs.compare(
            &failing,
            &Targets::of(&check.exchanges),
            failing.steps.len(),
            None,
        )
    }

    #[test]
    fn the_first_differing_write_that_the_check_sees_is_marked() {
        for (failing, difference, sentences) in [
            (
                "A SET lock x, B SET lock x, B SET n 1, B SET n 2, A SET n 1",
                Some(Difference::Extra),
                " A's #5, `SET n 1`, repeats B's #3. A passing run has it once.",
            ),
            (
                "A SET n 1, B PUSH queue 1, A SET n 2, B SET n 3",
                Some(Difference::Extra),
                " B's #2 is the first write that a lone copy never sends: `PUSH queue 1`. \
                 A passing run does not have B's #4, `SET n 3`.",
            ),
            (
                "A SET n 1, A BEGIN, A SET n 2",
                Some(Difference::Missing),
                " The write `SET n 2` of a passing run is missing.",
            ),
            (
                "B GET n, A SET n 1, B SET n 5",
                Some(Difference::LostUpdate),
                " B's #3 is `SET n 5`, where a passing run has `SET n 2`. A's #2 comes between B's #1 and #3, which read and write the same data.",
            ),
            (
                "A PUSH taken 1, B PUSH taken 2, B GET n, A SET n 1, B SET n 5",
                Some(Difference::LostUpdate),
                " Both copies go on after the same request, A's #1 and B's #2, and then work at once. \
                 B's #5 is `SET n 5`, where a passing run has `SET n 2`. A's #4 comes between B's #3 and #5, which read and write the same data.",
            ),
            (
                "A PUSH todo job:1234, A SET n job:1234, A DEL todo job:1234, B PUSH todo job:1234, A SET n job:1234",
                Some(Difference::Extra),
                " B's #4, `PUSH todo job:1234`, starts the work on `job:1234` again, as A's #1 did. \
                 A's #5, `SET n job:1234`, repeats A's #2. A passing run does not have it.",
            ),
            (
                "A SET n 1, B GET n, B SET n 5",
                Some(Difference::Changed),
                " B's #3 is `SET n 5`, where a passing run has `SET n 2`.",
            ),
            (
                "A BEGIN, A SET n 1, B BEGIN, B SET n 1, B SET n 2, B COMMIT",
                None,
                "",
            ),
        ] {
            let comparison = compare(failing);
            assert_eq!(
                (comparison.difference, &comparison.sentences[..]),
                (difference, sentences)
            );
        }
    }

    #[test]
    fn a_long_run_is_cut_to_forty_rows_that_keep_the_key() {
        let others = Vec::from_iter((0..200).map(|it| format!("A SET lock {it}"))).join(", ");
        let excerpt = compare(&format!("B SET n 1, {others}, A SET n 1, A SET n 2")).excerpt;
        let texts = Vec::from_iter(excerpt.steps.iter().map(|it| &it.text[..]));
        assert!(texts.len() + excerpt.remarks.len() <= 40);
        assert_eq!([texts[0], texts[texts.len() - 1]], ["SET n 1"; 2]);
        assert_eq!(excerpt.remarks[0].0, texts.len());
    }
}
