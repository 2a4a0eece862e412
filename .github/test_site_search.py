"""Searches the built manual in Chromium for the terms that engineers use. The argument is the site's directory."""

import re
import subprocess
import sys
import tempfile
from pathlib import Path
from urllib.parse import quote

RESULTS_THAT_COUNT = 3

# For each query, the pages or sections that answer it. One of them must be among the first results.
HELPFUL_PAGES = {
    "deadlock": ("jobs/transfer.html",),
    "race condition": ("jobs/booking.html",),
    "write skew": ("guides/data.html#write-skew",),
    "split brain": ("start/concepts.html#mutual-exclusion-and-split-brain",),
    "mutual exclusion": ("start/concepts.html#mutual-exclusion-and-split-brain",),
    "optimistic locking": ("jobs/transfer.html", "guides/storage.html#optimistic-locking"),
    "idempotency": ("jobs/webhook.html", "jobs/scheduled-job.html", "reference/storage-rules.html#idempotency-key"),
    "dedup": ("jobs/consumer.html",),
    "exactly once": ("jobs/consumer.html", "jobs/scheduled-job.html"),
    "cron job runs twice": ("jobs/scheduled-job.html",),
}


def search(site: Path, query: str, profile: str) -> list[str]:
    """Returns the addresses of the results, best first, without the parameter that highlights the query."""
    command = [
        "chromium",
        "--headless",
        "--no-sandbox",  # The sandbox does not start in most containers, and the browser opens only our own files.
        "--disable-background-networking",
        f"--user-data-dir={profile}",
        "--virtual-time-budget=10000",  # Lets the page load its index and search before the DOM is printed.
        "--dump-dom",
        f"{(site / 'index.html').as_uri()}?search={quote(query)}",
    ]
    page = subprocess.run(command, capture_output=True, encoding="utf-8", check=True, timeout=120).stdout
    results = page.partition('id="mdbook-searchresults"')[2].partition("</ul>")[0]
    return [re.sub(r"\?[^#]*", "", address) for address in re.findall(r'<a href="([^"]+)"', results)]


def main() -> int:
    site, exit_code = Path(sys.argv[1]).resolve(), 0
    with tempfile.TemporaryDirectory() as profile:
        for query, helpful in HELPFUL_PAGES.items():
            first = search(site, query, profile)[:RESULTS_THAT_COUNT]
            print(f"{query}: {', '.join(first)}", flush=True)
            if not any(address.startswith(helpful) for address in first):
                print(f"error: a search for {query!r} does not lead to {' or '.join(helpful)}", file=sys.stderr)
                exit_code = 1
    return exit_code


if __name__ == "__main__":
    sys.exit(main())
