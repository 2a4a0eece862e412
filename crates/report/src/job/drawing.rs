//! Draws a path of jobs for a page, with a lane for each worker and for each thing that the jobs touch.

use fencepost_job::{Frame, LineKind, Playback};
use fencepost_trace::svg::Diagram;
use fencepost_trace::svg::recorded::{Kind, Step, diagram_within};

pub(super) fn kind(kind: LineKind) -> Kind {
    match kind {
        LineKind::Plain => Kind::Plain,
        LineKind::Lock => Kind::Hold,
        LineKind::Unlock => Kind::Drop,
        LineKind::Refused => Kind::Refused,
        LineKind::Fault => Kind::Fault,
    }
}

/// One numbered row for each frame, and then the `ending`.
pub(crate) fn diagram(playback: &Playback, ending: &[Step], width: f64) -> Diagram {
    let row = |(number, frame): (usize, &Frame)| {
        // A fault changes the lock without a request.
        let touched = frame
            .touched
            .iter()
            .filter(|_| frame.kind != LineKind::Fault);
        let mut lanes = touched.map(|(thing, _)| thing.clone());
        Step {
            time: number.to_string(),
            client: frame.worker.clone(),
            server: lanes.next(),
            further_servers: lanes.collect(),
            ends_hold: frame.ends_attempt,
            ..Step::new(kind(frame.kind), frame.with_effects())
        }
    };
    let rows = (1..)
        .zip(&playback.frames)
        .map(row)
        .chain(ending.iter().cloned());
    diagram_within(&Vec::from_iter(rows), &playback.things, width)
}
