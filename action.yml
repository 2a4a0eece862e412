name: Fencepost
description: Check models of distributed locks, with annotations and a job summary

inputs:
  models:
    description: >-
      Model files, directories and names from the catalogue, separated by spaces or lines.
      Required, unless there are `jobs` or `install-only` is true
    default: ""
  jobs:
    description: >-
      Jobs to check together, as for `--job`, one on each line. The files of `models` are checked too.
      If `models` names exactly one lock, the jobs run under that lock
    default: ""
  args:
    description: >-
      Further options of `fencepost check`, such as `--recursive --deny-warnings`.
      If both models and jobs are checked, the names of the jobs' output files start with `jobs-`
    default: ""
  install-only:
    description: With `true`, only installs `fencepost` for later steps. It cannot be combined with the other inputs
    default: "false"

outputs:
  exit-code:
    description: The exit code of `fencepost check`. If both models and jobs are checked, the more severe of the two codes
    value: ${{ steps.check.outputs.exit-code }}

# Inputs reach the script only as environment variables, so no shell reads them as code.
runs:
  using: composite
  steps:
    - name: Identify the revision
      id: revision
      shell: bash
      env:
        FENCEPOST_INSTALL_ONLY: ${{ inputs.install-only == 'true' }}
        FENCEPOST_MODELS: ${{ inputs.models }}
        FENCEPOST_JOBS: ${{ inputs.jobs }}
        FENCEPOST_ARGS: ${{ inputs.args }}
      run: bash "$GITHUB_ACTION_PATH/.github/action.sh" prepare

    - name: Restore Fencepost from the cache
      id: cache
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.revision.outputs.root }}
        key: ${{ steps.revision.outputs.key }}

    - name: Download or build Fencepost
      if: steps.cache.outputs.cache-hit != 'true'
      shell: bash
      env:
        FENCEPOST_REPOSITORY: ${{ github.action_repository }}
        FENCEPOST_REF: ${{ github.action_ref }}
      run: bash "$GITHUB_ACTION_PATH/.github/action.sh" install

    # `actions/cache` alone saves nothing in a job that fails, as it does when a check fails.
    - name: Save Fencepost to the cache
      if: steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.revision.outputs.root }}
        key: ${{ steps.revision.outputs.key }}

    - name: Check the models
      id: check
      if: inputs.install-only != 'true'
      shell: bash
      env:
        FENCEPOST_MODELS: ${{ inputs.models }}
        FENCEPOST_JOBS: ${{ inputs.jobs }}
        FENCEPOST_ARGS: ${{ inputs.args }}
      run: bash "$GITHUB_ACTION_PATH/.github/action.sh" check
