//! The markers that distinguish cell kinds in a sweep image without colour.
//!
//! A *cell* is one combination of the swept settings, and its *kind* says which violation was found
//! there. A cross marks a stale overwrite, a circle a lost update, a triangle any other violation,
//! and a slash an unknown result.

use plotters::backend::DrawingBackend;
use plotters::coord::Shift;
use plotters::drawing::{DrawingArea, DrawingAreaErrorKind};
use plotters::element::{Circle, PathElement, Polygon};
use plotters::style::Color;

use super::layout::Point;
use super::paint::{INK, line};
use crate::sweep::Kind;

pub(super) type Area<B> = DrawingArea<B, Shift>;
pub(super) type Drawn<B> = Result<(), DrawingAreaErrorKind<<B as DrawingBackend>::ErrorType>>;

pub(super) fn marker<B: DrawingBackend>(
    area: &Area<B>,
    kind: Kind,
    (x, y): Point,
    radius: i32,
) -> Drawn<B> {
    let stroke =
        |from: Point, to: Point| area.draw(&PathElement::new(vec![from, to], line(INK, 1)));
    match kind {
        Kind::Clean => Ok(()),
        Kind::StaleOverwrite => {
            stroke((x - radius, y - radius), (x + radius, y + radius))?;
            stroke((x - radius, y + radius), (x + radius, y - radius))
        }
        Kind::LostUpdate => area.draw(&Circle::new((x, y), radius, line(INK, 1))),
        Kind::Other => {
            let corners = vec![
                (x - radius, y + radius),
                (x + radius, y + radius),
                (x, y - radius),
            ];
            area.draw(&Polygon::new(corners, INK.filled()))
        }
        Kind::Unknown => stroke((x - radius, y + radius), (x + radius, y - radius)),
    }
}
