# Three disposable replicas: the store is lost with a majority of them. See docs/deploying.md. First create the secret:
#   kubectl create secret generic orders-quorate --from-literal=quorate="$(openssl rand -hex 32)"
apiVersion: v1
kind: Service
metadata:
  name: orders-peers
spec:
  clusterIP: None                  # the name has the addresses of all pods
  publishNotReadyAddresses: true   # no pod is ready before they have found each other
  selector: { app: orders }
  ports:
    - { name: join, port: 5404, protocol: TCP }
    - { name: link, port: 5405, protocol: UDP }
    - { name: streams, port: 5401, protocol: TCP }   # only if the application uses streams
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orders
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: orders }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
spec:
  replicas: 3
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }   # a new pod votes before an old one leaves
  selector:
    matchLabels: { app: orders }
  template:
    metadata:
      labels: { app: orders }
    spec:
      terminationGracePeriodSeconds: 90   # to move services, leave the cluster and close
      securityContext: { runAsNonRoot: true, fsGroup: 10001, fsGroupChangePolicy: OnRootMismatch }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: orders }
      containers:
        - name: quorate
          image: quorate:local
          args:
            - agent
            - --data-dir=/data/node
            - --form=orders
            - --seed=orders-peers
            - --size=3             # stays 3 when you scale
            - --secret-file=/secrets/quorate
            - --disposable
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secret, mountPath: /secrets, readOnly: true }
          resources:
            requests: { cpu: 250m, memory: 384Mi }
          startupProbe:            # six minutes: in an application, start() may wait for five
            exec:
              command: [quorate, status, --data-dir=/data/node]
            periodSeconds: 5
            timeoutSeconds: 10
            failureThreshold: 72
          readinessProbe:          # no liveness probe: the agent exits if its node fails
            exec:
              command: [quorate, ready, --data-dir=/data/node]
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 2
      volumes:
        - name: secret
          secret: { secretName: orders-quorate, defaultMode: 0440 }
        - name: data
          emptyDir: {}             # outlives a restart of the container, but not the pod
