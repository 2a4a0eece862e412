"""Tests libraries of libraries.toml, and rewrites results.json and the table of docs/results/libraries.md.

It tests the libraries that are named, or else those without a result. They are installed in target/libraries.
"""

import argparse
import functools
import json
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import tomllib
import venv
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

SOURCE = Path(__file__).resolve().parent
ROOT = SOURCE.parent.parent
STAGE = ROOT / "target" / "libraries"
PAGE = ROOT / "docs" / "results" / "libraries.md"
RESULTS = SOURCE / "results.json"
MARKER = "<!-- examples/libraries/generate.py writes the rest of this page. -->\n"
REGISTRIES = {".py": "PyPI", ".mjs": "npm", ".go": "Go", ".java": "Maven"}
# For a library that has no default lease.
USUAL_LEASE = "30s"


@dataclass
class Library:
    """An entry of libraries.toml."""

    name: str
    worker: str
    note: str
    options: list[str] = field(default_factory=list)
    arguments: list[str] = field(default_factory=list)
    bounds: str = ""
    extra_search: str = ""
    package: str = ""
    lease: str = "2s"
    default_lease: str = ""
    repeat_lease: str = ""
    defects: list[str] = field(default_factory=list)

    @property
    def registry(self) -> str:
        return REGISTRIES[Path(self.worker).suffix]

    def version(self) -> str:
        file, pattern = {
            "PyPI": ("requirements.txt", r"(.+)==(.+)"),
            "npm": ("package.json", r'"(.+)": "(.+)"'),
            "Go": ("go/go.mod", r"\t(\S+) v(\S+)"),
            "Maven": ("java/pom.xml", r"<(.+)>(.+)</"),
        }[self.registry]
        return str(dict(re.findall(pattern, (SOURCE / file).read_text()))[self.package or self.name])


@dataclass
class Result:
    """An entry of results.json. `defects` and `defects_at_default_lease` have a schedule that shows each."""

    version: str
    fencepost: str
    server: str
    options: str
    schedules: int
    diverged: int
    cut_short: int
    stopped: bool
    lease_ms: int
    handover_ms: int | None
    takeover_ms: int | None
    defects: dict[str, str]
    defects_at_default_lease: dict[str, str]


@functools.cache
def install(target: str) -> None:
    """Installs the libraries of a registry, or builds a target of build.sh."""
    if target == "PyPI":
        venv.create(STAGE / "venv", symlinks=True, with_pip=not (STAGE / "venv/bin/pip").exists())
        run_quietly(["venv/bin/pip", "install", "--quiet", "-r", "requirements.txt"])
    elif target == "npm":
        run_quietly(["npm", "install", "--silent", "--no-audit", "--no-fund"])
    else:
        run_quietly(["bash", "build.sh", ".", target])


def archive_classes(fencepost: str, library: Library) -> list[str]:
    """The command of a Java worker, with an archive of the classes that it loads, from which it starts faster."""
    java, name = ["java", "@bin/java.options"], Path(library.worker).stem
    archive = f"-XX:SharedArchiveFile=bin/{name}.jsa"
    server = dict(zip(library.options[::2], library.options[1::2], strict=True)).get("--server", "redis")
    with tempfile.TemporaryDirectory() as lists:
        once = [fencepost, "test", "--server", server, "--schedule", "short,short", "--"]
        run_quietly([*once, *java, f"-XX:DumpLoadedClassList={lists}/%p", name])
        longest = max(Path(lists).iterdir(), key=lambda it: it.stat().st_size)
        run_quietly([*java, "-Xshare:dump", f"-XX:SharedClassListFile={longest}", archive])
    return [*java, archive, name]


def run_quietly(command: list[str]) -> None:
    subprocess.run(command, cwd=STAGE, stdout=subprocess.DEVNULL, check=True)


def prepare(fencepost: str, library: Library) -> list[str]:
    """Builds the worker, and returns the arguments that start it."""
    target = Path(library.worker).parent.name or library.registry
    install(target)
    if target == "PyPI":
        return ["--fork", "--", "venv/bin/python", library.worker]
    if target == "npm":
        return ["--", "node", library.worker]
    return ["--", *(archive_classes(fencepost, library) if target == "java" else [f"bin/{target}"])]


