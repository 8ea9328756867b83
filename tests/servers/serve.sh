#!/bin/sh
# Starts `snowflk serve` on a simulated machine, and beside it the operator's job that $1 names.
job=$1
shift
program=snowflk
members=3

change_members() { until snowflk member "$@" --at n1:6379; do sleep 0.3; done; }

# A backup that was reported as complete must survive any crash.
take_backups() {
  for backup in backup.*; do
    [ ! -e "done.$backup" ] || snowflk inspect "$backup" >/dev/null || kill -ABRT $$
  done
  for number in 1 2; do
    sleep 1
    backup=backup.$SIM_START.$number
    ! snowflk backup data "$backup" || { touch "done.$backup" && sync "done.$backup" .; }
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
  backups) [ "$SIM_ID" != 1 ] || take_backups & ;;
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
