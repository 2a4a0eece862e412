//! What is in view in stateright's Explorer while the user steps through a counterexample.

use super::chrome::Chrome;
use crate::server::{Server, command};

const IS_LOADED: &str =
    "document.querySelector('#loading:empty') && document.querySelector('.cause')";
const ROW: &str = "[...document.querySelectorAll('.overlay [data-current]')]\
                   .find(row => row.checkVisibility())";
const NEXT_ACTIONS: &str = "[...document.querySelectorAll('.main-flex-left > ul:last-child a')]";

/// Opens the link to a counterexample in a window of 1366 × 768.
fn open(arguments: &str, property: &str) -> (Server, Chrome) {
    let arguments = Vec::from_iter(arguments.split(' '));
    let mut command = command(arguments[0], "127.0.0.1:0");
    command.args(&arguments[1..]);
    let (server, chrome) = (Server::launch(command), Chrome::start());
    chrome.resize(1366, 768);
    let link = format!("http://{}/stateright/path/{property}", server.addr);
    chrome.visit(&link, IS_LOADED);
    (server, chrome)
}

fn select(selector: &str) -> String {
    format!("document.querySelector('{selector}')")
}

fn text(chrome: &Chrome, selector: &str) -> String {
    chrome.text(&format!("{}.textContent", select(selector)))
}

/// Whether nothing covers the top or the bottom of an element. A step without a row has no height, so its place counts.
fn is_in_view(chrome: &Chrome, element: &str) -> bool {
    chrome.holds(&format!(
        "(part => {{ const box = part.getBoundingClientRect(), around = part.closest('.overlay') ?? part;\
         return [box.top + 2, Math.max(box.top + 2, box.bottom - 2)].every(y =>\
           around.contains(document.elementFromPoint(box.x + Math.min(box.width / 2, 50), y))); }})({element})"
    ))
}

fn step_back(chrome: &Chrome) {
    let before = text(chrome, "#step");
    chrome.press("k");
    chrome.wait_for(&format!("{}.textContent !== {before:?}", select("#step")));
}

