apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: troupe
  labels: {app.kubernetes.io/name: troupe}
spec:
  replicas: 3 # the nodes of cluster.toml; scaling alone adds no member
  serviceName: troupe-peers
  podManagementPolicy: Parallel # no node is ready before all three have met
  # With Parallel, a rolling update deletes a healthy Pod while another is down. restart-pods takes its place.
  updateStrategy:
    type: OnDelete
    rollingUpdate: null # removes the default from a StatefulSet that had the other strategy
  selector:
    matchLabels: {app.kubernetes.io/name: troupe}
  template:
    metadata:
      labels: {app.kubernetes.io/name: troupe}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        fsGroup: 10700 # any will do; remove it where the platform assigns one, as OpenShift does
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # One node on each machine. Remove this to try troupe on fewer than three.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: troupe}
      containers:
        - name: troupe
          image: troupe
          args:
            - --config=/etc/troupe/config/cluster.toml
            - --form-or-join # with a lost volume, wait for `troupe member replace`
            - --initial-admin-token-file=/etc/troupe/admin/token
          env:
            - name: TROUPE_NODE_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # For `kubectl exec troupe-0 -- troupe status`.
            - name: TROUPE_ENDPOINTS
              value: "troupe-0.troupe-peers.troupe.svc.cluster.local:7000,\
                troupe-1.troupe-peers.troupe.svc.cluster.local:7000,\
                troupe-2.troupe-peers.troupe.svc.cluster.local:7000"
            - {name: TROUPE_CERTIFICATE, value: /etc/troupe/tls/tls.crt}
            - {name: TROUPE_KEY, value: /etc/troupe/tls/tls.key}
            - {name: TROUPE_CA, value: /etc/troupe/tls/ca.crt}
          ports:
            - {name: https, containerPort: 8000}
            - {name: etcd, containerPort: 2379}
            - {name: peer, containerPort: 7000}
          # Up to ten minutes to load the data.
          startupProbe:
            httpGet: {scheme: HTTPS, port: https, path: /healthz}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          # Not /readyz: a restart does not help a node that lacks a majority.
          livenessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /healthz}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A node whose indexes do not fit its memory still serves keys.
          readinessProbe:
            httpGet: {scheme: HTTPS, port: https, path: "/readyz?for=kv"}
            periodSeconds: 2
            timeoutSeconds: 6
            failureThreshold: 2
          # Plan four times the size of the data in memory, and five times on disk.
          resources:
            requests: {cpu: 500m, memory: 2Gi}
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
            - {name: backup, mountPath: /etc/troupe/backup, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp # for `troupe backup -` and `troupe import -`
          emptyDir: {}
        - name: config
          configMap: {name: troupe}
        - name: tls
          secret: {secretName: troupe-tls, defaultMode: 0440}
        - name: admin
          secret: {secretName: troupe-admin, defaultMode: 0440}
        - name: backup
          secret: {secretName: troupe-backup, defaultMode: 0440, optional: true}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 8Gi}
