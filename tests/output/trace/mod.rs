//! Tests of trace replay, timelines, SVG images and explanations.

mod audit;
mod causes;
mod code_listing;
mod explanations;
mod fixtures;
mod random_paths;
mod replay;
mod strip;
mod svg;
mod unanswered;
