#!/usr/bin/env bash
# The steps of action.yml. Runs on Linux, on macOS with Bash 3.2, and in Git Bash on Windows.
set -euo pipefail

root=$RUNNER_TEMP/fencepost
fencepost=$root/bin/fencepost

# GitHub drops a summary of more than 1 MiB.
max_report_bytes=900000

hash=(sha256sum)
command -v sha256sum >/dev/null || hash=(shasum -a 256)

fail() {
    echo "::error title=Fencepost::$1"
    exit 2
}

has_text() { [[ $1 = *[![:space:]]* ]]; }

# Names the cache entry, and puts the command on the PATH of later steps. The key comes from the sources, because a
# branch or tag can move, and the action's checkout has no git history.
prepare() {
    local digest
    if [ "${FENCEPOST_INSTALL_ONLY:-}" = true ] && has_text "${FENCEPOST_MODELS:-}${FENCEPOST_JOBS:-}${FENCEPOST_ARGS:-}"; then
        fail "With 'install-only', nothing is checked. Remove it, or remove the inputs 'models', 'jobs' and 'args'."
    fi
    cd "$GITHUB_ACTION_PATH"
    digest=$({
        # A binary does not start with an older C library than it was built with.
        getconf GNU_LIBC_VERSION 2>/dev/null || true
        # A build with an old C compiler lacks `fencepost test`.
        ${CC:-cc} --version 2>/dev/null || true
        find Cargo.toml Cargo.lock crates models src -type f ! -name '*.md' -exec "${hash[@]}" {} + | LC_ALL=C sort
        # The language server and `explain` embed these pages.
        "${hash[@]}" docs/reference/{language,properties,statements,storage-rules}.md docs/guides/user-properties.md docs/start/glossary.md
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

# Sets `words` to the words of the input $1, whose text is $2. xargs reads quotes and expands nothing.
split_words() {
    local word
    words=()
    has_text "$2" || return 0
    xargs printf '%s\0' <<<"$2" >"$work/words" 2>/dev/null || fail "The input '$1' has an unmatched quote."
    while IFS= read -r -d '' word; do
        words+=("$word")
    done <"$work/words"
}

# Sets the arrays `models`, `jobs` and `options` from the inputs. A `--job` in `args` counts as a line of `jobs`.
# Bash 3.2 treats an empty array as unset, so an array that can be empty is expanded as ${array[@]+"${array[@]}"}.
read_inputs() {
    local words line option sets_jobs="^--set=[[:space:]\"']*jobs[[:space:]\"']*="
    split_words models "${FENCEPOST_MODELS:-}"
    models=(${words[@]+"${words[@]}"})
    while IFS= read -r line; do
        if has_text "$line"; then jobs+=("--job=$line"); fi
    done <<<"${FENCEPOST_JOBS:-}"

    split_words args "${FENCEPOST_ARGS:-}"
    set -- ${words[@]+"${words[@]}"}
    while [ $# -gt 0 ]; do
        option=$1
        shift
        # The options that this script looks at are joined with their values. The command reports a missing value.
        case $option in
        --job | --set | --accept | --out | --trace-out | --report)
            if [[ $# -gt 0 && $1 != -?* ]]; then
                option+="=$1"
                shift
            fi
            ;;
        esac
        if [[ $option =~ $sets_jobs ]]; then
            fail "'--set jobs=' in the input 'args' would replace other jobs. Write these jobs in the input 'jobs'."
        fi
        case $option in
        --job=*) jobs+=("$option") ;;
        *) options+=("$option") ;;
        esac
    done
}

# Succeeds if $1 is the model file of a lock, and the jobs can run under that lock.
is_lock_for_jobs() {
    local report status=0
    [ -f "$1" ] || return 1
    report=$("$fencepost" check --max-states 1 --format json "${jobs[@]}" -- "$1" 2>/dev/null) || status=$?
    # If the file is a lock's model, `--job` changes the built-in file of jobs, which is then the report's origin.
    # A file of jobs is the origin itself, even if it names a lock.
    [[ $status != 2 && $report = *'"origin": "ideal-lock (built in)"'* ]]
}

# Puts `jobs-` before the name of each output in `options`, so that the second check keeps the reports of the first.
rename_outputs() {
    local index option path name
    for ((index = 0; index < ${#options[@]}; index++)); do
        option=${options[index]}
        case $option in
        --out=* | --trace-out=* | --report=*)
            path=${option#*=}
            case $path in "" | - | /dev/*) continue ;; esac
            while [[ $path = ?*[/\\] || $path = ?*/. ]]; do path=${path%?}; done
            name=${path##*[/\\]}
            options[index]=${option%%=*}=${path%"$name"}jobs-$name
            ;;
        esac
    done
}

# Runs `fencepost check` with the arguments after $1. Sets `status`, and writes the summary's text to $work/$1.md.
run_check() {
    local report=$work/$1-report.md errors=$work/$1-errors.txt text=$work/$1.md
    shift
    status=0
    "$fencepost" check --format human --format github --format markdown --out "$report" "$@" 2>"$errors" || status=$?
    cat "$errors" >&2
    # Errors are indented, because no text can end an indented code block, as it could a fenced one.
    if [ ! -s "$report" ]; then
        sed 's/^/    /' "$errors" >"$text"
        echo "::error title=Fencepost::The check ended without a report. The log and the job summary have the reason."
        # With `--help`, the command exits with 0 although it has checked nothing.
        [ "$status" != 0 ] || status=2
    elif grep -qF -- "$(grep -m 1 '^error' "$errors")" "$report"; then
        # The report has any error too, but not the notes on what was skipped.
        { sed -n 's/^note: /    &/p' "$errors" && echo && cat "$report"; } >"$text"
    else
        { sed 's/^/    /' "$errors" && echo && cat "$report"; } >"$text"
    fi
}

# Prints the more severe of two exit codes. As in the command, the order is: passed, unknown, failed, error.
more_severe() {
    case $1,$2 in
    0,* | 3,[!0]* | 1,[!03]*) echo "$2" ;;
    *) echo "$1" ;;
    esac
}

verdict() {
    case $1 in
    0) echo passed ;;
    1) echo failed ;;
    3) echo unknown ;;
    *) echo error ;;
    esac
}