fn assert_step_and_state_in_view(chrome: &Chrome) {
    let step = text(chrome, "#step");
    let parts = [".is-selected-state", "#state h2", ".font-small"].map(select);
    for part in parts.iter().map(String::as_str).chain([ROW]) {
        assert!(is_in_view(chrome, part), "{step}: {part}");
    }
    let state = select(".font-small");
    let hidden = chrome.text(&format!("{state}.scrollHeight - {state}.clientHeight"));
    // The last lines only explain the notation.
    assert!(hidden.parse::<u32>().unwrap() < 60, "{step}: {hidden}");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn each_step_is_in_view_with_its_state() {
    let (_server, chrome) = open("study-guide --fencing off", "stale-overwrite");
    for part in [
        ".cause",
        ".narrow .strip",
        ".is-selected-state",
        ".font-small",
    ] {
        assert!(chrome.is_on_screen(&select(part)), "{part}");
    }
    assert!(text(&chrome, "#step").starts_with("after step 20: [tick 12] A writes"));
    chrome.picture("stepping-link");
    for step in (1..20).rev() {
        step_back(&chrome);
        assert!(text(&chrome, "#step").starts_with(&format!("after step {step}: ")));
        assert_step_and_state_in_view(&chrome);
    }
    assert!(text(&chrome, ".font-small").contains("owner = A (10 ticks left)"));
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn many_lanes_do_not_cover_the_selected_row() {
    let (_server, chrome) = open("etcd-mutex --variant defaults", "stale-overwrite");
    chrome.picture("stepping-etcd-link");
    // The lost keep-alives are one bar, and the axis has the end of A's lease.
    let strip = text(&chrome, ".narrow .strip");
    assert!(strip.contains("loses messages") && !strip.contains("lost message"));
    assert!(strip.contains("61.02 s"), "{strip}");
    while chrome.holds("app.selectedStep().path.split('/').length > 3") {
        step_back(&chrome);
        assert_step_and_state_in_view(&chrome);
    }
    chrome.picture("stepping-etcd");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_reload_a_link_and_the_timeline_page_keep_the_step() {
    let (_server, chrome) = open("study-guide --fencing off", "stale-overwrite");
    let assert_at_second_grant = || {
        assert!(text(&chrome, "#step").starts_with("after step 14: [tick 10] B acquires"));
        assert_step_and_state_in_view(&chrome);
    };
    (0..6).for_each(|_| step_back(&chrome));
    chrome.reload(IS_LOADED);
    assert_at_second_grant();
    chrome.visit(&chrome.text("location.href"), IS_LOADED);
    assert_at_second_grant();
    chrome.picture("stepping-reloaded");

    let href = |selector| chrome.text(&format!("{}.href", select(selector)));
    chrome.visit(&href(".menu .timeline"), IS_LOADED);
    assert!(text(&chrome, "#here-title").starts_with("Step 14 of 20"));
    assert!(is_in_view(&chrome, ROW));
    let back = href("#stateright");
    chrome.press("End");
    chrome.wait_for("document.querySelector('#forth').disabled");
    chrome.reload(IS_LOADED);
    assert!(is_in_view(&chrome, ROW));
    chrome.visit(&back, IS_LOADED);
    assert_at_second_grant();
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_counterexamples_own_next_action_stays_on_it() {
    let (_server, chrome) = open("study-guide --fencing off", "stale-overwrite");
    let take = |action: &str, step: u32| {
        let link = format!("{NEXT_ACTIONS}.find(link => link.textContent.includes('{action}'))");
        assert!(is_in_view(&chrome, &link), "{action}");
        chrome.click_on(&link);
        let title = select("#step");
        chrome.wait_for(&format!("{title}.textContent.includes('step {step}:')"));
    };
    (0..15).for_each(|_| step_back(&chrome));
    take("a tick passes", 6);
    assert!(text(&chrome, ".path-list").contains("[violates stale-overwrite]"));
    assert!(text(&chrome, ".compared").contains("refused"));
    assert!(!text(&chrome, "#panel").contains("another path"));

    take("A resumes", 7);
    assert!(text(&chrome, "#panel").contains("another path"));
    assert_step_and_state_in_view(&chrome);
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_narrow_window_has_the_row_the_state_and_the_next_actions_in_view() {
    let (_server, chrome) = open("study-guide --fencing off", "stale-overwrite");
    let link = chrome.text("location.href");
    for (width, height) in [(800, 768), (390, 844)] {
        chrome.resize(width, height);
        chrome.visit(&link, IS_LOADED);
        (0..3).for_each(|_| step_back(&chrome));
        chrome.picture(&format!("stepping-{width}"));
        for part in [ROW, &select(".font-small"), &format!("{NEXT_ACTIONS}[0]")] {
            assert!(is_in_view(&chrome, part), "{width}: {part}");
        }
    }
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn both_pages_call_tolerated_harm_tolerated() {
    let (server, chrome) = open("study-guide --fencing on", "lost-update");
    for page in ["/stateright/", "/"] {
        let link = format!("http://{}{page}path/lost-update", server.addr);
        chrome.visit(&link, IS_LOADED);
        assert!(text(&chrome, ".diagram").contains("tolerated: lost-update"));
        let shown = chrome.text("document.body.innerText");
        assert!(!shown.contains("violates"), "{page}: {shown}");
    }
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_job_is_shown_in_its_steps_beside_its_fix() {
    let job = "on schedule: lock; skip if done; call mail; mark done; unlock";
    let mut explore = std::process::Command::new(crate::BINARY);
    explore.args([
        "explore",
        "--job",
        job,
        "--verbose",
        "--addr",
        "127.0.0.1:0",
    ]);
    let (server, chrome) = (Server::launch(explore), Chrome::start());
    for (width, height) in [(390, 844), (1366, 768)] {
        chrome.resize(width, height);
        let link = format!("http://{}/stateright/path/duplicate-effect", server.addr);
        chrome.visit(&link, IS_LOADED);
        chrome.picture(&format!("job-{width}"));
        assert!(text(&chrome, ".font-small").contains("sent 2 times"));
        assert!(text(&chrome, ".compared").contains("call mail with key"));
        let entries = chrome.text("history.length");
        (0..2).for_each(|_| step_back(&chrome));
        chrome.picture(&format!("job-stepping-{width}"));
        assert_eq!(chrome.text("history.length"), entries);
        assert!(is_in_view(&chrome, ROW), "{width}");
        let shown = chrome.text("document.body.innerText");
        for generated in ["call-mail", "next[", "only server"] {
            assert!(!shown.contains(generated), "{width}: {shown}");
        }
    }
    chrome.text("scrollTo(0, 0)");
    chrome.click_on(
        "[...document.links].find(link => link.text.startsWith('Open the fix') && link.checkVisibility())",
    );
    chrome.wait_for("document.body?.innerText.includes('PASSED')");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_timeline_page_of_a_job_names_its_columns_and_shows_a_linked_step() {
    let job = "on schedule: lock; skip if done; call mail; mark done; unlock";
    let mut explore = std::process::Command::new(crate::BINARY);
    explore.args([
        "explore",
        "--job",
        job,
        "--verbose",
        "--addr",
        "127.0.0.1:0",
    ]);
    let (server, chrome) = (Server::launch(explore), Chrome::start());
    for (width, height) in [(390, 844), (1366, 768)] {
        chrome.resize(width, height);
        for page in ["/stateright/", "/"] {
            chrome.visit(
                &format!("http://{}{page}#/steps/0", server.addr),
                "document.querySelector('.harms')",
            );
            chrome.picture(&format!("job-table-{width}"));
            let table = chrome.text("document.querySelector('.harms').innerText");
            assert!(
                table.contains("As it is") && table.contains("With the fix"),
                "{width} {page}: {table}"
            );
        }
        chrome.visit(
            &format!("http://{}/path/duplicate-effect", server.addr),
            IS_LOADED,
        );
        let last = chrome.text("`${location.href}?at=${location.hash.split('/').length - 3}`");
        chrome.visit("about:blank", "document.body");
        chrome.visit(&last, IS_LOADED);
        assert!(is_in_view(&chrome, ROW), "{width}");
        chrome.text("location.hash = '#/steps/0/99'");
        chrome.wait_for("document.body.innerText.includes('leads nowhere')");
        assert!(!chrome.holds("document.querySelector('.cause')?.checkVisibility()"));
    }
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_second_search_can_be_paused_and_continued() {
    let (_server, chrome) = open("etcd-mutex --variant defaults", "stale-overwrite");
    let button = select(".main-flex-left button");
    for (label, progress) in [
        ("Run to completion", "running"),
        ("Pause", "paused"),
        ("Run to completion", "running"),
    ] {
        chrome.wait_for(&format!("{button}.textContent === '{label}'"));
        chrome.click_on(&button);
        chrome.wait_for(&format!(
            "document.body.innerText.includes('Progress: {progress}')"
        ));
    }
}
