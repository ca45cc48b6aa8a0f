# A three-member cluster with TLS and an access policy (docs/operations/deployment.md).
apiVersion: v1
kind: Service
metadata:
  name: pando
  labels: {app.kubernetes.io/name: pando}
spec:
  # Gives each member a stable DNS name, such as pando-0.pando.
  clusterIP: None
  # Members must reach each other before they are ready, and while the preStop hook holds a terminating pod.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: pando}
  ports:
    - {name: raft, port: 10240}
    - {name: http, port: 8080}
---
# For clients: one stable address that leads only to ready pods.
apiVersion: v1
kind: Service
metadata:
  name: pando-client
  labels: {app.kubernetes.io/name: pando}
spec:
  selector: {app.kubernetes.io/name: pando}
  ports:
    - {name: http, port: 8080}
    # A Java client or the CLI can start here, and then connects to the pods by their own names.
    - {name: raft, port: 10240}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pando
  labels: {app.kubernetes.io/name: pando}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: pando}
---
# Only members and labelled client pods may reach the Raft port. Both ports require a credential.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pando
  labels: {app.kubernetes.io/name: pando}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: pando}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: raft}
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: pando}
        - podSelector:
            matchLabels: {pando-client: "true"}
    - ports:
        - {port: http}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pando
  labels: {app.kubernetes.io/name: pando}
spec:
  serviceName: pando
  # Change this number only here, and never together with PANDO_PEERS. Lower it by one at a time: see "Scaling".
  replicas: 3
  # OrderedReady would deadlock: it creates pando-1 only once pando-0 is ready, but no pod is ready until all peers run
  # (at the first start) or a majority does (after a full stop).
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: pando}
  template:
    metadata:
      labels: {app.kubernetes.io/name: pando}
    spec:
      # The longest time for which the preStop hook can hold a pod. A member stops within seconds.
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
            matchLabels: {app.kubernetes.io/name: pando}
      containers:
        - name: member
          image: pando:0.8.0
          command: [pando, run, --access-file, /etc/pando/access/access.policy]
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # A cluster is bootstrapped only when all of these pods are empty. Any other pod only joins.
            - {name: PANDO_PEERS, value: "pando-0.pando:10240,pando-1.pando:10240,pando-2.pando:10240"}
            - {name: PANDO_ADVERTISE, value: "$(POD).pando:10240"}
            - {name: PANDO_LISTEN, value: "0.0.0.0:10240"}
            - {name: PANDO_DATA, value: /var/lib/pando/member}
            - {name: PANDO_TLS_DIR, value: /etc/pando/tls}
            - {name: PANDO_HTTP, value: "0.0.0.0:8080"}
            # For the preStop hook and `kubectl exec`.
            - {name: PANDO_VIA, value: "$(POD).pando:10240"}
            - {name: PANDO_JVM, value: "-XX:MaxRAMPercentage=50"}
          ports:
            - {name: raft, containerPort: 10240}
            - {name: http, containerPort: 8080}
          # With Parallel, a rolling update deletes pando-2 even while pando-0 is down, unless the cluster has the
          # MaxUnavailableStatefulSet feature gate on. It ignores the disruption budget. So this hook keeps the member
          # of a deleted pod running until no other voter is missing. It fails, which lets the pod stop, if there is
          # no quorum to protect. The sleep lets pods that are deleted together all pass before the first one stops.
          # The hook has its own JVM flags: the member's heap size or agents could make it fail.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; PANDO_JVM=-Xmx128m pando status --wait-to-stop "$PANDO_ADVERTISE" --timeout 30s && sleep 15
          # A new member serves no HTTP until it has found its peers and caught up. Allow 30 minutes for that.
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 5
            failureThreshold: 360
            terminationGracePeriodSeconds: 90
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 90
          # Ready means restored, caught up and able to commit. A rolling update waits for that before it moves to the next
          # pod. Liveness depends on none of these, so a slow restore or a lost quorum causes no restart.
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
        - {name: access, configMap: {name: pando-access}}
        - {name: tls, secret: {secretName: pando-tls}}
        - {name: tmp, emptyDir: {}}
  # Keep the volume of a deleted pod, so that its member can resume.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
