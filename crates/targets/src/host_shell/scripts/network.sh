# Gives each network fault an nftables table of its own. No other table is read or changed.

drop_table() { printf '%s\n' "add table inet $1" "delete table inet $1" | nft -f -; }

# add_rules [CGROUP RULES]...
# The cgroup of a server that is down does not exist, and nft would reject its rules.
add_rules() {
  while [ $# != 0 ]; do
    [ ! -d "/sys/fs/cgroup$1" ] || printf '%s\n' "$2"
    shift 2
  done | nft -f -
}

# filter FAULT TABLE DEFINITION [CGROUP RULES]...
filter() {
  arm "network-$1" drop_table "$2"
  printf '%s\n' "$3" | nft -f - || exit 1
  shift 3
  add_rules "$@"
}

# unfilter FAULT TABLE
unfilter() {
  nft list counter inet "$2" dropped 2>/dev/null |
    sed -n 's/.*packets \([0-9]*\) .*/packets \1/p'
  undo "network-$1"
}
