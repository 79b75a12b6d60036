apiVersion: v1
kind: Namespace
metadata:
  name: dwcp
  labels: {pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/warn: restricted}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: dwcp-controller, namespace: dwcp}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: dwcp-controller, namespace: dwcp}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: dwcp-controller}
  template:
    metadata:
      labels: {app.kubernetes.io/name: dwcp-controller}
    spec:
      serviceAccountName: dwcp-controller
      securityContext: {runAsNonRoot: true, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: controller
          image: localhost/dwcp-controller:0.4.0
          args: ["-agents=$(AGENTS)", "-probes=:8081"]
          livenessProbe: {httpGet: {path: /livez, port: 8081}}
          readinessProbe: {httpGet: {path: /readyz, port: 8081}}
          env:
            - name: AGENTS
              valueFrom: {secretKeyRef: {name: dwcp, key: agents}}
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 256Mi}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: pki, mountPath: /etc/dwcp/pki, readOnly: true}]
      volumes:
        - name: pki
          secret: {secretName: dwcp, defaultMode: 0440}
