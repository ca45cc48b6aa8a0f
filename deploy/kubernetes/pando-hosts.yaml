# Three hosts for a sharded map, with TLS (docs/operations/deployment.md). pando.yaml runs a single cluster instead.
apiVersion: v1
kind: Service
metadata:
  name: pando-host
  labels: {app.kubernetes.io/name: pando-host}
spec:
  # Gives each host a stable DNS name, such as pando-host-0.pando-host.
  clusterIP: None
  # Hosts must reach each other while they start, and while the preStop hook holds a terminating pod.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: pando-host}
  ports:
    - {name: raft, port: 10240}
    - {name: http, port: 8080}
---
# For clients: one stable address that leads only to ready pods.
apiVersion: v1
kind: Service
metadata:
  name: pando-host-client
  labels: {app.kubernetes.io/name: pando-host}
spec:
  selector: {app.kubernetes.io/name: pando-host}
  ports:
    - {name: http, port: 8080}
    # A Java client or the CLI can start here, and then connects to the pods by their own names.
    - {name: raft, port: 10240}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pando-host
  labels: {app.kubernetes.io/name: pando-host}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: pando-host}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pando-host
  labels: {app.kubernetes.io/name: pando-host}
spec:
  serviceName: pando-host
  # Rebalance after raising this number, and drain the last hosts before lowering it.
  replicas: 3
  # With OrderedReady, scaling to zero would stop one pod, and the preStop hook would then hold the next.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: pando-host}
  template:
    metadata:
      labels: {app.kubernetes.io/name: pando-host}
    spec:
      # The longest time for which the preStop hook can hold a pod. A host stops within seconds.
      # The Cluster Autoscaler waits no longer by default. Karpenter deletes pods this long before their node's
      # terminationGracePeriod ends, regardless of the disruption budget, so keep that period much longer.
      terminationGracePeriodSeconds: 600
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10240
        runAsGroup: 10240
        fsGroup: 10240
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: pando-host}
      containers:
        - name: host
          image: pando:0.8.0
          command: [pando, host, --access-file, /etc/pando/access/access.policy]
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # These pods form the fleet, and any other pod joins through them.
            - {name: PANDO_PEERS, value: "pando-host-0.pando-host:10240,pando-host-1.pando-host:10240,pando-host-2.pando-host:10240"}
            - {name: PANDO_ADVERTISE, value: "$(POD).pando-host:10240"}
            - {name: PANDO_LISTEN, value: "0.0.0.0:10240"}
            - {name: PANDO_DATA, value: /var/lib/pando/host}
            - {name: PANDO_MAP, value: data}
            # Serves the keys over HTTP. It must match `pando groups create data --shards`.
            - {name: PANDO_SHARDS, value: "12"}
            - {name: PANDO_TLS_DIR, value: /etc/pando/tls}
            - {name: PANDO_HTTP, value: "0.0.0.0:8080"}
            # For `kubectl exec`. Any one of these leads to all hosts of the fleet.
            - {name: PANDO_VIA, value: "pando-host-0.pando-host:10240,pando-host-1.pando-host:10240,pando-host-2.pando-host:10240"}
            - {name: PANDO_JVM, value: "-XX:MaxRAMPercentage=50"}
          ports:
            - {name: raft, containerPort: 10240}
            - {name: http, containerPort: 8080}
          # A host is ready before its replicas have caught up, so neither a rolling update nor the disruption budget
          # protects the quorums. This hook does: it keeps the host of a deleted pod running until no other voter of
          # its groups is missing or behind. The sleep lets pods that are deleted together all pass before the first
          # one stops. The hook has its own JVM flags: the host's heap size or agents could make it fail.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; PANDO_JVM=-Xmx128m pando groups wait-to-stop "$PANDO_ADVERTISE" --via "$PANDO_ADVERTISE" --timeout 30s && sleep 15
          # A host serves no HTTP until it has replayed its journal and resumed its replicas. Allow 30 minutes for that.
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 360
            terminationGracePeriodSeconds: 90
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 90
          # Fails if most of the host's replicas have failed, as with a wrong PANDO_MAP, which stops a rolling update.
          # A few failed replicas or a lost quorum do not take the other groups out of service.
          # The probe ignores the fleet, which cannot form until a rolling update from 0.2 has reached every pod.
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/pando}
            - {name: tmp, mountPath: /tmp}
            # Without subPath, because Kubernetes never updates a file that is mounted with it.
            - {name: access, mountPath: /etc/pando/access, readOnly: true}
            - {name: tls, mountPath: /etc/pando/tls, readOnly: true}
      volumes:
        - {name: access, configMap: {name: pando-host-access}}
        - {name: tls, secret: {secretName: pando-host-tls}}
        - {name: tmp, emptyDir: {}}
  # Keep the volume of a deleted pod, so that its replicas can resume.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
