# For clients: the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: troupe
  labels: {app.kubernetes.io/name: troupe}
spec:
  selector: {app.kubernetes.io/name: troupe}
  ports:
    - {name: https, port: 8000, targetPort: https}
    - {name: etcd, port: 2379, targetPort: etcd}
---
# Gives each node its name. A node is ready only after it has found the others, so the names must not wait for that.
apiVersion: v1
kind: Service
metadata:
  name: troupe-peers
  labels: {app.kubernetes.io/name: troupe}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: troupe}
  ports:
    - {name: peer, port: 7000, targetPort: peer}
