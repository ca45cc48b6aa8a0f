# Bootstraps the cluster on the volume of the first pod, pando-0. Apply this file before pando.yaml. Keep the finished
# job: while it exists, applying this file again does nothing.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-pando-0
  labels: {app.kubernetes.io/name: pando}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 10Gi}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: pando-found
  labels: {app.kubernetes.io/name: pando-found}
spec:
  backoffLimit: 10
  template:
    metadata:
      labels: {app.kubernetes.io/name: pando-found, pando-client: "true"}
    spec:
      restartPolicy: Never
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
        - name: found
          image: pando:0.1.0
          command: [pando-pod, found]
          env:
            - {name: PANDO_ADDRESS, value: "pando-0.pando:10240"}
            - {name: PANDO_LISTEN, value: "0.0.0.0:10240"}
            - {name: PANDO_VIA, value: "pando-0.pando:10240,pando-1.pando:10240,pando-2.pando:10240,pando:10240"}
            - {name: PANDO_DATA, value: /var/lib/pando/member}
          resources:
            requests: {cpu: 500m, memory: 256Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/pando}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: data-pando-0}
        - {name: tmp, emptyDir: {}}
