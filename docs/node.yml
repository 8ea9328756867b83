# One node of a cluster of three. `snowflk serve --config node.yml --bootstrap` starts it the first
# time, `snowflk serve --config node.yml` ever after. All keys: snowflk help serve.
# With systemd, these are `systemctl start snowflk-bootstrap` and `systemctl start snowflk`.
cluster_id: 1
node_id: 1
peers:
  - { id: 1, address: 127.0.0.1:7101, clients: 127.0.0.1:6379 }
  - { id: 2, address: 127.0.0.1:7102, clients: 127.0.0.1:6380 }
  - { id: 3, address: 127.0.0.1:7103, clients: 127.0.0.1:6381 }
data_dir: /var/lib/snowflk/1
request_timeout: 5s
