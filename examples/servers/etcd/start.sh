#!/bin/sh
# Starts one member of an etcd cluster. snowflk sets the variables.
members=
id=0
for address in $(echo "$SIM_PEERS" | tr , ' '); do
  id=$((id + 1))
  members=${members:+$members,}n$id=http://$address:2380
done
exec "${ETCD:-etcd}" --name "n$SIM_ID" --data-dir data --initial-cluster "$members" \
  --listen-peer-urls "http://$SIM_IP:2380" --initial-advertise-peer-urls "http://$SIM_IP:2380" \
  --listen-client-urls "http://$SIM_IP:2379" --advertise-client-urls "http://$SIM_IP:2379"
