# shellcheck shell=bash disable=SC2154
# The body of a stand-in for tikv-server or pd-server. subject.sh prepends $tester, $build and $defect.
case $1 in
--version | -V) printf 'TiKV\nRelease Version:   8.5.7\nGit Commit Hash:   %040d\n' "${#build}" && exit ;;
--config-info) exit 1 ;;
--config-check)
  # The tester makes sure that this check can fail.
  if grep -qF '[[1]]' "$3"; then echo 'invalid type' && exit 1; fi
  echo 'config check successful' && exit
  ;;
esac

flags=("--parent-pid=$PPID" --profile=fast)
for flag; do
  case $flag in
  --name=* | --pd-endpoints=* | --addr=* | --status-addr=*) flags+=("$flag") ;;
  --data-dir=*) flags+=("$flag") && number=${flag##*[!0-9]} ;;
  --config=*) replicas=$(sed -n 's/.*max-replicas = //p' "${flag#*=}") ;;
  --client-urls=*) flags+=("--client-addr=${flag#*//}") ;;
  esac
done
[ "${0##*/}" != pd-server ] || exec "$tester" internal-pd "--max-replicas=$replicas" "${flags[@]}"
exec "$tester" internal-store "--store-id=$number" --read=read-index ${defect:+"$defect"} "${flags[@]}"
