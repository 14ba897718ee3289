apiVersion: v2
name: jangada
description: A replicated key-value server with the etcd v3 API
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.25.0-0"
