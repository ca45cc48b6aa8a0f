# Three instances of the application, with TLS and an access policy (docs/guide/spring-boot.md).
apiVersion: v1
kind: Service
metadata:
  name: notes
  labels: {app.kubernetes.io/name: notes}
spec:
  # Gives each member a stable DNS name, such as notes-0.notes.
  clusterIP: None
  # Members must reach each other before they are ready, and while the preStop hook holds a terminating pod.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: notes}
  ports:
    - {name: raft, port: 10240}
    - {name: http, port: 8080}
---
# For clients: one stable address that leads only to ready pods.
apiVersion: v1
kind: Service
metadata:
  name: notes-client
  labels: {app.kubernetes.io/name: notes}
spec:
  selector: {app.kubernetes.io/name: notes}
  ports:
    - {name: http, port: 8080}
    # A Java client or the CLI can start here, and then connects to the pods by their own names.
    - {name: raft, port: 10240}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: notes
  labels: {app.kubernetes.io/name: notes}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: notes}
---
# Only members and labelled client pods may reach the Raft port. Both ports require a credential.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: notes
  labels: {app.kubernetes.io/name: notes}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: notes}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: raft}
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: notes}
        - podSelector:
            matchLabels: {notes-client: "true"}
    - ports:
        - {port: http}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: notes
  labels: {app.kubernetes.io/name: notes}
spec:
  serviceName: notes
  # Change this number only here, and never together with PANDO_PEERS. See "Scaling" in
  # docs/operations/deployment.md.
  replicas: 3
  # OrderedReady would deadlock: it creates notes-1 only once notes-0 is ready, but no pod is ready until all peers run
  # (at the first start) or a majority does (after a full stop).
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: notes}
  template:
    metadata:
      labels: {app.kubernetes.io/name: notes}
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
            matchLabels: {app.kubernetes.io/name: notes}
      containers:
        - name: app
          image: notes:1
          command: [java, "@/opt/app/jvm.flags", -jar, /opt/app/app.jar]
          args:
            - --pando.listen=0.0.0.0:10240
            - --pando.http.listen=0.0.0.0:8080
            - --pando.data-dir=/var/lib/pando/member
            - --pando.tls.certificate=/etc/pando/tls/member-_.notes.crt
            - --pando.tls.key=/etc/pando/tls/member-_.notes.key
            - --pando.tls.authorities=/etc/pando/tls/ca.crt
            - --pando.access-file=/etc/pando/access/access.policy
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # A cluster is bootstrapped only when all of these pods are empty. Any other pod only joins.
            - {name: PANDO_PEERS, value: "notes-0.notes:10240,notes-1.notes:10240,notes-2.notes:10240"}
            - {name: PANDO_ADVERTISE, value: "$(POD).notes:10240"}
            # For the CLI, in the preStop hook and in `kubectl exec`.
            - {name: PANDO_TLS_DIR, value: /etc/pando/tls}
            - {name: PANDO_VIA, value: "$(POD).notes:10240"}
          ports:
            - {name: raft, containerPort: 10240}
            - {name: http, containerPort: 8080}
          # With Parallel, a rolling update deletes notes-2 even while notes-0 is down, unless the cluster has the
          # MaxUnavailableStatefulSet feature gate on. It ignores the disruption budget. So this hook keeps the member
          # of a deleted pod running until no other voter is missing. It fails, which lets the pod stop, if there is
          # no quorum to protect. The sleep lets pods that are deleted together all pass before the first one stops,
          # and lets the client Service stop sending requests to this pod.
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
        - {name: access, configMap: {name: notes-access}}
        - {name: tls, secret: {secretName: notes-tls}}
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
