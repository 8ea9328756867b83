# A campaign as an Indexed Job: each pod runs one shard. Needs Kubernetes 1.33, or an older one with
# the feature gates on. Set the image, the volume, and the number of shards, which appears twice.
apiVersion: batch/v1
kind: Job
metadata:
  name: snowflk-campaign
spec:
  completionMode: Indexed
  completions: 100        # the same as --shards below
  parallelism: 10
  backoffLimitPerIndex: 3 # retries after exit code 2 or a killed pod
  maxFailedIndexes: 100   # shards that found failures do not stop the others
  podFailurePolicy:
    rules:
      - action: FailIndex # failures found (42) or wrong usage (1): retrying cannot help
        onExitCodes: {containerName: campaign, operator: In, values: [1, 42]}
      - action: Ignore    # stopped before the end (8): the next pod resumes it
        onExitCodes: {containerName: campaign, operator: In, values: [8]}
      - action: Ignore    # its node was drained, or needed for another pod
        onPodConditions: [{type: DisruptionTarget}]
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 60 # after SIGTERM, to save its progress
      containers:
        - name: campaign
          image: snowflk:latest
          command: [snowflk, sim, campaign, run, --shards, "100", --out, /campaigns]
          resources:
            requests: {cpu: "4"}
            limits: {cpu: "4"}
          volumeMounts: [{name: campaigns, mountPath: /campaigns}]
      volumes:
        - name: campaigns
          persistentVolumeClaim: {claimName: snowflk-campaigns}
