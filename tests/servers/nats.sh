#!/bin/sh
# Starts one NATS server with JetStream, alone or in a cluster.
set -- --jetstream --store_dir data --name "n$SIM_ID"
case $SIM_PEERS in *,*)
  set -- "$@" --cluster_name test --cluster "nats://$SIM_IP:6222" \
    --routes "$(echo "$SIM_PEERS" | sed 's|[^,]*|nats://&:6222|g')"
esac
exec nats-server "$@"
