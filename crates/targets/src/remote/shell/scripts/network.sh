# Gives each network fault an nftables table of its own. No other table is read or changed.
# NETNS is the file of a pod's network namespace, or empty for the host's.

# nft_in NETNS ARGUMENT...
# A deleted pod's namespace is gone, and so are its rules.
nft_in() (
  netns=$1
  shift
  [ -n "$netns" ] || exec nft "$@"
  nsenter --net="$netns" nft "$@" || ! nsenter --net="$netns" true 2>/dev/null
)

# drop_table TABLE NETNS
drop_table() { printf '%s\n' "add table inet $1" "delete table inet $1" | nft_in "$2" -f -; }

# filter FAULT TABLE NETNS DEFINITION [CGROUP RULES]...
# Replaces the table's rules, and keeps its counter.
filter() {
  arm "network-$1" drop_table "$2" "$3"
  {
    printf '%s\n' "$4" "flush table inet $2"
    shift 4
    while [ $# != 0 ]; do
      # The cgroup of a server that is down does not exist, and nft would reject its rules.
      [ ! -d "/sys/fs/cgroup$1" ] || printf '%s\n' "$2"
      shift 2
    done
  } | nft_in "$3" -f -
}

# unfilter FAULT TABLE NETNS
unfilter() {
  nft_in "$3" list counter inet "$2" dropped 2>/dev/null |
    sed -n 's/.*packets \([0-9]*\) .*/packets \1/p'
  undo "network-$1"
}
