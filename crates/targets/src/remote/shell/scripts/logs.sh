# Reads the new part of a log.

# part FILE OFFSET SIZE BYTES_MAX
part() {
  [ "$2" -le "$3" ] || set -- "$1" 0 "$3" "$4"
  [ $(($3 - $2)) -le "$4" ] || set -- "$1" $(($3 - $4)) "$3"
  tail -c +$(($2 + 1)) "$1" | head -c $(($3 - $2))
}

# read_log FILE INODE OFFSET BYTES_MAX
# Prints the file's inode and size on one line, then the text. Follows one rotation.
read_log() {
  mark=$(stat -L -c '%i %s' "$1") || exit 1
  echo "$mark"
  if [ "${mark% *}" != "$2" ]; then
    rotated=$(find "${1%/*}/" -maxdepth 1 -type f -inum "$2" | head -n 1)
    [ -z "$rotated" ] || part "$rotated" "$3" "$(stat -c %s "$rotated")" "$4"
    set -- "$1" "$2" 0 "$4"
  fi
  part "$1" "$3" "${mark#* }" "$4"
}
