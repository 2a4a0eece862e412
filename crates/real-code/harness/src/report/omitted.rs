//! Keeps a report from repeating its *closing block*, which is the summary at its end with the lines `Cause` and `Fix`.

/// What the closing block already says, so that the text above the block can leave it out. The default leaves out nothing.
#[derive(Default)]
pub(super) struct Omitted {
    /// Whether a closing block follows, so that the report is printed in its brief form.
    pub(super) is_brief: bool,
    /// The names of the defects and the failed checks whose cause and fix are in the closing block.
    pub(super) names: Vec<String>,
    /// The text of all causes in the closing block.
    pub(super) causes: String,
    /// The command that repeats the first failure of the closing block.
    pub(super) command: Option<String>,
}
