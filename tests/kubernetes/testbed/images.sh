# The images of testbed.sh, made of this machine's programs, so that no registry is needed.
# A layer is assembled in DIR/layers/NAME, and packed without compression.
# shellcheck shell=bash disable=SC2154 # testbed.sh sets the shared variables.

# add_libraries LAYER PROGRAM...
add_libraries() {
  { ldd "${@:2}" 2>/dev/null || true; } | sed -n 's|^\t[^/]*\(/[^ ]*\) (.*|\1|p' | sort -u |
    xargs -I{} install -D {} "$dir/layers/$1{}"
}

# add_program LAYER PROGRAM PATH
add_program() {
  install -D "$2" "$dir/layers/$1$3"
  add_libraries "$1" "$2"
}

# add_script LAYER PATH <SCRIPT
add_script() { install -D /dev/stdin "$dir/layers/$1$2"; }

# image NAME CONFIG LAYER...: imports NAME:test. CONFIG holds fields of an OCI image configuration.
image() (
  local name=$1 config=$2 layer digests='' files=''
  shift 2
  cd "$dir/layers" || exit
  for layer in "$@"; do
    if [ -d "$layer" ]; then
      tar -c -C "$layer" . | tee "$layer.tar" | openssl sha256 -r | cut -c-64 >"$layer.digest"
      rm -r "$layer"
    fi
    digests+=${digests:+,}\"sha256:$(cat "$layer.digest")\"
    files+=${files:+,}\"$layer.tar\"
  done
  printf '{"architecture":"%s","os":"linux","config":{%s},"rootfs":{"type":"layers","diff_ids":[%s]}}' \
    "$(dpkg --print-architecture)" "$config" "$digests" >config.json
  printf '[{"Config":"config.json","RepoTags":["%s:test"],"Layers":[%s]}]' "$name" "$files" \
    >manifest.json
  import_images tar -c config.json manifest.json "${@/%/.tar}" >/dev/null
)

base_images() {
  local root=$dir/layers/base programs program
  mapfile -t programs < <(
    dpkg -L coreutils | grep -E '^(/usr)?/bin/'
    type -P sh bash awk sed grep tar gzip find xargs getent hostname nsenter setsid unshare flock script
  )
  mkdir -p "$root"/{usr/bin,etc,root,run,var}
  install -d -m 1777 "$root"/{tmp,var/tmp}
  ln -s usr/bin "$root/bin"
  ln -s ../run "$root/var/run"
  cp -L "${programs[@]}" "$root/usr/bin"
  add_libraries base "${programs[@]}"
  printf '%s\n' root:x:0:0::/root:/bin/sh tester:x:1000:1000::/home/tester:/bin/sh >"$root/etc/passwd"
  printf '%s\n' root:x:0: tester:x:1000: >"$root/etc/group"
  echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
  # Ignoring SIGCHLD reaps the orphans of a pod that shares its process namespace.
  image pause '"Entrypoint":["/bin/env","--ignore-signal=CHLD","/bin/sleep","infinity"]' base

  for program in /usr/local/bin/kubectl /usr/sbin/nft /usr/bin/{ip,ss}; do
    add_program tools "$(type -P "${program##*/}")" "$program"
  done
  install -d -m 1777 "$dir"/layers/tools/{work,state}
  install -d -o 1000 -g 1000 "$dir/layers/tools/home/tester"
}

# tester_image JEPSEN_TIKV: imitates the last stage of the Dockerfile.
tester_image() {
  add_program tester "$1" /usr/local/bin/jepsen-tikv
  image jepsen-tikv '"User":"tester","WorkingDir":"/work","Entrypoint":["jepsen-tikv"],"Cmd":["test"],
    "Env":["PATH=/usr/local/bin:/usr/sbin:/usr/bin","XDG_STATE_HOME=/state"]' base tools tester
}

# server_image TIKV_SERVER PD_SERVER
server_image() {
  local setting root=$dir/layers/servers
  add_program servers "$2" /pd-server
  # The operator's start scripts need these three.
  add_program servers /bin/bash /usr/bin/sh
  add_program servers "$(type -P wget)" /usr/bin/wget
  add_script servers /usr/bin/nslookup <<<$'#!/bin/sh\nexec getent hosts "$1"'
  # All pods share a ConfigMap, so the image holds the configuration of those that differ.
  add_program servers "$1" /opt/tikv-server
  add_script servers /tikv-server <<'END'
#!/bin/bash
own=/opt/$HOSTNAME.toml
[ ! -e "$own" ] || set -- "${@/#--config=*/--config=$own}"
exec -a /tikv-server /opt/tikv-server "$@"
END
  for setting in "${settings[@]}"; do
    [[ $setting =~ ^[0-9]+: ]] || continue
    tikv_config "${setting%%:*}" >"$root/opt/testbed-tikv-${setting%%:*}.toml"
  done
  image servers '"Env":["PATH=/usr/bin"]' base servers
}
