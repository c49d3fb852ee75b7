# A nightly run on ten machines of a Kubernetes cluster, a shard each; docs/many-machines.md explains it.
#   kubectl create -f jepsen-tikv-shards.yaml
# It tests the TiKV in the image of servers.Dockerfile.
# Put that image and a claim that all pods may write to (ReadWriteMany) in place of the names here.
apiVersion: batch/v1
kind: Job
metadata:
  generateName: jepsen-tikv-night-
spec:
  completionMode: Indexed
  # Change these two and the N of --shard I/N together.
  completions: 10
  parallelism: 10
  # A shard fails unless it exits with 0, and the Job then fails once all have finished.
  # A failed shard neither stops the others nor runs again, which would hide its results. An evicted one resumes.
  backoffLimitPerIndex: 0
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
  template:
    spec:
      restartPolicy: Never
      # SIGTERM ends the run under way and heals; it is given time for that.
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      # The pause container reaps the processes of a store that was killed.
      shareProcessNamespace: true
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        # Otherwise each new pod changes the modes of the files that other shards are using.
        fsGroupChangePolicy: OnRootMismatch
      containers:
        - name: shard
          image: jepsen-tikv-servers:latest
          # The default for :latest always pulls, which fails for an image that was loaded onto the nodes.
          imagePullPolicy: IfNotPresent
          command: [sh, -c]
          args:
            - |
              trap 'kill $!; wait; exit 143' TERM
              jepsen-tikv nightly --target binaries --time-limit 1h --seed "$SEED" --shard "$((JOB_COMPLETION_INDEX + 1))/10" --out "/nights/$SEED/$JOB_COMPLETION_INDEX" &
              wait $!
          env:
            # Another number for each nightly run.
            - name: SEED
              value: "7"
          resources:
            requests: {cpu: "2", memory: 10Gi}
          volumeMounts:
            - {name: nights, mountPath: /nights}
      volumes:
        - name: nights
          persistentVolumeClaim:
            claimName: jepsen-tikv-nights
