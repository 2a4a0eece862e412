//! Fifteen call sites of locks in public programs, restated as jobs in `sites.tsv`.
//!
//! The verdicts are model-labelled, from reading the programs. The column `fix` has the fix that was judged possible to build.

use super::fixes::assert_advice_holds;
use super::{json, texts};

#[test]
#[ignore = "slow"]
fn every_call_site_gets_its_verdicts_and_its_fix() {
    for line in include_str!("sites.tsv").lines().skip(1) {
        let [site, _, job, none, lost_lock, crash, fix] = Vec::from_iter(line.split('\t'))[..]
        else {
            panic!("`{line}` does not have seven columns");
        };
        let run = json(job, "");
        assert!(run["omissions"].is_null(), "{site}");
        let rows = run["job"]["rows"].as_array().unwrap();
        let verdicts = [0, 1, 2].map(|index| match rows[index]["as_it_is"].as_str().unwrap() {
            word @ ("safe" | "undecided") => word,
            _ => "unsafe",
        });
        assert_eq!(verdicts, [none, lost_lock, crash], "{site}");
        let printed = run["job"]["fix"].get("jobs").map(texts);
        assert_eq!(printed.unwrap_or(vec!["-"]).join(" | "), fix, "{site}");
        assert_advice_holds(&run);
    }
}
