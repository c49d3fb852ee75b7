# Describes a host and its servers in lines of "KEY VALUE", and changes nothing. A key that begins
# with "no-" gives the reason why something cannot be done.

has() { command -v "$1" >/dev/null; }

privileges() {
  if [ "$uid" = 0 ]; then
    echo root
  elif sudo -n sh -c : 2>/dev/null; then
    echo sudo
  fi
}

# Containers share a boot ID, and so do virtual machines that were cloned while they ran.
host_identity() {
  boot=$(cat /proc/sys/kernel/random/boot_id) &&
    namespaces=$(readlink /proc/self/ns/pid /proc/self/ns/net) &&
    echo host "$boot" $namespaces $(ip -o address | awk '{ print $4 }')
}

needs_root() { [ "$uid" != 0 ] && echo "$1 it needs root or sudo without a password"; }

# path_flag NAME DEFAULT
path_flag() {
  value=$(tr '\0' '\n' <"/proc/$pid/cmdline" | sed -n -e "s/^$1=//p" -e "/^$1\$/{n;p;}" | head -n 1)
  case $value in
  '') printf '%s\n' "$2" ;;
  /*) printf '%s\n' "$value" ;;
  *) printf '%s\n' "$(readlink "/proc/$pid/cwd")/$value" ;;
  esac
}

# Sets $cgroup if the server has one of its own in cgroup v2.
inspect_unit() {
  path=$(sed -n -e 's/^0:://p' -e 's/^[0-9]*:name=systemd://p' "/proc/$pid/cgroup" |
    grep '\.service$' | head -n 1)
  unit=${path##*/} cgroup=
  owner=$(printf '%s\n' "$path" | sed -n 's|.*/user@\([0-9]*\)\.service/.*|\1|p')
  owner=${owner:-system}
  # Stopping a unit that merely contains the server, such as sshd's, would stop much more.
  if [ -z "$unit" ] || [ "$(property "$unit" "$owner" MainPID 2>/dev/null)" != "$pid" ]; then
    echo "no-kill it is not the main process of a systemd service"
    return
  fi
  printf '%s\n' "unit $unit" "owner $owner"
  [ ! -e "/sys/fs/cgroup$path/cgroup.events" ] || cgroup=$path
  printf '%s\n' "cgroup $cgroup"
  [ "$owner" = "$uid" ] || ! needs_root no-kill || return
  for relation in RequiredBy BoundBy ConsistsOf; do
    others=$(property "$unit" "$owner" $relation | tr ' ' '\n' | grep '\.service$' | head -n 1)
    [ -z "$others" ] || printf '%s\n' "no-kill stopping $unit would also stop $others"
  done
}

# nft only checks these rules.
accepts() {
  echo "table inet jepsen_tikv_$run { chain c { type filter hook output priority 0; $1; }; }" |
    nft -c -f - 2>&1
}

inspect_network() {
  ! needs_root no-network || return
  has nft || { echo "no-network nft is missing: install nftables" && return; }
  why=$(accepts counter) || { echo "no-network nft failed: $why" | head -n 1 && return; }
  case $cgroup in '' | *[!A-Za-z0-9/._@-]*) return ;; esac
  level=$(printf %s "$cgroup" | tr -cd / | wc -c)
  match="socket cgroupv2 level $level \"${cgroup#/}\""
  ! accepts "$match" >/dev/null || echo "sockets $match"
}

# Prints the directories in which the server has files of RocksDB, Titan, Raft Engine or etcd open.
# Settings, links and mounts can each put them on another disk than the data directory.
storage_directories() {
  ls -l "/proc/$pid/fd" 2>/dev/null |
    sed -n -E 's,^[^>]*> (/.*)/(LOCK|[0-9]{6}[0-9]*\.log|[0-9a-f-]+\.(sst|blob|raftlog|rewrite|wal))$,\1,p' |
    sort -u
}

# Keeps one of the directories on its input for each file system.
one_per_file_system() { tr '\n' '\0' | xargs -0 stat -c '%d %n' 2>/dev/null | sort -nu | cut -d' ' -f2-; }

# disk_of DIRECTORY
disk_of() {
  device=/sys/dev/block/$(findmnt -n -f -o MAJ:MIN -T "$1" 2>/dev/null | tr -d ' ')
  # Only whole disks can be throttled.
  [ ! -e "$device/partition" ] || device=$device/..
  cat "$device/dev" 2>/dev/null
}

# disks DATA_DIR: prints the server's disks on one line, or fails with a directory that has none.
disks() {
  { printf '%s\n' "$1" && storage_directories | one_per_file_system; } | (
    found=
    while IFS= read -r directory; do
      found="$found $(disk_of "$directory")" || fail "$directory is not on a block device"
    done
    printf '%s\n' $found | sort -u | xargs
  )
}

inspect_disk() {
  ! needs_root no-disk || return
  root=$(blkio_root)
  if [ -z "$1" ]; then
    echo "no-disk its data directory is unknown: set data_dir in the topology"
  elif ! devices=$(disks "$1" 2>&1); then
    printf '%s\n' "no-disk $devices"
  elif [ -w "$root/blkio.throttle.write_iops_device" ] ||
    { [ -z "$root" ] && [ -n "$cgroup" ] && [ -w "/sys/fs/cgroup$cgroup/io.max" ]; }; then
    echo "device $devices"
  elif [ -z "$root" ] && [ -n "$cgroup" ]; then
    printf '%s\n' "no-disk run: systemctl set-property --runtime $unit IOAccounting=yes"
  else
    echo "no-disk it has no cgroup that can limit I/O"
  fi
}

# inspect_log KEY FILE
inspect_log() { [ -f "$2" ] && [ -r "$2" ] && printf '%s\n' "$1 $(stat -L -c '%i %s' "$2") $2"; }

# is_at ADDRESS IPS: succeeds if this host has one of the IPs, or the process advertises the address.
is_at() {
  for ip in $2; do ! ip route get "$ip" 2>/dev/null | grep -q '^local' || return 0; done
  tr '\0' '\n' <"/proc/$pid/cmdline" |
    sed -n -E -e 's/^--advertise-(addr|client-urls)=//p' -e '/^--advertise-(addr|client-urls)$/{n;p;}' |
    tr , '\n' | sed 's|.*://||' | grep -qxF -e "$1"
}

# inspect PORT tikv|pd DATA_DIR LOG_FILE ADDRESS IPS
inspect() {
  for program in ss ip setsid awk; do has $program || fail "$program is missing"; done
  pid=$(listeners "$1")
  case $pid in
  '') fail "no process that this user can see listens on port $1" ;;
  *[!0-9]*) fail "several processes listen on port $1" ;;
  esac
  identify "$pid" || fail "the process on port $1 has exited"
  read -r program <"/proc/$pid/comm"
  case $program in *"$2"*) ;; *) fail "port $1 belongs to $program, not to $2-server" ;; esac
  is_at "$5" "$6" || fail "the server on port $1 of this host is not $5: check its manage_host"
  echo "process $pid $start"
  inspect_timer
  inspect_unit
  inspect_network
  inspect_disk "$(path_flag --data-dir "$3")"
  inspect_log log "$(path_flag --log-file "$4")" ||
    echo "no-log its log file is unknown or unreadable: set log_dir in the topology"
  inspect_log output "$(readlink "/proc/$pid/fd/2")"
  return 0
}