@functools.cache
def run_test(*command: str) -> Any:
    """The report of `fencepost test`. None if a worker sends fewer requests than its `--schedule` names."""
    process = subprocess.run(command, cwd=STAGE, capture_output=True, text=True, check=False)
    if process.returncode not in (0, 1, 3):
        if "never happens" in process.stderr:
            return None
        sys.exit(f"{shlex.join(command)} exited with {process.returncode}\n{process.stderr}")
    return json.loads(process.stdout)


def schedules_of(report: Any) -> dict[str, list[str]]:
    """For each defect, a schedule for each kind of fault. A failure that fits no defect goes by its property."""
    defects = {it["name"]: [it["schedule"]] for it in report["defects"]}
    for result in report["properties"]:
        for finding in result["findings"]:
            for name in finding["defects"] or ([result["name"]] if finding["decides"] else []):
                defects.setdefault(name, []).append(finding["schedule"])
    return {name: list(dict.fromkeys(it)) for name, it in defects.items()}


def shows(defect: str, *command: str) -> str | None:
    """A schedule in which this test finds the defect."""
    report = run_test(*command)
    if report is None:
        return None
    if schedules := schedules_of(report).get(defect):
        return schedules[0]
    if report["schedules"]["stopped"]:
        sys.exit(f"{shlex.join(command)} was stopped, so it shows nothing")
    return None


def repeat(defect: str, schedules: list[str], command: list[str], worker: list[str], may_search: bool) -> str | None:
    """A schedule that shows the defect with another lease: one of these, or else one with the first's faults."""
    for schedule in schedules:
        if shows(defect, *command, "--schedule", schedule, *worker):
            return schedule
    workload, *faults = schedules[0].split("/")
    kinds = {it.split(":")[-1].partition("-until-")[0] for it in faults if ":" in it} - {"yield"}
    search = ["--workload", workload, *(["--kinds", ",".join(sorted(kinds))] if kinds else ["--faults", "0"])]
    return shows(defect, *command, *search, *worker) if may_search else None


def test(fencepost: str, library: Library, limits: list[str], is_bounded: bool) -> Result:
    """Also saves the whole report beside the installed worker."""
    print(f"testing {library.name}", file=sys.stderr)
    command = [fencepost, "test", "--format", "json", *limits]
    worker = [*prepare(fencepost, library), *library.arguments]
    options = ["--accept", "lease", *library.options]
    search = ["--lease", library.lease, "--workload", "long", *(library.bounds.split() if is_bounded else [])]
    report = run_test(*command, *options, *search, *worker)
    (STAGE / f"{'-'.join([library.worker, *library.arguments])}.json").write_text(json.dumps(report, indent=2))
    defects = schedules_of(report)
    if library.extra_search:
        extra = ["--lease", library.lease, *library.extra_search.split()]
        defects = schedules_of(run_test(*command, *options, *extra, *worker)) | defects
    handover = report["measured"]["handover_ms"]
    # A lock that is not renewed has expired before long work ends.
    if handover is None:
        short = ["--lease", library.lease, "--workload", "short", "--faults", "0"]
        handover = run_test(*command, *options, *short, *worker)["measured"]["handover_ms"]
    command += [*options, "--lease", library.repeat_lease or library.default_lease or USUAL_LEASE]
    may_search = not (is_bounded and library.bounds)
    # A recorded schedule that still shows the defect saves a search.
    last = read_results().get(library.name)
    known = {name: [it] for name, it in last.defects_at_default_lease.items()} if last else {}
    repeated = {
        name: repeat(name, schedules + known.get(name, []), command, worker, may_search)
        for name, schedules in defects.items()
    }
    return Result(
        version=library.version(),
        fencepost=subprocess.check_output([fencepost, "--version"], text=True).split()[1],
        server=report["server"],
        options=" ".join([*options, *search]),
        schedules=report["schedules"]["run"],
        diverged=report["schedules"]["diverged"],
        cut_short=report["schedules"]["cut_short"],
        stopped=report["schedules"]["stopped"],
        lease_ms=report["bounds"]["lease_ms"],
        handover_ms=handover,
        takeover_ms=report["measured"]["takeover_ms"],
        defects={name: it[0] for name, it in defects.items()},
        defects_at_default_lease={name: it for name, it in repeated.items() if it},
    )


