//! The layout of stateright's Explorer, the timeline and the report in a 1366 × 768 window.

use super::chrome::Chrome;
use crate::server::Server;

/// The counterexample's own drawing is the first visible one. The scripts below look only at that one, as `own`.
const DIAGRAM: &str =
    "[...document.querySelectorAll('.diagram > svg')].find(it => it.checkVisibility())";

/// The elements that scroll sideways.
const SIDEWAYS: &str = "[...document.querySelectorAll('html, body *:not(svg *)')].filter(it =>
    (it.localName === 'html' || /auto|scroll/.test(getComputedStyle(it).overflowX))
    && it.scrollWidth > it.clientWidth).map(it => it.outerHTML.slice(0, 80))";

/// The labels that are too small, leave the drawing, or touch another label or a mark other than their own.
const BAD_LABELS: &str = "(() => {
    const svg = own.firstChild, all = svg.getBoundingClientRect();
    const boxes = [...svg.querySelectorAll('text, [data-mark], [data-arrow], [data-bar], [data-label]')]
        .map(it => [it, it.getBoundingClientRect()]);
    const touch = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1
        && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
    return boxes.filter(([it, box]) => it.localName === 'text' && (box.height < 11
        || box.left < all.left || box.right > all.right || box.bottom > all.bottom
        || boxes.some(([other, place]) => !other.contains(it) && touch(box, place))))
        .map(([it]) => it.textContent);
})()";

/// The lane names that are covered or outside the window while the middle of the drawing, or its
/// last row, is scrolled into view.
const HIDDEN_NAMES: &str = "(() => {
    const rows = own.querySelectorAll('[data-row]');
    return [rows[rows.length >> 1], rows[rows.length - 1]].flatMap(row => {
        row.scrollIntoView({ block: 'center' });
        return [...own.querySelectorAll('.lanes text')].filter(name => {
            const box = name.getBoundingClientRect();
            return !document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2)?.closest('.lanes');
        }).map(name => name.textContent);
    });
})()";

/// For each arrow that arrives: its kind, the lane at its tip, and the text of the row there.
const ARRIVALS: &str =
    "[...own.querySelectorAll('[data-arrow=request] line, [data-arrow=response] line')]
    .map(line => {
        const [x, y] = [line.x2.baseVal.value, line.y2.baseVal.value];
        const lane = [...own.querySelectorAll('[data-lane]')]
            .find(it => Math.abs(it.firstChild?.x1?.baseVal.value - x) <= 10);
        const row = [...own.querySelectorAll('[data-row]')]
            .findLast(it => it.getBBox().y <= y);
        return [line.parentNode.dataset.arrow, lane?.dataset.lane ?? 'no lane',
            [...row.children].map(it => it.textContent).join(' ')].join('|');
    }).join('\\n')";

/// Opens a counterexample in each page, checks the layout, and runs `more` with the page's name.
fn in_each_page(model: &str, property: &str, more: impl Fn(&Chrome, &str)) {
    let arguments = format!("{model} --property {property}");
    let arguments: Vec<_> = arguments.split(' ').collect();
    let directory = tempfile::tempdir().unwrap();
    let report = directory.path().join("report.html");
    let mut check = crate::process::command(&["check", "--trace-out"]);
    check.arg(&report).args(&arguments).output().unwrap();
    let mut explore = crate::process::command(&["explore", "--addr", "127.0.0.1:0"]);
    explore.args(&arguments);
    let server = Server::launch(explore);
    let chrome = Chrome::start();
    chrome.resize(1366, 768);
    let (addr, name) = (server.addr, arguments[0].replace('/', "-"));
    for (page, address) in [
        (
            "stateright",
            format!("http://{addr}/stateright/path/{property}"),
        ),
        ("timeline", format!("http://{addr}/path/{property}")),
        ("report", format!("file://{}", report.display())),
    ] {
        chrome.visit(&address, DIAGRAM);
        chrome.text(&format!("window.own = {DIAGRAM}.parentNode"));
        chrome.picture(&format!("{page}-{name}"));
        assert!(
            chrome.is_on_screen("own.closest('.wide, .narrow').querySelector('.strip')"),
            "{page}"
        );
        for defects in [SIDEWAYS, BAD_LABELS, HIDDEN_NAMES] {
            assert_eq!(chrome.text(defects), "", "{page}");
        }
        let arrivals = chrome.text(ARRIVALS);
        assert!(!arrivals.contains("|no lane|"), "{page}: {arrivals}");
        more(&chrome, page);
    }
}

fn texts(chrome: &Chrome, selector: &str) -> String {
    chrome.text(&format!(
        "[...document.querySelectorAll('{selector}')].map(it => it.textContent.trim()).join('|')"
    ))
}

