//! From the entry page of stateright's Explorer to a counterexample, its fix and its code, with the mouse alone.

use super::chrome::Chrome;
use crate::server::{Server, browse, command};

const SELECTED: &str = "document.querySelector('.is-selected-state').textContent";

/// Opens the Explorer without a fragment, and clicks on the verdict of a property.
fn open_counterexample(arguments: &[&str], property: &str) -> (Server, Chrome) {
    let mut command = command(arguments[0], "127.0.0.1:0");
    command.args(&arguments[1..]);
    let (server, chrome) = (Server::launch(command), Chrome::start());
    chrome.resize(1440, 900);
    chrome.visit(
        &format!("http://{}/stateright/", server.addr),
        "document.querySelector('.entry')",
    );
    assert!(text(&chrome, ".entry h1").starts_with(arguments[0]));
    chrome.picture(&format!("entry-{}", arguments[0]));
    click(
        &chrome,
        &format!(
            "[...document.querySelectorAll('.entry tr')]\
         .find(row => row.cells[0].textContent === '{property}').querySelector('a')"
        ),
    );
    chrome.wait_for("document.querySelector('.own [data-current]')");
    assert!(text(&chrome, ".cause.fails dd").starts_with(property));
    (server, chrome)
}

fn click(chrome: &Chrome, element: &str) {
    chrome.text(&format!("{element}.scrollIntoView({{ block: 'center' }})"));
    chrome.click_on(element);
}

fn select(selector: &str) -> String {
    format!("document.querySelector('{selector}')")
}

fn text(chrome: &Chrome, selector: &str) -> String {
    chrome.text(&format!("{}.innerText", select(selector)))
}

/// The cause, both strips and the next actions are on the first screen. Returns the sentence and the verdict.
fn difference(chrome: &Chrome, name: &str) -> String {
    chrome.picture(&format!("fix-{name}"));
    for part in [
        ".cause",
        ".own .strip",
        ".compared .strip",
        ".main-flex-left > ul:last-child",
    ] {
        assert!(chrome.is_on_screen(&select(part)), "{part}");
    }
    let difference = text(chrome, ".difference");
    assert!(
        difference.contains("proves that no write is stale"),
        "{difference}"
    );
    chrome.click_on(&select("label[for$=source]"));
    assert!(chrome.is_on_screen(&select(".code [data-current]")));
    chrome.picture(&format!("code-{name}"));
    difference
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_default_model_shows_the_refused_write() {
    let arguments = ["study-guide", "--fencing", "off"];
    let (_server, chrome) = open_counterexample(&arguments, "stale-overwrite");
    chrome.wait_for("document.body.innerText.includes('Safety holds: Always no-grant-overlap')");
    assert!(chrome.holds(&select(".compared .pointer")));
    assert_eq!(chrome.text("document.documentElement.lang"), "en-US");
    let labels = "[...document.querySelectorAll('.drawing')].map(drawing => drawing.ariaLabel)";
    let labels = chrome.text(&format!("{labels}.join('; ')"));
    assert_eq!(labels, "Timeline; Timeline of the replay");
    // Fencing leaves two holders, and the second drawing must not hide that.
    let fixed = chrome.text(&format!("{}.textContent", select(".compared .diagram")));
    assert!(fixed.contains("tolerated: belief-overlap") && !fixed.contains("violates stale"));
    let difference = difference(&chrome, "default");
    assert!(
        difference.contains("its token is 1") && difference.contains("rejected"),
        "{difference}"
    );

    // The first mark is A's request for the lock. The whole path stays drawn, so a later row leads forward again.
    let first = "[...document.querySelectorAll('.marked b')].find(it => it.innerText === '1')";
    click(&chrome, first);
    chrome.wait_for(&format!("{SELECTED}.includes('A acquires')"));
    chrome.wait_for(&select(".own [data-current][data-step=\"1\"]"));
    click(&chrome, &select(".own [data-step=\"5\"]"));
    chrome.wait_for(&format!("{SELECTED} === '[tick 2] A pauses'"));
    assert!(chrome.is_on_screen(&select(".code")), "the tab stays");

    chrome.text("document.querySelector('.own .save').scrollIntoView()");
    let saved = chrome.download(&select(".own .save"), "stale-overwrite.svg");
    assert!(
        saved.starts_with("<svg xmlns=") && saved.contains("violates stale-overwrite"),
        "{saved}"
    );
    click(&chrome, &select(".menu .all"));
    chrome.wait_for(&select(".entry"));
}

/// With `SCREENSHOTS=$PWD/docs/reference`, this renews the picture of the README and the manual.
#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_manuals_screenshot_has_the_bug_and_its_fix() {
    let ((_server, link), chrome) = (browse("--fencing off"), Chrome::start());
    chrome.resize(1440, 1400);
    chrome.visit(
        &link,
        "document.querySelector('.cause') && app.status().progress === 'Done'",
    );
    for part in [
        ".cause",
        ".own .pointer",
        ".compared .pointer",
        ".difference",
    ] {
        assert!(chrome.is_on_screen(&select(part)), "{part}");
    }
    chrome.picture("explorer");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_branch_of_ones_own_says_where_the_fix_is_and_ends_above_the_state() {
    let arguments = ["study-guide", "--fencing", "off"];
    let (_server, chrome) = open_counterexample(&arguments, "stale-overwrite");
    chrome.resize(1366, 768);
    chrome.text("location.hash += '/0'");
    chrome.wait_for(
        "document.querySelector('#panel > .hint') && !document.querySelector('.compared')",
    );
    chrome.picture("own-branch");
    chrome.text("scrollTo(0, document.body.scrollHeight)");
    let box_of = |selector: &str| format!("{}.getBoundingClientRect()", select(selector));
    let (state, panel) = (box_of(".font-small"), box_of("#panel"));
    assert!(chrome.holds(&format!("{state}.top >= {panel}.bottom")));
    assert!(text(&chrome, "#panel > .hint").contains("--fencing reads"));
    click(&chrome, &select("#panel > .hint a"));
    chrome.wait_for(
        "document.querySelector('.compared') && !document.querySelector('#panel > .hint')",
    );
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_variant_of_redlock_shows_what_its_fix_prevents() {
    let arguments = ["redlock", "--variant", "forgetful-restart"];
    let (_server, chrome) = open_counterexample(&arguments, "stale-overwrite");
    assert!(text(&chrome, "label[for$=compared]").contains("silent-restart=true"));
    difference(&chrome, "redlock");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_timed_model_shows_its_fix_and_the_timer_that_decides() {
    let arguments = ["etcd-mutex", "--variant", "defaults"];
    let (_server, chrome) = open_counterexample(&arguments, "stale-overwrite");
    let drawing = chrome.text(&format!("{}.textContent", select(".own .diagram")));
    assert!(drawing.contains("62"), "{drawing}");
    assert!(difference(&chrome, "timed").contains("rejected"));
    chrome.wait_for("document.body.innerText.includes('found: Always no-stale-overwrite')");
    assert!(!text(&chrome, ".main-flex-left").contains("Searching"));
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_liveness_loop_opens_from_the_entry_page() {
    let (_server, chrome) = open_counterexample(&["no-expiry"], "stuck-lock");
    chrome.picture("fix-loop");
    let drawing = chrome.text(&format!("{}.textContent", select(".own .diagram")));
    assert!(drawing.contains("repeats"), "{drawing}");
    assert!(text(&chrome, ".font-small").contains("forever"));
}