# Checks the models and the jobs separately, because `--job` would replace the check of a model that is named beside it.
check_models_and_jobs() {
    local lock=ideal-lock title="Jobs, under an ideal lock" note="" model_options=() model_status option
    if [ ${#models[@]} = 1 ] && is_lock_for_jobs "${models[0]}"; then
        lock=${models[0]}
        title="Jobs, under the model's lock"
    fi
    for option in ${options[@]+"${options[@]}"}; do
        # Beside a lock, these options describe the jobs, as in `--set work=20s`. The model alone would reject them.
        if [[ $lock != ideal-lock && ($option = --set=* || $option = --accept=*) ]]; then
            note="The options --set and --accept apply only to the jobs. The lock's model is checked without them."
        else
            model_options+=("$option")
        fi
    done

    echo "Models:"
    [ -z "$note" ] || echo "$note"
    run_check models ${model_options[@]+"${model_options[@]}"} -- "${models[@]}"
    model_status=$status
    printf '\n%s:\n' "$title"
    rename_outputs
    run_check jobs ${options[@]+"${options[@]}"} "${jobs[@]}" -- "$lock"

    # Both verdicts come first, because the end of a long summary is cut.
    {
        echo "- Models: $(verdict "$model_status")"
        echo "- $title: $(verdict "$status")"
        [ -z "$note" ] || printf '\n%s\n' "$note"
        printf '\n## Models\n\n'
        cat "$work/models.md"
        printf '\n## %s\n\n' "$title"
        cat "$work/jobs.md"
    } >"$work/summary.md"
    status=$(more_severe "$model_status" "$status")
}

# Prints the job summary for the exit code $1 and the Markdown in the file $2.
summary() {
    echo "## Fencepost: $(verdict "$1")"
    echo
    LC_ALL=C awk -v left="$max_report_bytes" '
        { left -= length($0) + 1 }
        left < 0 { print fence "\nThe report is cut here. The log has all of it."; exit }
        /^```/ { fence = fence ? "" : "```\n" }
        { print }' "$2"
}

check() {
    local status work models=() jobs=() options=()
    work=$(mktemp -d "$RUNNER_TEMP/fencepost-check.XXXXXX")
    read_inputs
    if [ ${#jobs[@]} = 0 ]; then
        # Without a model, the command would check its built-in example and pass.
        [ ${#models[@]} != 0 ] || fail "The input 'models' is empty; name a model file or directory, or state 'jobs'."
        run_check summary ${options[@]+"${options[@]}"} -- "${models[@]}"
    elif [[ ${#models[@]} = 0 || (${#models[@]} = 1 && ! -e ${models[0]}) ]]; then
        # A single name from the catalogue is the lock of the jobs. The ideal lock is named too, so that the command
        # rejects a model in `args` instead of replacing its jobs.
        run_check summary ${options[@]+"${options[@]}"} "${jobs[@]}" -- "${models[0]-ideal-lock}"
    else
        check_models_and_jobs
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
