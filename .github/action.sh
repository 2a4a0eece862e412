#!/usr/bin/env bash
# The steps of action.yml. Runs on Linux, on macOS with Bash 3.2, and in Git Bash on Windows.
set -euo pipefail

root=$RUNNER_TEMP/fencepost

# GitHub drops a summary of more than 1 MiB.
max_report_bytes=900000

hash=(sha256sum)
command -v sha256sum >/dev/null || hash=(shasum -a 256)

fail() {
    echo "::error title=Fencepost::$1"
    exit 2
}

# Names the cache entry, and puts the command on the PATH of later steps. The key comes from the sources, because a
# branch or tag can move, and the action's checkout has no git history.
prepare() {
    local digest
    cd "$GITHUB_ACTION_PATH"
    digest=$({
        # A binary does not start with an older C library than it was built with.
        getconf GNU_LIBC_VERSION 2>/dev/null || true
        # A build with an old C compiler lacks `fencepost test`.
        ${CC:-cc} --version 2>/dev/null || true
        find Cargo.toml Cargo.lock crates models src -type f ! -name '*.md' -exec "${hash[@]}" {} + | LC_ALL=C sort
        # The language server and `explain` embed these pages.
        "${hash[@]}" docs/reference/{language,properties,storage-rules}.md docs/guides/user-properties.md docs/start/glossary.md
    } | "${hash[@]}")
    {
        echo "key=fencepost-$RUNNER_OS-$RUNNER_ARCH-${digest%% *}"
        echo "root=$root"
    } >>"$GITHUB_OUTPUT"
    echo "$root/bin" >>"$GITHUB_PATH"
}

# Installs the binary of the release $1, or else prints why it cannot.
download() (
    local target archive url=$GITHUB_SERVER_URL/$FENCEPOST_REPOSITORY/releases/download/$1 sum
    give_up() { echo "$1" && exit 1; }
    # As in workflows/release.yml.
    case $RUNNER_OS-$RUNNER_ARCH in
    Linux-X64) target=x86_64-unknown-linux-gnu.tar.gz ;;
    Linux-ARM64) target=aarch64-unknown-linux-gnu.tar.gz ;;
    macOS-ARM64) target=aarch64-apple-darwin.tar.gz ;;
    Windows-X64) target=x86_64-pc-windows-msvc.zip ;;
    *) give_up "has no binary for $RUNNER_OS on $RUNNER_ARCH" ;;
    esac
    archive=fencepost-$target
    cd "$(mktemp -d "$RUNNER_TEMP/fencepost-download.XXXXXX")" || give_up "cannot be saved"
    for file in SHA256SUMS "$archive"; do
        curl --fail --silent --show-error --location --retry 2 --max-time 300 --output "$file" "$url/$file" ||
            give_up "has no $file that could be downloaded"
    done
    sum=$("${hash[@]}" <"$archive")
    grep -qFx "${sum%% *}  $archive" SHA256SUMS || give_up "has an archive that does not match SHA256SUMS"
    case $archive in
    *.zip) unzip -q "$archive" ;;
    *) tar xzf "$archive" ;;
    esac || give_up "has an archive that cannot be unpacked"
    cd "${archive%%.*}" || give_up "has an archive without a binary"
    [ "$(./fencepost --version)" = "fencepost ${1#v}" ] || give_up "has a binary that does not run here, or has another version"
    { mkdir -p "$root/bin" && cp fencepost* "$root/bin"; } || give_up "cannot be saved"
)

install() {
    local reason
    if [[ ${FENCEPOST_REF:-} =~ ^v[0-9]+\.[0-9]+\.[0-9]+$ ]]; then
        if reason=$(download "$FENCEPOST_REF"); then
            echo "Installed the binary of release $FENCEPOST_REF."
            return
        fi
        echo "::warning title=Fencepost::Building from source, because release $FENCEPOST_REF $reason."
    fi
    command -v cargo >/dev/null || fail "Fencepost is built from source; install Rust in an earlier step."
    # The toolchain file and compiler flags of the user's project are not meant for this build.
    cd "$GITHUB_ACTION_PATH"
    unset RUSTFLAGS
    cargo install --locked --force --path . --root "$root" --profile "${FENCEPOST_PROFILE:-release}" \
        --target-dir "${CARGO_TARGET_DIR:-$RUNNER_TEMP/fencepost-target}"
}

# Appends the words of the input $1, whose text is $2, to `arguments`. xargs reads quotes and expands nothing.
add_words() {
    local word
    [[ $2 = *[![:space:]]* ]] || return 0
    xargs printf '%s\0' <<<"$2" >"$work/words" 2>/dev/null || fail "The input '$1' has an unmatched quote."
    while IFS= read -r -d '' word; do
        arguments+=("$word")
    done <"$work/words"
}

# Prints the job summary for the exit code $1 and the Markdown in the file $2.
summary() {
    case $1 in
    0) echo "## Fencepost: passed" ;;
    1) echo "## Fencepost: failed" ;;
    3) echo "## Fencepost: unknown" ;;
    *) echo "## Fencepost: error" ;;
    esac
    echo
    LC_ALL=C awk -v left="$max_report_bytes" '
        { left -= length($0) + 1 }
        left < 0 { print fence "\nThe report is cut here. The log has all of it."; exit }
        /^```/ { fence = fence ? "" : "```\n" }
        { print }' "$2"
}

check() {
    local status=0 work arguments report job
    # Without a model, the command would check its built-in example and pass.
    [[ ${FENCEPOST_MODELS:-}${FENCEPOST_JOBS:-} = *[![:space:]]* ]] ||
        fail "The input 'models' is empty; name a model file or directory, or state 'jobs'."
    work=$(mktemp -d "$RUNNER_TEMP/fencepost-check.XXXXXX")
    report=$work/report.md
    arguments=(--format human --format github --format markdown --out "$report")
    add_words args "${FENCEPOST_ARGS:-}"
    while IFS= read -r job; do
        [[ $job != *[![:space:]]* ]] || arguments+=("--job=$job")
    done <<<"${FENCEPOST_JOBS:-}"
    arguments+=(--)
    add_words models "${FENCEPOST_MODELS:-}"

    "$root/bin/fencepost" check "${arguments[@]}" 2>"$work/errors.txt" || status=$?
    cat "$work/errors.txt" >&2
    if [ -s "$report" ]; then
        # The report has the errors too, but not the notes on what was skipped.
        { sed -n 's/^note: /    &/p' "$work/errors.txt" && echo && cat "$report"; } >"$work/summary.md"
    else
        # No text can end an indented code block, as it could a fenced one.
        sed 's/^/    /' "$work/errors.txt" >"$work/summary.md"
        echo "::error title=Fencepost::The check ended without a report. The log and the job summary have the reason."
    fi
    summary "$status" "$work/summary.md" >>"$GITHUB_STEP_SUMMARY"
    echo "exit-code=$status" >>"$GITHUB_OUTPUT"
    exit "$status"
}

case ${1:-} in
prepare) prepare ;;
install) install ;;
check) check ;;
*) fail "usage: action.sh prepare|install|check" ;;
esac