fn assert_contains(text: &str, wanted: &str) {
    assert!(text.contains(wanted), "{wanted} in {text}");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_study_guide_shows_its_pause_and_the_line_of_each_step() {
    let model = "study-guide --variant unfenced";
    in_each_page(model, "stale-overwrite", |chrome, page| {
        assert!(chrome.holds("document.querySelector('[data-lane=A] [data-bar=paused]')"));
        assert!(!chrome.holds("document.querySelector('[data-lane=B] [data-bar=paused]')"));
        if page == "timeline" {
            let current = "#code .marked:has([data-current]) p";
            assert_contains(&texts(chrome, current), "write value");
            assert_contains(&texts(chrome, current), ".write(token)");
            assert_contains(&texts(chrome, "#state .changed"), "value = 'A'");
            chrome.press("Home");
            chrome.wait_for("!document.querySelector('[data-current], #state .changed')");
            chrome.press("j");
            chrome.wait_for("document.querySelector('#code [data-current]')");
            let lines = texts(chrome, current);
            assert!(
                lines.contains("acquire") && !lines.contains("write"),
                "{lines}"
            );
        }
    });
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn each_request_of_redlock_ends_on_the_server_that_receives_it() {
    let model = "redlock --variant forgetful-restart";
    in_each_page(model, "lost-update", |chrome, page| {
        let lanes = "[...own.querySelectorAll('[data-lane]')].map(it => it.dataset.lane)";
        assert_eq!(chrome.text(lanes), "A,B,redis 1,redis 2,redis 3,store");
        let arrivals = chrome.text(ARRIVALS);
        let requests = arrivals.lines();
        let requests: Vec<_> = requests
            .filter_map(|it| it.strip_prefix("request|redis ")?.split_once('|'))
            .collect();
        assert_eq!(requests.len(), 6, "two clients ask three servers");
        for (server, row) in requests {
            // "redis: A's set on 1, 2: …"
            let receivers = row.split(" on ").nth(1).unwrap();
            assert_contains(receivers.split(':').next().unwrap(), server);
        }
        for mark in ["refused", "crash or restart"] {
            assert!(chrome.holds(&format!("document.querySelector('[data-mark=\"{mark}\"]')")));
        }
        if page == "timeline" {
            assert_eq!(
                texts(chrome, "#explanation h1"),
                "redlock, variant forgetful-restart"
            );
            chrome.click("#steps li:nth-child(2) a");
            chrome
                .wait_for("document.querySelector('#here-title').innerText.startsWith('Step 1 ')");
            assert_contains(&texts(chrome, "#state p"), "A → redis 1-3 set(");
            assert_contains(&texts(chrome, "#state .changed"), "set(");
        }
        if page == "report" {
            chrome.click(".steps li:nth-child(2) button");
            assert_contains(&texts(chrome, ".state th"), "A → redis 1-3");
        }
    });
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_timed_counterexample_has_one_number_of_steps() {
    in_each_page("tests/timed/busy.toml", "belief-overlap", |chrome, page| {
        let (total, step) = match page {
            "timeline" => ("#findings a", "#here-title"),
            "report" => (".case h2", ".now"),
            _ => return,
        };
        let total = texts(chrome, total);
        let total = total.split(" steps").next().unwrap();
        let total = total.rsplit(' ').next().unwrap();
        assert_contains(&texts(chrome, step), &format!("Step {total} of {total}"));
    });
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_long_timed_counterexample_with_messages_fits() {
    let model = "redis-single --variant defaults --set adversary.pauses=any";
    in_each_page(model, "lost-update", |chrome, _| {
        assert!(chrome.holds("document.querySelector('[data-bar=paused]')"));
        assert!(chrome.holds("document.querySelector('[data-arrow=response]')"));
    });
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn threads_and_timers_fit() {
    in_each_page(
        "etcd-mutex --variant cut-off",
        "belief-overlap",
        |chrome, _| {
            for thread in ["worker", "keep-alive", "watch"] {
                assert_contains(&texts(chrome, ".lanes text"), thread);
            }
            assert!(chrome.holds("document.querySelector('[data-lane=A] [data-bar=timer]')"));
        },
    );
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_user_property_is_named_in_the_drawing() {
    let model = "user-properties --variant grants-while-held";
    in_each_page(model, "one-holder", |chrome, _| {
        assert_contains(&texts(chrome, "[data-row]"), "violates one-holder");
    });
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_lasso_opens_on_its_violation() {
    let model = "no-expiry --variant unfenced";
    in_each_page(model, "stuck-lock", |chrome, page| {
        assert_contains(&texts(chrome, ".diagram text"), "repeats forever");
        if page != "stateright" {
            let title = texts(chrome, "#judgement, .now");
            assert_contains(&title, "forever violates stuck-lock");
        }
    });
}
