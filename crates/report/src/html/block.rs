//! The closing block on a page.

use std::fmt::Write as _;

use fencepost_check::Conclusion;
use fencepost_trace::escape::markup;

use super::parts::prose;
use crate::block::Block;

pub(super) fn html(block: &Block) -> String {
    let class = match block.conclusion {
        Conclusion::Holds => "holds",
        Conclusion::Fails | Conclusion::Mistaken => "fails",
        Conclusion::Unknown => "unknown",
    };
    let mut html = format!("<dl class=\"closing {class}\">");
    for (label, items) in [
        (block.label, std::slice::from_ref(&block.result)),
        ("Cause", &block.cause),
        ("Fix", &block.fix),
        ("Replay", &block.replay),
        ("Warning", &block.warnings),
        ("Scope", &block.scope),
    ] {
        if !items.is_empty() {
            let _ = write!(html, "<dt>{}</dt>", markup(label));
            html.extend(items.iter().map(|it| format!("<dd>{}</dd>", prose(it))));
        }
    }
    html + "</dl>\n"
}
