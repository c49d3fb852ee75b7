name: cache/restore
description: A stand-in that unpacks the newest entry whose key has the prefix
inputs:
  path: {default: ""}
  key: {default: ""}
  restore-keys: {default: ""}
runs:
  using: composite
  steps:
    - shell: bash
      env:
        THE_PATH: ${{ inputs.path }}
        THE_KEY: ${{ inputs.key }}
        THE_RESTORE_KEYS: ${{ inputs.restore-keys }}
      run: |
        newest=$(ls -t "$STORE/cache/$THE_RESTORE_KEYS"* 2>/dev/null | sed -n 1p) || exit 0
        tar -xf "$newest"
