# Scales the workers of one route with KEDA. Only its query is tested. See docs/kubernetes.md.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: { name: reports }
spec:
  scaleTargetRef: { name: reports }
  minReplicaCount: 1
  maxReplicaCount: 10
  triggers:
    - type: prometheus
      metadata:
        serverAddress: http://prometheus-operated.monitoring.svc:9090
        # Running jobs, plus due jobs unless the route is paused. If the route has a concurrency, replace 200 with it.
        query: >-
          clamp_max(sum(
            timemachine_route_leases{job="default/tm", db="shop", route="reports"}
            + timemachine_route_due_jobs * (1 - timemachine_route_paused)
          ), 200)
        # The slots of one worker.
        threshold: "20"
        # Otherwise a failed scrape counts as no jobs, and KEDA removes busy workers.
        ignoreNullValues: "false"
