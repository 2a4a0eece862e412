//! Tests of trace replay, timelines, SVG images and explanations.

mod audit;
mod pictures;
mod replay;
mod stories;
mod unanswered;
mod walks;
mod worlds;
