# For clients: the read replicas that can search.
apiVersion: v1
kind: Service
metadata:
  name: troupe-replica
  labels: {app.kubernetes.io/name: troupe-replica}
spec:
  selector: {app.kubernetes.io/name: troupe-replica}
  ports:
    - {name: https, port: 8000, targetPort: https}
---
apiVersion: v1
kind: Service
metadata:
  name: troupe-replica-peers
  labels: {app.kubernetes.io/name: troupe-replica}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: troupe-replica}
  ports:
    - {name: peer, port: 7000, targetPort: peer}
---
# It has no `replicas`, so that applying it does not undo `kubectl scale`. statefulset.yaml explains the Pod.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: troupe-replica
  labels: {app.kubernetes.io/name: troupe-replica}
spec:
  serviceName: troupe-replica-peers
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: troupe-replica}
  template:
    metadata:
      labels: {app.kubernetes.io/name: troupe-replica}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 10700
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: troupe
          image: troupe
          args:
            - --config=/etc/troupe/config/cluster.toml
            - --read-replica
            - --host=0.0.0.0
            - --peer-host=$(TROUPE_NODE_ID).troupe-replica-peers.troupe.svc.cluster.local
            - --data-dir=/var/lib/troupe/node
            - --initial-admin-token-file=/etc/troupe/admin/token # also closes the status until it has joined
          env:
            - name: TROUPE_NODE_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          ports:
            - {name: https, containerPort: 8000}
            - {name: peer, containerPort: 7000}
          startupProbe:
            httpGet: {scheme: HTTPS, port: https, path: /healthz}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /healthz}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /readyz}
            periodSeconds: 2
            timeoutSeconds: 6
            failureThreshold: 2
          # As much memory as a voter.
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/troupe}
            - {name: config, mountPath: /etc/troupe/config, readOnly: true}
            - {name: tls, mountPath: /etc/troupe/tls, readOnly: true}
            - {name: admin, mountPath: /etc/troupe/admin, readOnly: true}
      volumes:
        - name: admin
          secret: {secretName: troupe-admin, defaultMode: 0440}
        - name: config
          configMap: {name: troupe}
        - name: tls
          secret: {secretName: troupe-tls, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 8Gi}
