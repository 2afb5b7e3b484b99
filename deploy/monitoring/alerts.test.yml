# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster raises no alert
    interval: 1m
    input_series:
      - { series: 'timemachine_backup_age_seconds{instance="node1"}', values: '0+60x30' }
      - { series: 'up{job="time-machine", instance="node1"}', values: '1x30' }
      - { series: 'timemachine_ready{instance="node1"}', values: '1x30' }
      - { series: 'timemachine_oldest_due_unsent_seconds{instance="node1"}', values: '0x30' }
      - { series: 'timemachine_route_held{instance="node1", db="shop", route="hook"}', values: '0x30' }
      - { series: 'timemachine_jobs_dead_total{instance="node1", db="shop", route="hook"}', values: '3x30' }
      - { series: 'timemachine_jobs_unknown_total{instance="node1", db="shop", route="hook"}', values: '0x30' }
      - series: 'timemachine_attempts_total{instance="node1", db="shop", route="hook", outcome="delivered", status="2xx"}'
        values: '0+60x30'
      - series: 'timemachine_attempts_total{instance="node1", db="shop", route="hook", outcome="refused", status="5xx"}'
        values: '0+6x30'
      - { series: 'timemachine_storage_full{instance="node1"}', values: '0x30' }
      - { series: 'timemachine_disk_free_bytes{instance="node1", disk="data"}', values: '50x30' }
      - { series: 'timemachine_disk_size_bytes{instance="node1", disk="data"}', values: '100x30' }
      - { series: 'timemachine_disk_errors_total{instance="node1"}', values: '1x30' }
      - { series: 'timemachine_damaged_vnodes{instance="node1"}', values: '0x30' }
      - { series: 'timemachine_wheel_missed_total{instance="node1"}', values: '0x30' }
      - { series: 'timemachine_clock_skew_seconds{instance="node1"}', values: '0.01x30' }
      - { series: 'timemachine_schedule_lag_seconds{instance="node1"}', values: '0.1x30' }
      - { series: 'timemachine_schedule_skipped_total{instance="node1", reason="paused"}', values: '0+1x30' }
      - { series: 'timemachine_cut_links{instance="node1"}', values: '0x30' }
      - { series: 'timemachine_jobs_expired_total{instance="node1"}', values: '3x30' }
      - { series: 'timemachine_late_oldest_seconds{instance="node1", reason="no_worker"}', values: '20x30' }
    promql_expr_test:
      - { expr: 'count(ALERTS) or vector(0)', eval_time: 30m, exp_samples: [{ labels: '{}', value: 0 }] }
  - name: a node that is cut off raises no alert for the cluster
    interval: 1m
    input_series:
      - { series: 'timemachine_cluster_vnodes_leaderless{job="time-machine", instance="node1"}', values: '64x30' }
      - { series: 'timemachine_cluster_vnodes_leaderless{job="time-machine", instance="node2"}', values: '0x30' }
      - { series: 'timemachine_cluster_system_group_leaderless{job="time-machine", instance="node1"}', values: '1x30' }
      - { series: 'timemachine_cluster_system_group_leaderless{job="time-machine", instance="node2"}', values: '0x30' }
    promql_expr_test:
      - { expr: 'count(ALERTS) or vector(0)', eval_time: 30m, exp_samples: [{ labels: '{}', value: 0 }] }
  - name: lost majorities and missing replicas raise alerts, although the stopped nodes are no targets any more
    interval: 1m
    input_series:
      - { series: 'timemachine_cluster_vnodes_leaderless{job="time-machine", instance="node1"}', values: '19x30' }
      - { series: 'timemachine_cluster_vnodes_leaderless{job="time-machine", instance="node2"}', values: '19x30' }
      - { series: 'timemachine_cluster_system_group_leaderless{job="time-machine", instance="node1"}', values: '1x30' }
      - { series: 'timemachine_cluster_vnodes_under_replicated{job="time-machine", instance="node1"}', values: '38x30' }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [{ labels: '{}', value: 2 }] }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 6m, exp_samples: [{ labels: '{}', value: 3 }] }
    alert_rule_test:
      - alertname: TimeMachineVnodesLeaderless
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, job: time-machine }
            exp_annotations:
              summary: "19 vnodes have no leader: their jobs cannot be read or sent"
              description: "'tm cluster health' names the nodes that are down. Start them, or see docs/repair.md."
  - name: each fault of a node raises its alert
    interval: 1m
    input_series:
      - { series: 'up{job="time-machine", instance="node1"}', values: '0x30' }
      - { series: 'timemachine_ready{instance="node2"}', values: '0x30' }
      - { series: 'timemachine_oldest_due_unsent_seconds{instance="node2"}', values: '9x30' }
      - { series: 'timemachine_storage_full{instance="node2"}', values: '1x30' }
      - { series: 'timemachine_disk_free_bytes{instance="node2", disk="log"}', values: '9x30' }
      - { series: 'timemachine_disk_size_bytes{instance="node2", disk="log"}', values: '100x30' }
      - { series: 'timemachine_disk_errors_total{instance="node2"}', values: '0+60x30' }
      - { series: 'timemachine_damaged_vnodes{instance="node2"}', values: '1x30' }
      - { series: 'timemachine_wheel_missed_total{instance="node2"}', values: '0x15 1x15' }
      - { series: 'timemachine_clock_skew_seconds{instance="node2"}', values: '-2x30' }
      - { series: 'timemachine_schedule_lag_seconds{instance="node2"}', values: '9x30' }
      - { series: 'timemachine_schedule_skipped_total{instance="node2", reason="limit"}', values: '0+1x30' }
      - { series: 'timemachine_sql_usable{instance="node2"}', values: '0x30' }
      - { series: 'timemachine_sql_repairs_total{instance="node2"}', values: '0x20 1x10' }
      - { series: 'timemachine_cut_links{instance="node2"}', values: '1x30' }
      - { series: 'timemachine_jobs_expired_total{instance="node2"}', values: '0x25 1x5' }
      - { series: 'timemachine_late_oldest_seconds{instance="node2", reason="no_worker"}', values: '0+60x30' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples: [{ labels: '{}', value: 16 }]
  - name: only an active pull route with due jobs and no worker on any node lacks a worker
    interval: 1m
    input_series:
      - { series: 'timemachine_route_due_jobs{instance="node1", db="shop", route="alone"}', values: '4x9' }
      - { series: 'timemachine_route_workers{instance="node1", db="shop", route="alone"}', values: '0x9' }
      - { series: 'timemachine_route_due_jobs{instance="node1", db="shop", route="served"}', values: '4x9' }
      - { series: 'timemachine_route_workers{instance="node1", db="shop", route="served"}', values: '0x9' }
      - { series: 'timemachine_route_due_jobs{instance="node1", db="shop", route="paused"}', values: '4x9' }
      - { series: 'timemachine_route_workers{instance="node1", db="shop", route="paused"}', values: '0x9' }
      - { series: 'timemachine_route_workers{instance="node2", db="shop", route="served"}', values: '1x9' }
      - { series: 'timemachine_route_paused{instance="node1", db="shop", route="paused"}', values: '1x9' }
      - { series: 'timemachine_route_due_jobs{instance="node1", db="shop", route="idle"}', values: '0x9' }
      - { series: 'timemachine_route_workers{instance="node1", db="shop", route="idle"}', values: '0x9' }
      - { series: 'timemachine_route_due_jobs{instance="node1", db="shop", route="hook"}', values: '4x9' }
    alert_rule_test:
      - alertname: TimeMachineNoWorker
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: critical, db: shop, route: alone }
            exp_annotations:
              summary: "Route shop/alone has due jobs, but no worker"
              description: "Start its workers, or read their logs."
  - name: a lane that stays blocked raises an alert, but the backlog after a redrive does not
    interval: 1m
    input_series:
      - { series: 'timemachine_lane_oldest_due_seconds{job="blocked", instance="node1"}', values: '0+60x30' }
      - { series: 'timemachine_lane_oldest_due_seconds{job="redriven", instance="node1"}', values: '0x16 86400x3 0x9' }
    alert_rule_test:
      - alertname: TimeMachineLaneBlocked
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: blocked }
            exp_annotations:
              summary: "A job that waits for a place in its lane is 20m 0s overdue"
              description: "The console and 'tm lane list' name the lane and the job that blocks it."
  - name: a route that fails is named, whichever node sends its jobs
    interval: 1m
    input_series:
      - { series: 'timemachine_route_held{instance="node1", db="shop", route="away"}', values: '0x30' }
      - { series: 'timemachine_route_held{instance="node2", db="shop", route="away"}', values: '1x30' }
      - { series: 'timemachine_jobs_dead_total{instance="node1", db="shop", route="sms"}', values: '0x25 4x5' }
      - { series: 'timemachine_jobs_unknown_total{instance="node1", db="shop", route="sms"}', values: '0x30' }
      - series: 'timemachine_attempts_total{instance="node1", db="shop", route="mail", outcome="delivered", status="2xx"}'
        values: '0+10x30'
      - series: 'timemachine_attempts_total{instance="node2", db="shop", route="mail", outcome="refused", status="5xx"}'
        values: '0+30x30'
    alert_rule_test:
      - alertname: TimeMachineRouteHeld
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, db: shop, route: away }
            exp_annotations:
              summary: "The recipient of route shop/away accepts nothing"
              description: "Its jobs wait. The log of the nodes has the last error."
      - alertname: TimeMachineJobsDie
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, db: shop, route: sms }
            exp_annotations:
              summary: "Jobs of route shop/sms became dead or unknown"
              description: "Repair the recipient, then send the jobs again with redrive."
      - alertname: TimeMachineRouteFails
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, db: shop, route: mail }
            exp_annotations:
              summary: "75% of the attempts of route shop/mail fail"
              description: "timemachine_attempts_total has the outcome and the status of the failed attempts."
  - interval: 1m
    input_series:
      - { series: 'timemachine_certificate_remaining_seconds{instance="node1", certificate="cluster"}', values: '1123200x5' }
      - { series: 'timemachine_certificate_remaining_seconds{instance="node1", certificate="rest"}', values: '1296000x5' }
    alert_rule_test:
      - alertname: TimeMachineCertificateExpires
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, instance: node1, certificate: cluster }
            exp_annotations:
              summary: "The cluster certificate of node1 has less than 14 days left"
              description: "Replace it: see docs/security.md."
  - interval: 2m
    input_series:
      - { series: 'timemachine_ready{job="good"}', values: '1x800' }
      - { series: 'timemachine_ready{job="old"}', values: '1x800' }
      - { series: 'timemachine_ready{job="never"}', values: '1x800' }
      - { series: 'timemachine_backup_age_seconds{job="good"}', values: '0+120x720 0+120x80' }
      - { series: 'timemachine_backup_age_seconds{job="old"}', values: '0+120x800' }
    alert_rule_test:
      - alertname: TimeMachineBackupOld
        eval_time: 26h30m
        exp_alerts:
          - exp_labels: { severity: warning, job: old }
            exp_annotations:
              summary: "The last good backup is more than 26 hours old"
              description: "Read the log of the scheduled backup."
      - alertname: TimeMachineBackupMissing
        eval_time: 26h30m
        exp_alerts:
          - exp_labels: { severity: warning, job: never }
            exp_annotations:
              summary: "The cluster has never been backed up"
              description: "Set Backup:Directory: see docs/backup.md."
  - name: a node whose own backups keep failing raises an alert
    interval: 1m
    input_series:
      - { series: 'timemachine_backup_problem{instance="brief", reason="failed"}', values: '0x20 1x10' }
      - { series: 'timemachine_backup_problem{instance="node1", reason="failed"}', values: '0x30' }
      - { series: 'timemachine_backup_problem{instance="node1", reason="partial"}', values: '1x30' }
    alert_rule_test:
      - alertname: TimeMachineBackupFailing
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, instance: node1, reason: partial }
            exp_annotations:
              summary: "The backups of node1 have a problem: partial"
              description: "'tm cluster health' shows the cause: see docs/backup.md."
  - name: a scrub or an erasure that is overdue raises an alert
    interval: 1m
    input_series:
      - { series: 'timemachine_scrub_period_seconds{instance="good"}', values: '604800x30' }
      - { series: 'timemachine_scrub_age_seconds{instance="good"}', values: '700000x30' }
      - { series: 'timemachine_erasure_limit_seconds{instance="good"}', values: '2592000x30' }
      - { series: 'timemachine_erasure_age_seconds{instance="good"}', values: '1400000x30' }
      - { series: 'timemachine_scrub_period_seconds{instance="old"}', values: '604800x30' }
      - { series: 'timemachine_scrub_age_seconds{instance="old"}', values: '1296000x30' }
      - { series: 'timemachine_erasure_limit_seconds{instance="old"}', values: '2592000x30' }
      - { series: 'timemachine_erasure_age_seconds{instance="old"}', values: '2678400x30' }
    alert_rule_test:
      - alertname: TimeMachineScrubOld
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, instance: old }
            exp_annotations:
              summary: "old has not read all its files for 15d 0h 0m 0s"
      - alertname: TimeMachineErasureLate
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, instance: old }
            exp_annotations:
              summary: "old may still store data that was removed 31d 0h 0m 0s ago"
  - name: replicas that differ raise one alert for their cluster
    interval: 1m
    input_series:
      - { series: 'timemachine_cluster_replicas_differ{job="good", instance="node1"}', values: '0x30' }
      - { series: 'timemachine_cluster_replicas_differ{job="bad", instance="node1"}', values: '1x30' }
      - { series: 'timemachine_cluster_replicas_differ{job="bad", instance="node2"}', values: '1x30' }
    alert_rule_test:
      - alertname: TimeMachineReplicasDiffer
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: bad }
            exp_annotations:
              summary: "Replicas differ, and no majority shows which is right: the health names them"
