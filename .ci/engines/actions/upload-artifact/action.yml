name: upload-artifact
description: A stand-in that copies the files, relative to their common folder and without their modes
inputs:
  name: {default: ""}
  path: {default: ""}
  retention-days: {default: ""}
runs:
  using: composite
  steps:
    - shell: bash
      env:
        THE_NAME: ${{ inputs.name }}
        THE_PATH: ${{ inputs.path }}
      run: |
        root=$(head -n 1 <<<"$THE_PATH")
        [ -d "$root" ] || root=${root%/*}
        shopt -s globstar
        for path in $THE_PATH; do
          [ -e "$path" ] || continue
          find -L "$path" -type f | while read -r file; do
            install -D -m 644 "$file" "$STORE/artifacts/$GITHUB_RUN_ID/$THE_NAME/${file#"$root"/}"
          done
        done
