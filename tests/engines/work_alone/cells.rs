//! Compares the safe cells of the rule `reads` with the full search of their rows, on random timed locks.
//!
//! Such a cell is mostly proved in two parts, for unique tokens. That is only sound while `token-work.lock` has every
//! behaviour of `write-work.lock`.

use std::cell::RefCell;
use std::sync::Arc;

use fencepost_check::{
    Cell, CheckPlan, Kind, Options, Proof, Searched, Session, StorageRow, WantedFixes,
};
use fencepost_loader::{HARMS, ModelFile, Override, TokenProof};
use fencepost_search::{Fast, Limits, Verdict};
use fencepost_semantics::property::{Property, PropertyId};
use fencepost_test_support::rng::{Rng, each_seed, seeds};

use crate::runs::session;

/// Enough for the proofs of most rows. A harm takes far fewer.
const MAX_ZONES: usize = 4_000;

/// How a lock chooses its tokens.
#[derive(Clone, Copy, Debug)]
enum Tokens {
    Unique,
    /// Only a release raises the token, so it repeats after a lease has expired.
    RaisedByRelease,
    /// A restart forgets the last token.
    Forgotten,
    /// Only a lease that was never renewed raises the token.
    KeptByRenewal,
}

impl Tokens {
    const ALL: [Tokens; 4] = [
        Tokens::Unique,
        Tokens::RaisedByRelease,
        Tokens::Forgotten,
        Tokens::KeptByRenewal,
    ];
}

/// The lease may be shorter than the work, than a pause, or neither.
fn text(rng: &mut Rng, tokens: Tokens) -> String {
    let (mut counter, mut on_acquire, mut on_release) = ("state", "raise last", "");
    let (mut flag, mut renewal) = ("", "");
    let mut compute = rng
        .one(&["wait 0..2s", "wait 2s", "wait 1s\n  wait 0..1s"])
        .to_owned();
    match tokens {
        Tokens::Unique => {}
        Tokens::RaisedByRelease => {
            (flag, on_release) = ("is-used: yes/no", "is-used = no");
            on_acquire = "if not is-used\n    raise last\n  is-used = yes";
        }
        Tokens::Forgotten => counter = "volatile state",
        Tokens::KeptByRenewal => {
            (flag, on_release) = ("renewed: yes/no", "renewed = no");
            on_acquire = "if not renewed\n    raise last";
            renewal = "operation renew\n  refuse unless owner is caller\n  owner = caller for ttl\n  renewed = yes";
            compute = format!("renew: lock.renew\n  {compute}");
        }
    }
    let ttl = rng.one(&["1s", "5s", "5s"]);
    let after = rng.one(&["", "", "if not succeeds\n      continue"]);
    format!(
        "name = 'random-tokens'
time.step = '100ms'
parameter.ttl = '{ttl}'
service.store = {{ use = 'library/sql', fencing = 'off' }}
storage.restart = 'lock.restart'
[service.lock]
code = '''
{counter}
  last: counter
volatile state
  owner: grant
  {flag}
operation acquire
  refuse unless owner is nobody
  owner = caller for ttl
  {on_acquire}
  return last
{renewal}
operation release
  if owner is caller
    owner = nobody
    {on_release}
'''
[client.worker]
copies = 2
code = '''
thread main
  loop
    wait any
    acquire: want
    retry token = lock.acquire
    hold with token
    work-on-storage(token)
    release: drop
    {after}
    lock.release
procedure compute
  {compute}
'''
"
    )
}

/// The results on the work alone. They are the same for every lock, and take longer than all its rows.
type RuleProofs = RefCell<Vec<Arc<Searched>>>;

fn table(text: &str, proofs: &RuleProofs) -> Vec<StorageRow> {
    let file = ModelFile::parse("model.toml", text).unwrap();
    let options = Options {
        set: vec![Override::parse("resource.fencing=reads").unwrap()],
        property: vec![Property::LostUpdate.into()],
        fixes: WantedFixes::None,
        ..Options::default()
    };
    let start = |_: &fencepost_check::Plans| {
        Ok(Session {
            remembered: proofs.take(),
            ..session()
        })
    };
    let result = fencepost_pipeline::check::<()>(&[&file], &options, start, |_, _| Ok(()));
    let (reports, mut session) = result.unwrap();
    session
        .remembered
        .retain(|known| known.plan.origin != file.origin);
    proofs.replace(session.remembered);
    let Kind::Storage(storage) = reports.checks[0].kind() else {
        panic!("the check has no table")
    };
    storage.rows().to_vec()
}

/// The verdicts on the harms in a search of the row's whole model.
fn full_search(row: &CheckPlan) -> Vec<Verdict> {
    let mut plan = row.clone();
    plan.properties = HARMS.map(PropertyId::from).into();
    (plan.properties).retain(|id| row.model.why_inapplicable(*id).is_none());
    let limits = Limits {
        states: Some(MAX_ZONES),
        ..Limits::default()
    };
    let search = plan.queries()[0].search(&Fast::default(), &limits).unwrap();
    (plan.properties.iter())
        .map(|id| search.verdict(*id))
        .collect()
}

/// The cells of one table that the test has learnt something from.
#[derive(Debug, Default)]
struct Counts {
    /// The cells that are proved for unique tokens, and by the full search too.
    confirmed: usize,
    harmful: usize,
}

fn compare(text: &str, proofs: &RuleProofs) -> Result<Counts, String> {
    let (table, mut counts) = (table(text, proofs), Counts::default());
    for row in &table {
        match row.as_it_is {
            Cell::Holds(proof) => {
                let full = full_search(&row.plan);
                if full
                    .iter()
                    .any(|verdict| verdict.counterexample().is_some())
                {
                    return Err(format!("{:?} is safe, but has a harm\n{text}", row.fault));
                }
                let is_confirmed =
                    proof == Proof::UniqueTokens && full.iter().all(Verdict::is_proof);
                counts.confirmed += usize::from(is_confirmed);
            }
            Cell::Violates(_) => counts.harmful += 1,
            Cell::Undecided | Cell::ForgetsNothing | Cell::Error => {}
        }
    }
    Ok(counts)
}

#[test]
#[ignore = "slow"]
fn no_safe_cell_of_the_token_rule_has_a_harm_in_the_full_search() {
    let proofs = RuleProofs::default();
    for (index, tokens) in (0..).zip(Tokens::ALL) {
        let all = each_seed(seeds(2, 12), |seed| {
            compare(&text(&mut Rng::new(4 * seed + index), tokens), &proofs)
        });
        let confirmed: usize = all.iter().map(|counts| counts.confirmed).sum();
        let is_expected = match tokens {
            Tokens::Unique => confirmed >= 3 * all.len(),
            _ => all.iter().all(|counts| counts.harmful > 0),
        };
        assert!(is_expected, "{tokens:?}: {all:?}");
    }
}

/// A lock whose code does not fit `token-work.lock` is searched in full, which is much slower and gives no error.
#[test]
#[ignore = "slow"]
fn the_work_that_presents_tokens_fits_each_lock_of_the_catalogue() {
    let settings = ["resource.storage=sql", "resource.fencing=reads"];
    let overrides = settings.map(|setting| Override::parse(setting).unwrap());
    let mut count = 0;
    for file in fencepost_catalogue::models() {
        let model = file.model(None, &overrides);
        if model.is_ok_and(|model| model.work_with_unique_tokens().is_some()) {
            let model = file.token_model(None, &overrides, TokenProof::OfLock);
            assert!(model.is_ok(), "{}: {:?}", file.name, model.err());
            count += 1;
        }
    }
    assert!(count >= 8, "{count}");
}
