//! Keeps a report from repeating its closing block.

/// What the closing block has, so that the text above it leaves it out. The default is a complete report.
#[derive(Default)]
pub(super) struct Omitted {
    pub(super) is_brief: bool,
    /// The defects and checks whose cause and repair it has.
    pub(super) names: Vec<String>,
    pub(super) causes: String,
    pub(super) command: Option<String>,
}