def row(library: Library, result: Result) -> list[str]:
    is_partial = result.stopped or result.cut_short or "--kinds" in result.options.split()
    lasting = [f"`{name}`" for name in result.defects if name in result.defects_at_default_lease]
    others = [f"`{name}`" for name in result.defects if name not in result.defects_at_default_lease]
    return [
        f"[{library.name}](../../examples/libraries/{library.worker}) {result.version}, {library.registry}",
        library.default_lease,
        "" if result.handover_ms is None else str(result.handover_ms),
        "" if result.takeover_ms is None else f"{result.takeover_ms / result.lease_ms:.2f}",
        (", ".join(lasting) or "None") + (" (partial search)" if is_partial or result.diverged else ""),
        ", ".join(others),
        library.note,
    ]


def table(libraries: list[Library], results: dict[str, Result]) -> str:
    rows = [
        ["Library", "Default lease", "Handover, ms", "Takeover, leases", "Defects", "With a short lease", "Notes"],
        ["---", *["--:"] * 3, *["---"] * 3],
        *(row(it, results[it.name]) for it in libraries),
    ]
    return "".join(f"|{'|'.join(cells)}|\n" for cells in rows)


def read_results() -> dict[str, Result]:
    return {name: Result(**it) for name, it in json.loads(RESULTS.read_text()).items()}


def page(libraries: list[Library]) -> str:
    results = read_results()
    tested = [it for it in libraries if it.name in results]
    disagreements = [
        f"{it.name}: the test finds {list(results[it.name].defects)}, but libraries.toml explains {it.defects}"
        for it in tested
        if set(it.defects) != set(results[it.name].defects)
    ]
    if disagreements:
        sys.exit("\n".join(disagreements))
    return f"{PAGE.read_text().partition(MARKER)[0]}{MARKER}\n{table(tested, results)}"


def main() -> None:
    libraries = [Library(**it) for it in tomllib.loads((SOURCE / "libraries.toml").read_text())["library"]]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="LIBRARY", help="test this library again")
    parser.add_argument("--fencepost", default="fencepost", help="the command to run")
    parser.add_argument("--bounded", action="store_true", help="search only within the bounds in libraries.toml")
    parser.add_argument("--timeout", help="stop each search after this time")
    parser.add_argument("--threads", help="schedules to run at once")
    parser.add_argument("--print", action="store_true", help="test nothing, and print the page for results.json")
    arguments = parser.parse_args()
    if arguments.print:
        print(page(libraries), end="")
        return
    if unknown := set(arguments.names) - {it.name for it in libraries}:
        parser.error(f"not in libraries.toml: {', '.join(sorted(unknown))}")
    fencepost = shutil.which(arguments.fencepost)
    if fencepost is None:
        parser.error(f"{arguments.fencepost} not found; give its path with --fencepost")
    limits = [f"--{it}={value}" for it in ("timeout", "threads") if (value := getattr(arguments, it))]

    # Node looks for libraries beside a worker.
    shutil.copytree(SOURCE, STAGE, dirs_exist_ok=True)
    results = read_results()
    names = arguments.names or [it.name for it in libraries if it.name not in results]
    for library in libraries:
        if library.name in names:
            result = test(str(Path(fencepost).resolve()), library, limits, arguments.bounded)
            # Another run of this script may have added a result.
            results = read_results() | {library.name: result}
            RESULTS.write_text(json.dumps({it: asdict(results[it]) for it in sorted(results)}, indent=2) + "\n")
    PAGE.write_text(page(libraries))


if __name__ == "__main__":
    main()
