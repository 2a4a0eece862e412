//! The HTML report in Chromium: content, navigation, printing and small screens.

use fencepost_check::CheckResult;
use fencepost_report::Results;
use fencepost_report::formats::files;
use fencepost_report::{TraceFormat, html};
use tempfile::NamedTempFile;

use super::chrome::Chrome;
use crate::runs::{checked, hostile, invocation, long_run};

/// The number of tables and drawings that scroll sideways.
const CUT: &str = "[...document.querySelectorAll('.scroll')].filter(it => it.scrollWidth > it.clientWidth).length";
/// The visible texts of drawings that are smaller than 10.5 pixels.
const TINY: &str = "[...document.querySelectorAll('.shown svg')]
    .filter(it => it.checkVisibility() && 12 * it.getScreenCTM().a < 10.5).map(it => it.textContent)";

/// The page on disk, and its address.
fn on_disk(runs: &[CheckResult]) -> (NamedTempFile, String) {
    written(
        ".html",
        &html::render(Results::of_models(runs), &invocation()).unwrap(),
    )
}

fn written(suffix: &str, text: &str) -> (NamedTempFile, String) {
    let file = tempfile::Builder::new().suffix(suffix).tempfile().unwrap();
    std::fs::write(file.path(), text).unwrap();
    let address = format!("file://{}", file.path().display());
    (file, address)
}

fn step(chrome: &Chrome) -> String {
    chrome.text("document.querySelector('.shown .now').textContent")
}

