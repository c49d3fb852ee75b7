name: cache/save
description: A stand-in that packs the paths that exist, and never replaces an entry
inputs:
  path: {default: ""}
  key: {default: ""}
runs:
  using: composite
  steps:
    - shell: bash
      env:
        THE_PATH: ${{ inputs.path }}
        THE_KEY: ${{ inputs.key }}
      run: |
        mkdir -p "$STORE/cache"
        [ -e "$STORE/cache/$THE_KEY" ] || tar -cf "$STORE/cache/$THE_KEY" --ignore-failed-read $THE_PATH
