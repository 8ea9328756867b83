#!/bin/sh
# Starts `snowflk serve` on a simulated machine, and beside it the operator's job that $1 names.
job=$1
shift
program=snowflk
members=3

change_members() { until snowflk member "$@" --at n1:6379; do sleep 0.3; done; }

mark_complete() { touch "done.$1" && sync "done.$1" .; }

# A backup or a restored directory that was reported as complete must survive any crash.
take_backups() {
  for copy in copy.*; do
    [ ! -e "done.$copy" ] || snowflk inspect "$copy" >/dev/null || kill -ABRT $$
  done
  for number in 1 2; do
    sleep 1
    copy=copy.$SIM_START.$number
    snowflk backup data "$copy" && mark_complete "$copy" &&
      snowflk restore "$copy" "$copy.restored" --cluster-id 2 && mark_complete "$copy.restored"
  done
}

# Obsolete values cause merges, after which a member that is behind needs a snapshot.
overwrite_values() {
  for _ in 1 2 3 4 5 6; do
    head -c 100000 /dev/zero | redis-cli -h "$SIM_IP" -r 10 -x set filler >/dev/null 2>&1
    snowflk merge --at "$SIM_IP:6379"
    sleep 1
  done
}

case $job in
  members)
    [ "$SIM_ID" != 1 ] || { change_members add 4 && change_members remove 2; } &
    if [ "$SIM_ID" = 4 ]; then
      while :; do  # It exits if its first request gets no reply.
        snowflk serve --join n1:6379 --node-id 4 --data-dir data --segment-size 1MiB \
          --listen-peers "$SIM_IP:7101" --listen-clients "$SIM_IP:6379" && exit
        [ $? = 2 ] || exit 1
      done
    fi
    ;;
  maintenance)
    [ "$SIM_ID" != 2 ] || { sleep 0.5 && overwrite_values; } &
    [ "$SIM_ID" != 1 ] || take_backups &
    ;;
  tls)
    set -- "$@" --tls-ca certs/ca.crt --tls-cert "certs/node$SIM_ID.crt" \
      --tls-key "certs/node$SIM_ID.key" --tls-peers on --tls-clients off
    ;;
  upgrade) [ "$SIM_START" != 1 ] || program=./older_snowflk ;;
esac

peers=$(for id in $(seq $members); do echo "$id=127.1.0.$id:7101@127.1.0.$id:6379"; done)
set -- "$@" --cluster-id 1 --node-id "$SIM_ID" --peers "$(echo "$peers" | paste -sd ,)" \
  --data-dir data --segment-size 1MiB
[ "$SIM_START" != 1 ] || set -- "$@" --bootstrap
exec $program serve "$@"
