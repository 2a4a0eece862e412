//! Colours, font and text styles of sweep images.

use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters::style::{
    Color, FontStyle, FontTransform, IntoFont, RGBColor, ShapeStyle, TextStyle,
    register_font as register,
};

use super::error::{PictureError, failed};
use crate::sweep::Kind;

/// A generic family, so that any SVG viewer has a matching font.
const FAMILY: &str = "sans-serif";

pub(super) const PAPER: RGBColor = RGBColor(255, 255, 255);
pub(super) const TEXT: RGBColor = RGBColor(26, 26, 26);
pub(super) const INK: RGBColor = RGBColor(0, 0, 0);

/// Font sizes, in pixels.
pub(super) const TITLE: i32 = 21;
pub(super) const BODY: i32 = 16;

/// The colour of a cell with this kind of result. The colours are from the Okabe-Ito palette for
/// colour-blind readers, and differ in lightness too.
pub(super) fn background(kind: Kind) -> RGBColor {
    match kind {
        Kind::Clean => RGBColor(240, 240, 236),
        Kind::LostUpdate => RGBColor(240, 228, 66),
        Kind::StaleOverwrite => RGBColor(213, 94, 0),
        Kind::Other => RGBColor(86, 180, 233),
        Kind::Unknown => RGBColor(190, 190, 190),
    }
}

pub(super) fn register_font() -> Result<(), PictureError> {
    register(FAMILY, FontStyle::Normal, dejavu::sans::regular())
        .map_err(|_| failed("its font is broken"))
}

/// How text is positioned relative to its anchor point.
#[derive(Clone, Copy, Debug)]
pub(super) enum Anchor {
    /// The point is at the left edge of the text, half-way up.
    Left,
    /// The point is at the right edge of the text, half-way up.
    Right,
    /// The text is centred below the point.
    Below,
    /// Rotated to read upwards, and centred on the point.
    Upwards,
}

pub(super) fn text_style(size: i32, anchor: Anchor) -> TextStyle<'static> {
    let font = (FAMILY, size).into_font();
    let (font, horizontal, vertical) = match anchor {
        Anchor::Left => (font, HPos::Left, VPos::Center),
        Anchor::Right => (font, HPos::Right, VPos::Center),
        Anchor::Below => (font, HPos::Center, VPos::Top),
        Anchor::Upwards => (
            font.transform(FontTransform::Rotate270),
            HPos::Center,
            VPos::Center,
        ),
    };
    font.color(&TEXT).pos(Pos::new(horizontal, vertical))
}

pub(super) fn line(color: RGBColor, width: u32) -> ShapeStyle {
    color.stroke_width(width)
}
