#!/bin/sh
# Starts a Redis server and a Sentinel. n1 is the first master. Both programs record a failover in
# their configuration files, so those are written only once.
master=${SIM_PEERS%%,*}
if [ "$SIM_START" = 1 ]; then
  printf '%s\n' "bind $SIM_IP" 'protected-mode no' 'appendonly yes' 'appendfsync always' \
    'repl-diskless-sync-delay 0' >node.conf
  [ "$SIM_IP" = "$master" ] || echo "replicaof $master 6379" >>node.conf
  printf '%s\n' "bind $SIM_IP" "sentinel monitor main $master 6379 2" \
    'sentinel down-after-milliseconds main 1000' 'sentinel failover-timeout main 3000' >watch.conf
  sync
fi
redis-server watch.conf --sentinel &
exec redis-server node.conf
