# Three members and an autoscaled set of clients of one image, with TLS and an access policy (README.md).
apiVersion: v1
kind: Service
metadata:
  name: guests
  labels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: member}
spec:
  # Gives each member a stable DNS name, such as guests-0.guests.
  clusterIP: None
  # Members must reach each other before they are ready, and while the preStop hook holds a terminating pod.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: guests, app.kubernetes.io/component: member}
  ports:
    - {name: raft, port: 10240}
---
# For the application's callers: one stable address that leads to the ready members and clients.
apiVersion: v1
kind: Service
metadata:
  name: guests-http
  labels: {app.kubernetes.io/name: guests}
spec:
  selector: {app.kubernetes.io/name: guests}
  ports:
    - {name: http, port: 8080}
---
# Counts only members, because a ready client cannot stand in for a voter.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: guests
  labels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: member}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: member}
---
# Only the application's own pods may reach the Raft port, which also requires a certificate.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: guests
  labels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: member}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: member}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: raft}
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: guests}
    - ports:
        - {port: http}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: guests
  labels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: member}
spec:
  serviceName: guests
  # To serve more requests, scale the clients instead.
  replicas: 3
  # OrderedReady would deadlock: it creates guests-1 only once guests-0 is ready, but no pod is ready until all peers
  # run (at the first start) or a majority does (after a full stop).
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: member}
  template:
    metadata:
      labels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: member}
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
            matchLabels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: member}
      containers:
        - name: app
          image: guests:1
          command: [java, "@/opt/app/jvm.flags", -jar, /opt/app/app.jar]
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # A cluster is bootstrapped only when all of the peers are empty.
            - name: SPRING_DATASOURCE_URL
              value: "jdbc:pando:/var/lib/pando/member\
                ?peers=guests-0.guests:10240,guests-1.guests:10240,guests-2.guests:10240\
                &listen=0.0.0.0:10240\
                &advertise=$(POD).guests:10240\
                &tls-dir=/etc/pando/tls\
                &access-file=/etc/pando/access/access.policy"
            # For the CLI, in the preStop hook and in `kubectl exec`.
            - {name: PANDO_TLS_DIR, value: /etc/pando/tls}
            - {name: PANDO_VIA, value: "$(POD).guests:10240"}
          ports:
            - {name: raft, containerPort: 10240}
            - {name: http, containerPort: 8080}
          # With Parallel, a rolling update deletes notes-2 even while notes-0 is down, unless the cluster has the
          # MaxUnavailableStatefulSet feature gate on. It ignores the disruption budget. So this hook keeps the member
          # of a deleted pod running until no other voter is missing. It fails, which lets the pod stop, if there is
          # no quorum to protect. The sleep lets pods that are deleted together all pass before the first one stops,
          # and lets the HTTP Service stop sending requests to this pod.
          # The hook has its own JVM flags: the member's heap size or agents could make it fail.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; PANDO_JVM=-Xmx128m pando status --wait-to-stop "$PANDO_VIA" --timeout 30s && sleep 15
          # The application serves no HTTP until its member has found a majority and caught up. A restart would not
          # shorten that wait, so allow 30 days, as pando.join-timeout does.
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 518400
            terminationGracePeriodSeconds: 90
          # Fails if the JVM hangs or the member has stopped after a failure, but not for a lost majority.
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 90
          # Ready means restored, caught up and able to commit. A rolling update waits for that before the next pod.
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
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
        - {name: access, configMap: {name: guests-access}}
        - {name: tls, secret: {secretName: guests-tls}}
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
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: guests-client
  labels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: client}
spec:
  # Has no replicas, because each `kubectl apply` would reset the autoscaler's number.
  selector:
    matchLabels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: client}
  template:
    metadata:
      labels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: client}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10240
        runAsGroup: 10240
        fsGroup: 10240
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: app
          image: guests:1
          command: [java, "@/opt/app/jvm.flags", -jar, /opt/app/app.jar]
          env:
            - name: SPRING_DATASOURCE_URL
              value: "jdbc:pando://guests-0.guests:10240,guests-1.guests:10240,guests-2.guests:10240\
                ?tls-dir=/etc/pando/tls"
          ports:
            - {name: http, containerPort: 8080}
          # Lets the HTTP Service stop sending requests to this pod.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          # Outlasts the five minutes for which a client waits for the members, so that it can log why it gave up.
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready means that the client reaches a ready member.
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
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
            - {name: tmp, mountPath: /tmp}
            - {name: tls, mountPath: /etc/pando/tls, readOnly: true}
      volumes:
        - {name: tls, secret: {secretName: guests-client-tls}}
        - {name: tmp, emptyDir: {}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: guests-client
  labels: {app.kubernetes.io/name: guests, app.kubernetes.io/component: client}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: guests-client}
  minReplicas: 1
  # All clients may use the same member, which serves one connection for each 2 MiB of its heap: about 500 here.
  # A client opens 10 for its pool, and one for each readiness probe.
  maxReplicas: 20
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: 80}
