//! Selects the verdicts of a check that can be saved in the model file as *expectations*, the
//! entries under `expect` with which later checks are compared.

use fencepost_search::Verdict;
use fencepost_semantics::property::PropertyId;

use crate::Searched;

impl Searched {
    /// Every verdict other than *unknown*, as `expect` spells it.
    ///
    /// # Errors
    /// If the model is incomplete, or if there is no such verdict. The error gives the reasons.
    pub fn recordable(&self) -> Result<Vec<(PropertyId, String)>, String> {
        if let Some(omission) = self.plan.model.omissions.first() {
            return Err(omission.title().to_owned());
        }
        let (mut verdicts, mut reasons) = (Vec::new(), Vec::new());
        for row in self.properties() {
            match &row.verdict {
                Verdict::Unknown(why) => reasons.push(format!("`{}` is unknown ({why})", row.id)),
                _ => verdicts.extend(row.word_to_expect().map(|word| (row.id, word.to_owned()))),
            }
        }
        if verdicts.is_empty() {
            Err(reasons.join("; "))
        } else {
            Ok(verdicts)
        }
    }
}
