name: download-artifact
description: A stand-in that gives each artifact a folder, unless there is only one
inputs:
  name: {default: ""}
  pattern: {default: ""}
  path: {default: ""}
runs:
  using: composite
  steps:
    - shell: bash
      env:
        THE_NAME: ${{ inputs.name }}
        THE_PATTERN: ${{ inputs.pattern }}
        THE_PATH: ${{ inputs.path }}
      run: |
        shopt -s nullglob
        artifacts=("$STORE/artifacts/$GITHUB_RUN_ID"/$THE_NAME$THE_PATTERN)
        mkdir -p "$THE_PATH"
        case ${#artifacts[@]} in
        0) ;;
        1) cp -r "${artifacts[0]}/." "$THE_PATH" ;;
        *) cp -r "${artifacts[@]}" "$THE_PATH" ;;
        esac
