//! Renders a sweep as an SVG or PNG image, 800 pixels wide.
//!
//! Cell kinds differ in marker and lightness as well as colour, and boundaries are outlined. The font is
//! embedded, so rendering does not depend on installed fonts.

mod draw;
mod error;
mod layout;
mod markers;
mod paint;

use fencepost_trace::escape::markup;
use plotters::backend::{BitMapBackend, SVGBackend};
use plotters::drawing::IntoDrawingArea;

use super::{Grid, sentences};
use error::failed;
use layout::{Layout, axis_name, heading};

pub use error::PictureError;

/// Renders the grid as SVG.
///
/// # Errors
/// If drawing fails.
pub fn svg(grid: &Grid) -> Result<String, PictureError> {
    paint::register_font()?;
    let layout = Layout::of(grid);
    let mut svg = String::new();
    {
        let area = SVGBackend::with_string(&mut svg, layout.size()).into_drawing_area();
        draw::draw(&area, grid, &layout).map_err(failed)?;
        area.present().map_err(failed)?;
    }
    described(&svg, grid).ok_or_else(|| failed("it has no root element"))
}

/// Adds `<title>` and `<desc>` for screen readers, which cannot follow the scattered labels.
fn described(svg: &str, grid: &Grid) -> Option<String> {
    let root = svg.find("<svg ")?;
    let end = root + svg[root..].find('>')?;
    let (before, after) = svg.split_at(end);
    let title = markup(&accessible_title(grid));
    let found = sentences::verdicts(grid).join(" ");
    let found = markup(&sentences::with_spaces(&found));
    Some(format!(
        r#"{before} role="img"><title>{title}</title><desc>{found}</desc>{}"#,
        &after[1..]
    ))
}

fn accessible_title(grid: &Grid) -> String {
    let axes = grid.axes().iter().map(axis_name).collect::<Vec<_>>();
    format!("{}: {}", heading(grid), axes.join(" against "))
}

/// Renders the grid as PNG.
///
/// # Errors
/// If drawing or encoding fails.
pub fn png(grid: &Grid) -> Result<Vec<u8>, PictureError> {
    paint::register_font()?;
    let layout = Layout::of(grid);
    let (width, height) = layout.size();
    let mut pixels = vec![0; width as usize * height as usize * 3];
    {
        let backend = BitMapBackend::with_buffer(&mut pixels, layout.size());
        let area = backend.into_drawing_area();
        draw::draw(&area, grid, &layout).map_err(failed)?;
        area.present().map_err(failed)?;
    }
    encoded(&pixels, layout.size()).map_err(failed)
}

fn encoded(pixels: &[u8], (width, height): (u32, u32)) -> Result<Vec<u8>, png::EncodingError> {
    let mut file = Vec::new();
    let mut encoder = png::Encoder::new(&mut file, width, height);
    encoder.set_color(png::ColorType::Rgb);
    encoder.set_depth(png::BitDepth::Eight);
    let mut writer = encoder.write_header()?;
    writer.write_image_data(pixels)?;
    writer.finish()?;
    Ok(file)
}
