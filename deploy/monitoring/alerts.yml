# Alert rules for Prometheus. The scrape job must keep the label 'instance', one for each node.
groups:
  - name: time-machine
    rules:
      # Each node reports on the whole cluster. One that is cut off finds no leaders, so the minimum counts.
      - alert: TimeMachineVnodesLeaderless
        expr: min by (job) (timemachine_cluster_vnodes_leaderless) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} vnodes have no leader: their jobs cannot be read or sent"
          description: "'tm cluster health' names the nodes that are down. Start them, or see docs/repair.md."
      - alert: TimeMachineSystemGroupLeaderless
        expr: min by (job) (timemachine_cluster_system_group_leaderless) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The system group has no leader: no node is ready"
          description: "'tm cluster health' names the nodes that are down. Start them, or see docs/repair.md."
      - alert: TimeMachineVnodesUnderReplicated
        expr: max by (job) (timemachine_cluster_vnodes_under_replicated) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} vnodes have too few replicas"
          description: "Another failure may stop them. Start or replace the missing node, and stop no other."
      - alert: TimeMachineNodeDown
        expr: up{job="time-machine"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }} does not respond"
          description: "Its vnodes continue on the other nodes. If a second node fails, some jobs wait."
      - alert: TimeMachineNodeNotReady
        expr: timemachine_ready == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }} is not ready"
          description: "GET /readyz on the node shows the reason."
      - alert: TimeMachineLinkCut
        expr: timemachine_cut_links > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }} cannot exchange messages with {{ $value }} running nodes"
          description: "'tm cluster health' names the pairs. Check the network and the firewalls between them."
      - alert: TimeMachineJobsLate
        expr: max by (instance) (timemachine_oldest_due_unsent_seconds) > 5
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }} sends jobs {{ $value | humanizeDuration }} late"
          description: "The node itself is the cause, not a recipient. timemachine_late_jobs has the reason."
      - alert: TimeMachineSchedulesLate
        expr: max by (instance) (timemachine_schedule_lag_seconds) > 5
        for: 15s
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }} creates the jobs of schedules {{ $value | humanizeDuration }} late"
          description: "Many schedules share a time, one catches up on missed times, or the storage is full."
      - alert: TimeMachineSchedulesSkip
        expr: >-
          sum by (reason) (increase(timemachine_schedule_skipped_total{reason=~"outage|limit|route_deleted"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Times of schedules got no job: {{ $labels.reason }}"
          description: "Each schedule lists its last ten ranges in skipped. Remove the cause, then backfill."
      - alert: TimeMachineRouteHeld
        expr: max by (db, route) (timemachine_route_held) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The recipient of route {{ $labels.db }}/{{ $labels.route }} accepts nothing"
          description: "Its jobs wait. The log of the nodes has the last error."
      - alert: TimeMachineRouteFails
        expr: >-
          sum by (db, route) (rate(timemachine_attempts_total{outcome!="delivered"}[10m]))
          / sum by (db, route) (rate(timemachine_attempts_total[10m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the attempts of route {{ $labels.db }}/{{ $labels.route }} fail"
          description: "timemachine_attempts_total has the outcome and the status of the failed attempts."
      - alert: TimeMachineJobsDie
        expr: >-
          sum by (db, route) (increase(timemachine_jobs_dead_total[10m]))
          + sum by (db, route) (increase(timemachine_jobs_unknown_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Jobs of route {{ $labels.db }}/{{ $labels.route }} became dead or unknown"
          description: "Repair the recipient, then send the jobs again with redrive."
      - alert: TimeMachineJobsUndecided
        expr: sum by (job) (timemachine_undecided_jobs) > 0
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} dead or unknown jobs wait for a decision"
          description: "'tm database list --undecided' finds them. Redrive or delete them: see docs/failures.md."
      - alert: TimeMachineJobsExpire
        expr: sum by (job) (increase(timemachine_jobs_expired_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Jobs have expired before they were delivered"
          description: "'tm job search DB --state expired' lists them with their routes."
      - alert: TimeMachineNoWorker
        expr: >-
          sum by (job, db, route) (timemachine_route_due_jobs) > 0
          and sum by (job, db, route) (timemachine_route_workers) == 0
          unless sum by (job, db, route) (timemachine_route_leases) > 0
          unless max by (job, db, route) (timemachine_route_paused) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Route {{ $labels.db }}/{{ $labels.route }} has due jobs, but no worker"
          description: "Start its workers, or read their logs."
      # This rule also covers the routes that have no series of their own.
      - alert: TimeMachineWorkersBehind
        expr: max by (job) (timemachine_late_oldest_seconds{reason="no_worker"}) > 600
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Jobs have waited {{ $value | humanizeDuration }} for a worker"
          description: "timemachine_route_oldest_due_seconds shows the route. Start more workers."
      - alert: TimeMachineLaneBlocked
        expr: max by (job) (timemachine_lane_oldest_due_seconds) > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A job that waits for a place in its lane is {{ $value | humanizeDuration }} overdue"
          description: "The console and 'tm lane list' name the lane and the job that blocks it."
      - alert: TimeMachineStorageFull
        expr: timemachine_storage_full > 0
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} is full: it accepts no new jobs"
      - alert: TimeMachineDiskNearlyFull
        expr: timemachine_disk_free_bytes / timemachine_disk_size_bytes < 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.disk }} disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} free"
      - alert: TimeMachineDiskErrors
        expr: increase(timemachine_disk_errors_total[2m]) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "File operations keep failing on {{ $labels.instance }}: its log names the cause"
      - alert: TimeMachineVnodeDamaged
        expr: timemachine_damaged_vnodes > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} damaged vnodes that are not repaired yet"
      - alert: TimeMachineReplicasDiffer
        expr: max by (job) (timemachine_cluster_replicas_differ) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Replicas differ, and no majority shows which is right: the health names them"
      - alert: TimeMachineScrubOld
        expr: timemachine_scrub_age_seconds > 2 * timemachine_scrub_period_seconds
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not read all its files for {{ $value | humanizeDuration }}"
      - alert: TimeMachineErasureLate
        expr: timemachine_erasure_age_seconds > timemachine_erasure_limit_seconds
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} may still store data that was removed {{ $value | humanizeDuration }} ago"
      - alert: TimeMachineJobMissed
        expr: increase(timemachine_wheel_missed_total[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "A defect delayed jobs on {{ $labels.instance }}: please report it"
      - alert: TimeMachineClockWrong
        expr: abs(timemachine_clock_skew_seconds) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs by {{ $value }} s from the others"
          description: "Check the time synchronisation of this machine."
      - alert: TimeMachineCertificateExpires
        expr: timemachine_certificate_remaining_seconds < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} has less than 14 days left"
          description: "Replace it: see docs/security.md."
      - alert: TimeMachineSqlUnusable
        expr: timemachine_sql_usable == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot use the SQL database"
          description: "Jobs are not affected, but a node that starts needs it."
      - alert: TimeMachineSqlRepaired
        expr: increase(timemachine_sql_repairs_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} found the SQL database empty or older, and wrote it again"
          description: "Find out why the database went back."
      - alert: TimeMachineBackupOld
        expr: min by (job) (timemachine_backup_age_seconds) > 26 * 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The last good backup is more than 26 hours old"
          description: "Read the log of the scheduled backup."
      - alert: TimeMachineBackupFailing
        expr: timemachine_backup_problem == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The backups of {{ $labels.instance }} have a problem: {{ $labels.reason }}"
          description: "'tm cluster health' shows the cause: see docs/backup.md."
      - alert: TimeMachineBackupMissing
        expr: count by (job) (timemachine_ready) unless count by (job) (timemachine_backup_age_seconds)
        for: 26h
        labels: { severity: warning }
        annotations:
          summary: "The cluster has never been backed up"
          description: "Set Backup:Directory: see docs/backup.md."
