//! From a counterexample to its fix and to other variants, by clicks in both pages.

use super::chrome::Chrome;
use crate::server::{Server, browse, command};

/// Until its style sheets have loaded, a page has its links in other places.
const IS_LOADED: &str = "document.readyState === 'complete' \
    && document.querySelector('#loading:empty') && document.querySelector('.answer')";

/// Clicks a link of the menu, and waits for the page at this path.
fn follow(chrome: &Chrome, link: &str, path: &str) {
    chrome.click_on(&format!(
        "[...document.querySelectorAll('.menu a')].find(it => it.innerText.startsWith('{link}'))"
    ));
    chrome.wait_for(&format!("location.pathname === '{path}' && {IS_LOADED}"));
}

fn shows(chrome: &Chrome, text: &str) {
    chrome.wait_for(&format!("document.body.innerText.includes('{text}')"));
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn one_click_opens_the_fix_or_a_variant() {
    let chrome = Chrome::start();
    for (page, width, height) in [("/stateright/", 1440, 900), ("/", 390, 844)] {
        let (server, _) = browse("--fencing off");
        chrome.resize(width, height);
        chrome.visit(&format!("http://{}{page}", server.addr), IS_LOADED);
        shows(&chrome, "FAILED");
        follow(&chrome, "Show the counterexample", page);
        chrome.wait_for("document.querySelector('.cause')");
        for part in [".cause", ".strip"] {
            let part = format!(
                "[...document.querySelectorAll('{part}')].find(it => it.checkVisibility())"
            );
            assert!(chrome.is_on_screen(&part), "{page}: {part}");
        }
        assert!(
            !chrome
                .text("document.querySelector('.cause').innerText")
                .contains('`')
        );

        follow(
            &chrome,
            "Open the fix: --fencing reads",
            &format!("/fix{page}"),
        );
        shows(&chrome, "PASSED");
        assert_eq!(chrome.text("location.hash"), "#/steps/0");
        assert!(!chrome.holds("document.querySelector('.bug, .fails')"));

        // With fenced writes, an update is lost without a stale write.
        let fenced = format!("/variant=fenced{page}");
        follow(&chrome, "fenced", &fenced);
        // A link that moved while a path loads would make a click miss it.
        let places = "[...document.querySelectorAll('.menu > a')].map(link => [link.offsetLeft, link.offsetTop])";
        let before = chrome.text(places);
        follow(&chrome, "Show the counterexample", &fenced);
        chrome.wait_for("document.querySelector('.cause')");
        assert_eq!(chrome.text(places), before);
        shows(&chrome, "tolerated: lost-update");
        assert!(
            !chrome
                .text("document.body.innerText")
                .contains("violates stale-overwrite")
        );

        follow(&chrome, "Back to", page);
        shows(&chrome, "FAILED");
    }
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_variant_that_cannot_be_checked_says_why() {
    let mut command = command("redis-single", "127.0.0.1:0");
    command.args([
        "--variant",
        "no-pauses",
        "--engine",
        "plain",
        "--max-states",
        "10",
    ]);
    let (server, chrome) = (Server::launch(command), Chrome::start());
    chrome.visit(&format!("http://{}/stateright/", server.addr), IS_LOADED);
    chrome.click("a[href^=\"/variant=defaults/\"]");
    shows(&chrome, "--engine plain only supports ticks");
    chrome.picture("variant-failed");
    chrome.click("a");
    shows(&chrome, "variant no-pauses");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_counterexample_loads_with_progress_and_few_bytes() {
    let ((server, _), chrome) = (browse("--fencing off"), Chrome::start());
    chrome.visit(&format!("http://{}/stateright/", server.addr), IS_LOADED);
    chrome.text(
        "(performance.clearResourceTimings(), window.said = [], \
         new MutationObserver(() => said.push(loading.textContent)).observe(loading, { childList: true }))",
    );
    chrome.click(".bug");
    chrome.wait_for(&format!("document.querySelector('.cause') && {IS_LOADED}"));
    assert!(chrome.holds("said.includes('Loading step 7 of 20')"));
    let bytes = chrome.text(
        "performance.getEntriesByType('resource').filter(it => /states|panel/.test(it.name))\
         .reduce((sum, it) => sum + it.transferSize, 0)",
    );
    assert!(
        (10_000..240_000).contains(&bytes.parse::<u32>().unwrap()),
        "{bytes}"
    );
    assert_eq!(
        chrome.text("document.querySelector('.is-selected-state').parentNode.dataset.number"),
        "20"
    );

    chrome.text("location.hash = '#/steps/0/99/0'");
    shows(&chrome, "This address leads nowhere");
    follow(&chrome, "All verdicts", "/stateright/");
}
