# Watches a cluster, and serves its lag and findings to Prometheus. kubernetes.yaml shows how to build the image.
# Change the address, and create the settings of the connection; the file can be empty:
#
#   kubectl create secret generic kscope-doctor --from-file=client.properties
apiVersion: apps/v1
kind: Deployment
metadata:
  name: kscope-doctor
  labels: {app: kscope-doctor}
spec:
  replicas: 1
  selector:
    matchLabels: {app: kscope-doctor}
  template:
    metadata:
      labels: {app: kscope-doctor}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9308"
    spec:
      automountServiceAccountToken: false
      containers:
        - name: kscope
          image: kscope:local
          imagePullPolicy: IfNotPresent
          args:
            - doctor
            - --bootstrap-server=kafka:9092
            - --command-config=/settings/client.properties
            - --watch
            - --metrics=:9308
            # - --no-partition-metrics # for a large cluster; the alerts and the dashboard work without these series
          env:
            - {name: GOMEMLIMIT, value: 900MiB} # the pages of the program count for the limit too
          ports:
            - {name: metrics, containerPort: 9308}
          readinessProbe: # it stays ready while the cluster is down, so that Prometheus sees that
            httpGet: {path: /healthz, port: metrics}
          resources:
            requests: {cpu: 20m, memory: 64Mi}
            limits: {memory: 1Gi} # for 100,000 partitions; change GOMEMLIMIT with it
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: settings, mountPath: /settings, readOnly: true}
      volumes:
        - name: settings
          secret: {secretName: kscope-doctor}