fn both() -> [CheckResult; 2] {
    ["off", "on"].map(|rule| checked("study-guide", &[&format!("resource.fencing={rule}")]))
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_page_explains_the_violation_and_lists_the_writes() {
    let (_file, address) = on_disk(&[checked("study-guide", &["resource.fencing=off"])]);
    let chrome = Chrome::start();
    chrome.open(&address);
    let page = chrome.text("document.body.innerText");
    for wanted in [
        "stale-overwrite",
        "A's write at tick 12, under an older lease, overwrites B's write",
        "fencepost check --fencing off --property stale-overwrite",
        "No two leases of one server overlap.",
    ] {
        assert!(page.contains(wanted), "{wanted} in {page}");
    }
    let writes = chrome.text("document.querySelector('.shown h3 + .scroll tbody').innerText");
    for wanted in [
        "[0, 10), ended at 10",
        "[10, 20), still valid",
        "violates stale-overwrite",
    ] {
        assert!(writes.contains(wanted), "{wanted} in {writes}");
    }
    assert!(step(&chrome).starts_with("Step 20 of 20, tick 12: A writes: accepted"));
    chrome.picture("report-desktop");
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

/// The report that the command writes for these arguments.
fn of_command(arguments: &[&str]) -> (NamedTempFile, String) {
    let output = crate::process::fencepost(&[&["check", "--format", "html"], arguments].concat());
    written(".html", &crate::process::stdout(&output))
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_first_screen_has_the_closing_block_and_both_drawings() {
    let (_file, address) = of_command(&["--fencing", "off"]);
    let chrome = Chrome::start();
    chrome.resize(1440, 900);
    chrome.open(&address);
    chrome.picture("report-fix");
    let block = chrome.text("document.querySelector('main > :first-child').innerText");
    for wanted in ["FAILED", "Cause", "--fencing reads (checked)", "rejected"] {
        assert!(block.contains(wanted), "{wanted} in {block}");
    }
    for part in [
        ".own .strip",
        ".compared .strip",
        ".own [data-bar=paused]",
        ".bar",
    ] {
        let part = format!("document.querySelector('.shown {part}')");
        assert!(chrome.is_on_screen(&part), "{part}");
    }
    let save = "document.querySelector('.shown .compared .save')";
    chrome.text(&format!("{save}.scrollIntoView({{ block: 'center' }})"));
    let saved = chrome.download(save, "stale-overwrite.compared.svg");
    assert!(saved.contains("refused"), "{saved}");
    chrome.print("report-fix-print");
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn several_variants_open_with_an_overview() {
    let (_file, address) = of_command(&["no-expiry"]);
    let chrome = Chrome::start();
    chrome.resize(1440, 900);
    chrome.open(&address);
    chrome.picture("report-overview");
    let link = "document.querySelector('.overview [href=\"#no-expiry-lease-stale-overwrite\"]')";
    chrome.click_on(link);
    chrome.wait_for("document.querySelector('.shown').id === 'no-expiry-lease-stale-overwrite'");
    assert!(chrome.is_on_screen("document.querySelector('.shown .own .strip')"));
    assert!(
        chrome.holds("document.querySelector('.closing.fails').innerText.includes('LOST UPDATES')")
    );
    assert!(chrome.holds(
        "document.querySelector('.overview').innerText.includes('LOST UPDATES with 1 pause')"
    ));
    assert!(!chrome.holds("document.querySelector('.world').open"));
    chrome.click(".overview th a");
    chrome.wait_for("document.querySelector('.world').open");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn keys_buttons_and_clicks_select_steps() {
    let (_file, address) = on_disk(&both());
    let chrome = Chrome::start();
    chrome.open(&address);
    let at = |beginning: &str| {
        let current = step(&chrome);
        assert!(current.starts_with(beginning), "{current}");
    };
    let keys = [
        ("ArrowLeft", "Step 19"),
        ("k", "Step 18"),
        ("j", "Step 19"),
        ("ArrowRight", "Step 20"),
        ("ArrowRight", "Step 20"),
        ("Home", "The beginning"),
        ("ArrowLeft", "The beginning"),
        ("End", "Step 20"),
    ];
    for (key, beginning) in keys {
        chrome.press(key);
        at(beginning);
    }
    chrome.click(".shown .bar button");
    at("Step 19");
    chrome.click(".shown .own [data-step=\"3\"]");
    chrome.wait_for("document.querySelector('.shown .own [data-current][data-step=\"3\"]')");
    at("Step 3 of 20, tick 1: A reads");
    chrome.click(".shown .steps li:nth-child(2) button");
    at("Step 1 of 20, tick 0: A acquires: 5 of 5, token 1");
    // What the step changed is marked, in words that do not need colour.
    let changed =
        chrome.text("[...document.querySelectorAll('.shown .changed')].map(td => td.textContent)");
    assert_eq!(changed, "held by A until 10,1,next: read,1,token = 1");
    assert!(chrome.holds("document.querySelector('.shown .marked [data-current]')"));
    assert!(
        chrome.holds("location.hash.endsWith('-stale-overwrite/1')"),
        "the address says where"
    );
    // The next counterexample, and back: its place is kept.
    let first = chrome.text("document.querySelector('.shown').id");
    chrome.press("n");
    assert_ne!(chrome.text("document.querySelector('.shown').id"), first);
    chrome.press("p");
    at("Step 1 of 20");
    // An address leads to its step.
    chrome.open(&format!("{address}#study-guide-stale-overwrite/3"));
    at("Step 3");
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn one_counterexample_is_shown_but_all_are_printed() {
    let (_file, address) = on_disk(&both());
    let chrome = Chrome::start();
    chrome.open(&address);
    let visible = "[...document.querySelectorAll('.case')].filter(c => c.checkVisibility()).length";
    let all = chrome.text("document.querySelectorAll('.case').length");
    assert_eq!(all, "7", "four without fencing, three with it");
    assert_eq!(chrome.text(visible), "1");
    chrome.show_as("print");
    assert_eq!(chrome.text(visible), all);
    assert!(!chrome.holds("document.querySelector('.bar').checkVisibility()"));
    assert!(chrome.holds("document.querySelector('.drawing').checkVisibility()"));
    chrome.print("report-print");
    chrome.show_as("screen");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_page_supports_small_screens_and_dark_mode() {
    let (_file, address) = on_disk(&both());
    let chrome = Chrome::start();
    for (name, width, height, scheme) in [
        ("report-desktop-dark", 1280, 900, "dark"),
        ("report-phone", 390, 844, "light"),
        ("report-phone-dark", 390, 844, "dark"),
        ("report-narrow", 320, 600, "light"),
    ] {
        chrome.resize(width, height);
        chrome.prefer(scheme);
        chrome.open(&address);
        let overflows = "document.documentElement.scrollWidth > innerWidth";
        assert!(!chrome.holds(overflows), "{name}");
        assert_eq!(chrome.text(CUT), "0", "{name}");
        assert!(width < 390 || chrome.text(TINY).is_empty(), "{name}");
        let background = chrome.text("getComputedStyle(document.body).backgroundColor");
        assert_eq!(
            background != "rgb(255, 255, 255)",
            scheme == "dark",
            "{name}: {background}"
        );
        chrome.text("document.querySelector('.shown').scrollIntoView()");
        chrome.picture(name);
        chrome.click(".shown label[for$=walk]");
        assert!(!chrome.holds(overflows), "{name}");
        chrome.text("document.querySelector('.shown .walk').scrollIntoView()");
        chrome.picture(&format!("{name}-steps"));
    }
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_long_trace_with_many_servers_can_be_navigated() {
    let run = long_run(&["resource.fencing=on", "lock.servers=51"], 200);
    let (_file, address) = on_disk(&[run]);
    let chrome = Chrome::start();
    chrome.open(&address);
    chrome.click("#allowed > summary");
    chrome.press("End");
    assert!(step(&chrome).starts_with("Step 200 of 200"));
    // The selected step is scrolled into view in the drawing and in the list.
    let inside = |part: &str, whole: &str| {
        let script = "(() => { const [a, b] = [PART, WHOLE].map(s => document.querySelector(s)\
                      .getBoundingClientRect()); return a.right > b.left && a.left < b.right \
                      && a.bottom <= b.bottom + 1 && a.top >= b.top - 1; })()";
        let script = script.replace("PART", &format!("'{part}'"));
        chrome.holds(&script.replace("WHOLE", &format!("'{whole}'")))
    };
    assert!(chrome.is_on_screen("[...document.querySelectorAll('.shown .own [data-current]')].find(it => it.checkVisibility())"));
    chrome.click(".shown label[for$=walk]");
    assert!(inside(".shown .steps [aria-current]", ".shown .steps"));
    assert!(chrome.holds("document.querySelector('.state').innerText.includes('All 51 servers')"));
    for _ in 0..20 {
        chrome.press("ArrowLeft");
    }
    assert!(step(&chrome).starts_with("Step 180 of 200"));
    chrome.picture("report-long");
    chrome.show_as("print");
    assert!(
        !chrome
            .holds("[...document.querySelectorAll('.diagram')].some(it => it.checkVisibility())")
    );
    assert!(chrome.holds("document.querySelector('.on-paper').checkVisibility()"));
    chrome.print("report-long-print");
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn hostile_names_run_no_script_in_html_or_svg() {
    let chrome = Chrome::start();
    let (_file, address) = on_disk(&[hostile(), hostile()]);
    chrome.open(&address);
    for key in ["Home", "j", "j", "End", "n", "p"] {
        chrome.press(key);
    }
    assert_eq!(chrome.text("typeof hacked"), "undefined");
    assert_eq!(
        chrome.text("document.querySelectorAll('img, [onmouseover]').length"),
        "0"
    );
    assert_eq!(chrome.text("document.scripts.length"), "2");
    assert_eq!(chrome.console_messages(), Vec::<String>::new());

    for picture in files::in_form(
        TraceFormat::Svg,
        Results::of_models(&[hostile()]),
        &invocation(),
    )
    .unwrap()
    {
        // A picture alone, and as a part of a page.
        let (_file, address) = written(".svg", &picture.content);
        chrome.visit(&address, "document.documentElement.localName === 'svg'");
        assert_eq!(chrome.text("typeof hacked"), "undefined");
        let (_file, address) = written(".html", &format!("<main>{}</main>", picture.content));
        chrome.open(&address);
        assert_eq!(chrome.text("typeof hacked"), "undefined");
        assert_eq!(
            chrome.text("document.querySelectorAll('img, script').length"),
            "0"
        );
    }
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_standalone_svg_has_all_text_within_its_width() {
    let chrome = Chrome::start();
    for run in [
        checked("study-guide", &["resource.fencing=off"]),
        long_run(&["resource.fencing=on"], 200),
    ] {
        let pictures =
            files::in_form(TraceFormat::Svg, Results::of_models(&[run]), &invocation()).unwrap();
        let (_file, address) = written(".svg", &pictures[0].content);
        chrome.visit(&address, "document.documentElement.localName === 'svg'");
        // Every text lies inside the picture.
        let outside = chrome.text(
            "[...document.querySelectorAll('text')].filter(text => { const box = text.getBBox(); \
             const all = document.documentElement; return box.x < 0 || \
             box.x + box.width > all.width.baseVal.value; }).map(text => text.textContent)",
        );
        assert_eq!(outside, "");
    }
    chrome.picture("svg-long");
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_page_without_counterexamples_shows_the_verdicts() {
    let (_file, address) = on_disk(&[checked(
        "study-guide",
        &["resource.fencing=owner", "adversary.pauses=none"],
    )]);
    let chrome = Chrome::start();
    chrome.open(&address);
    chrome.press("j");
    assert_eq!(
        chrome.text("document.querySelectorAll('.case').length"),
        "0"
    );
    assert!(chrome.text("document.body.innerText").contains("proved"));
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn after_a_pass_the_counterexamples_are_folded_until_a_link_opens_one() {
    let job = "on schedule: lock; call mail; unlock";
    let chrome = Chrome::start();
    for (arguments, property) in [
        (&["--fencing", "reads"][..], "belief-overlap"),
        (
            &["--job", job, "--accept", "duplicate-effect,lost-work"],
            "duplicate-effect",
        ),
    ] {
        let (_file, address) = of_command(arguments);
        chrome.open(&address);
        chrome.press("k");
        chrome.picture(&format!("report-passed-{property}"));
        let page = chrome.text("document.body.innerText");
        assert!(
            page.contains("PASSED") && !page.contains("counterexample to"),
            "{page}"
        );
        chrome.click(&format!(".verdicts [href=\"#{property}\"]"));
        chrome.wait_for(&format!(
            "document.querySelector('#{property} .drawing').checkVisibility()"
        ));
        assert!(chrome.is_on_screen(&format!("document.querySelector('#{property} h2')")));
    }
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_step_has_one_number_and_only_failures_are_red() {
    let (_file, address) = of_command(&["--fencing", "off"]);
    let chrome = Chrome::start();
    chrome.open(&address);
    let last = |selector: &str| {
        chrome.text(&format!(
            "[...document.querySelectorAll('.shown {selector}')].pop().textContent"
        ))
    };
    for number in [
        ".own [data-number]",
        ".code [data-current] b",
        ".steps [aria-current] b",
    ] {
        assert_eq!(last(number), "20", "{number}");
    }
    assert!(step(&chrome).starts_with("Step 20 "));
    let has_red = |part: &str| {
        chrome.holds(&format!(
            "document.querySelector('{part} [fill=\"#c2001d\"]')"
        ))
    };
    assert!(has_red(".shown .own") && !has_red(".shown .compared") && !has_red("#belief-overlap"));
    let violated = "[...document.querySelectorAll('.verdict.violated')].map(it => it.closest('tr').cells[0].textContent)";
    assert_eq!(chrome.text(violated), "stale-overwrite,lost-update");
    let frame = "getComputedStyle(document.querySelector('.own .pointer')).outlineColor";
    assert_eq!(
        chrome.text(frame),
        chrome.text("getComputedStyle(document.body).color")
    );
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn in_a_frame_the_bug_stays_beside_its_fix_and_links_stay_inside() {
    let report = std::fs::read_to_string(of_command(&["--fencing", "off"]).0).unwrap();
    let report = report.replace('&', "&amp;").replace('"', "&quot;");
    let page = format!(
        "<!doctype html><meta charset=utf-8><main><iframe width=900 height=700 srcdoc=\"{report}\"></iframe></main>"
    );
    let (_file, address) = written(".html", &page);
    let chrome = Chrome::start();
    chrome.open(&address);
    let inside = |script: &str| chrome.text(&format!("(document => {script})(frames[0].document)"));
    let top = |part| {
        inside(&format!(
            "document.querySelector('{part} .drawing').getBoundingClientRect().top"
        ))
    };
    assert_eq!(top(".own"), top(".compared"));
    assert_eq!(inside(TINY), "");
    inside("document.querySelector('#others a:nth-child(2)').click()");
    inside("document.querySelector('.shown .bar button').click()");
    assert_eq!(
        inside("[document.querySelector('.shown').id, document.URL]"),
        "lost-update,about:srcdoc"
    );
}
