# The settings of this server. 'jangada server --help' lists all of them.
# The first start bootstraps the cluster, so set 'name' and 'initial-cluster' before it.
name: default
data-dir: /var/lib/jangada
listen-client-urls: http://127.0.0.1:2379
listen-peer-urls: http://127.0.0.1:2380
# Without a limit, the history of the keys fills the memory and the disk.
auto-compaction-retention: 1h
# initial-cluster: [n1=https://10.0.0.1:2380, n2=https://10.0.0.2:2380, n3=https://10.0.0.3:2380]
