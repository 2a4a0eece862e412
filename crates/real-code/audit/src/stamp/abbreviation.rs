//! The abbreviations of time zones that the IANA database, Java and German locales write, with their offsets from UTC.
//!
//! An abbreviation can have several meanings. If it is in `COMMON`, its offset there is its *usual* meaning. The user *confirms* any
//! other meaning by giving a matching zone with `--time-zone`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use crate::time::Nanos;
use crate::zone::{Offset, Zone};

/// The abbreviations that the user does not have to confirm.
const COMMON: &str = "
    -10:00 HST
    -09:00 AKST
    -08:00 AKDT PST
    -07:00 MST PDT
    -06:00 MDT
    -05:00 EST
    -04:00 EDT
    -03:00 BRT
    +00:00 GMT UT UTC WET
    +01:00 BST CET MEZ WEST
    +02:00 CEST EET MESZ SAST
    +03:00 EEST MSK
    +07:00 WIB
    +08:00 AWST HKT SGT
    +09:00 JST KST
    +09:30 ACST
    +10:00 AEST
    +10:30 ACDT
    +11:00 AEDT
    +12:00 NZST
    +13:00 NZDT";

/// The abbreviations that have several meanings, or are so rare that they may not be a zone. `--time-zone` must confirm them.
const OTHERS: &str = "
    -11:00 NUT SST
    -10:00 CKT HAST TAHT
    -09:30 MART
    -09:00 GAMT HADT HDT
    -06:00 CST EAST GALT
    -05:00 ACT CDT COT CST EASST ECT PET
    -04:00 AMT AST BOT CDT CLT GYT PYT VET
    -03:30 NST
    -03:00 ADT ART CLST FKT GFT PMST PYST PYT SRT UYT
    -02:30 NDT
    -02:00 BRST EGT FNT GST PMDT WGT
    -01:00 AZOT CVT EGST WGST
    +00:00 AZOST
    +01:00 IST MET WAT
    +02:00 CAT IST MEST WAT
    +03:00 AST EAT EET IDT TRT
    +03:30 IRST
    +04:00 AMT AZT GET GST MUT RET SAMT SCT
    +04:30 AFT IRDT
    +05:00 ALMT AQTT MVT ORAT PKT QOST QYZT TFT TJT TMT UZT YEKT
    +05:30 IST
    +05:45 NPT
    +06:00 ALMT BDT BST BTT IOT KGT OMST XJT
    +06:30 CCT MMT
    +07:00 CXT HOVT ICT KRAT NOVT
    +08:00 BNT CHOT CST IRKT MYT PHT PST ULAT WITA
    +08:45 ACWST
    +09:00 PWT TLT WIT YAKT
    +10:00 CHST CHUT PGT VLAT
    +10:30 LHST
    +11:00 BST KOST LHDT MAGT NCT NFT PONT SAKT SBT SRET VUT
    +12:00 ANAT FJT GILT MHT NFST NRT PETT TVT WAKT WFT
    +12:45 CHAST
    +13:00 PHOT TKT TOT WSST
    +13:45 CHADT
    +14:00 LINT";

/// In free text, these abbreviations are more likely to be words of the message.
const WORDS: [&str; 12] = [
    "ACT", "BOT", "EAST", "GET", "IOT", "LINT", "MART", "NFT", "NUT", "RET", "SBT", "TOT",
];

/// These abbreviations are also more likely to be words of the message, unless they are in capitals.
const LOWER_CASE_WORDS: [&str; 11] = [
    "AMT", "ART", "AST", "CAT", "COT", "EAT", "MET", "MUT", "PET", "WEST", "WIT",
];

#[derive(Default)]
pub(super) struct Abbreviation {
    name: &'static str,
    usual: Option<Offset>,
    meanings: Vec<Offset>,
}

static ALL: LazyLock<BTreeMap<&str, Abbreviation>> = LazyLock::new(|| {
    let mut all = BTreeMap::<_, Abbreviation>::new();
    for (table, is_usual) in [(COMMON, true), (OTHERS, false)] {
        for (offset, names) in table.lines().filter_map(|it| it.trim().split_once(' ')) {
            let offset = offset.parse().expect("a valid offset");
            for name in names.split(' ') {
                let known = all.entry(name).or_default();
                known.name = name;
                known.usual = known.usual.or(is_usual.then_some(offset));
                known.meanings.push(offset);
            }
        }
    }
    all
});

impl Abbreviation {
    pub(super) fn named(name: &str) -> Option<&'static Abbreviation> {
        let capitals = (2..=5)
            .contains(&name.len())
            .then(|| name.to_ascii_uppercase())?;
        ALL.get(&*capitals)
    }

    pub(super) fn is_also_a_word(&self, has_capitals: bool) -> bool {
        WORDS.contains(&self.name) || !has_capitals && LOWER_CASE_WORDS.contains(&self.name)
    }

    pub(super) fn is_common(&self) -> bool {
        self.usual.is_some()
    }

    pub(super) fn may_mean(&self, offset: Offset) -> bool {
        self.meanings.contains(&offset)
    }

    /// The offset that the abbreviation has in the zone that the user has given. Failing that, returns its usual offset if `is_sure`
    /// says that the word is certainly a zone.
    pub(super) fn offset(
        &self,
        local: Nanos,
        given: Option<Zone>,
        is_sure: bool,
    ) -> Result<Offset, String> {
        let usual = self.usual.filter(|_| is_sure);
        if let (Some(only), [_]) = (usual, &self.meanings[..]) {
            return Ok(only);
        }
        let mut offsets = given
            .into_iter()
            .flat_map(|it| it.offsets_called(self.name, local));
        let confirmed = offsets.find(|it| self.may_mean(*it));
        confirmed.or(usual).ok_or_else(|| {
            let meanings = Vec::from_iter(self.meanings.iter().map(Offset::to_string));
            format!(
                "`{}` may mean {}; give the log's offset or the name of its zone with `--time-zone=FILE=ZONE`",
                self.name,
                meanings.join(" or ")
            )
        })
    }
}
