# Every alert needs a person to act, and docs/operating/alerts.md says how. alerts.test.yaml has a case in which each one fires.
# A Pod that is gone exports nothing, so the rules for a whole role also fire when its metrics are absent: in a namespace that
# had them within a day or has the workload (kube-state-metrics), or everywhere.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: martillo
spec:
  groups:
    - name: martillo
      rules:
        - alert: MartilloNoServerReady
          expr: |-
            max by (namespace) (martillo_server_ready_ratio) == 0
            or (
              group by (namespace) (last_over_time(martillo_server_ready_ratio[1d]) or kube_deployment_created{deployment="martillo-server"})
              unless on (namespace) martillo_server_ready_ratio
            )
            or absent_over_time(martillo_server_ready_ratio[1d])
          for: 30s
          labels:
            severity: critical
          annotations:
            summary: "No server is ready: nobody can bid."
            runbook: docs/operating/alerts.md#martillonoserverready
        - alert: MartilloSaleUnreachable
          expr: |-
            max by (namespace) (martillo_server_unreachable_sales_items) > 0
          labels:
            severity: critical
          annotations:
            summary: "Bidders have vanished, and most are still missing. Lots will close without them, or move by days if none returns."
            runbook: docs/operating/alerts.md#martillosaleunreachable
        - alert: MartilloPodsMissing
          expr: |-
            kube_statefulset_replicas{statefulset=~"martillo-.*"} > kube_statefulset_status_replicas_ready
            or kube_deployment_status_replicas_available{deployment=~"martillo-.*"} == 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "A state node or monitor is missing, or a Deployment has no available Pod."
            runbook: docs/operating/alerts.md#martillopodsmissing
        - alert: MartilloBidsRefused
          expr: |-
            sum by (namespace) (rate(martillo_server_bids_total{outcome=~"unavailable|overloaded"}[1m])) > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "Bids are refused because no leader responds or a limit is reached."
            runbook: docs/operating/alerts.md#martillobidsrefused
        - alert: MartilloBidsSlow
          expr: |-
            histogram_quantile(0.99, sum by (namespace, le) (rate(martillo_server_bid_seconds_bucket[5m]))) > 0.2
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "One bid in a hundred waits longer than 200 ms for its response."
            runbook: docs/operating/alerts.md#martillobidsslow
        - alert: MartilloDeadlinesLate
          expr: |-
            histogram_quantile(0.99, sum by (namespace, le) (rate(martillo_server_conduct_late_seconds_bucket[5m]))) > 0.5
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "Auctions open and close more than 500 ms late."
            runbook: docs/operating/alerts.md#martillodeadlineslate
        - alert: MartilloLedgersDiffer
          expr: |-
            increase(martillo_state_ledger_alarms_total[15m]) > 0
          for: 0m
          labels:
            severity: critical
          annotations:
            summary: "A state node has signed a ledger that contradicts another."
            runbook: docs/operating/alerts.md#martilloledgersdiffer
        - alert: MartilloIncident
          expr: |-
            sum by (namespace, pod) (increase(martillo_incidents_total[15m])) > 0
          labels:
            severity: critical
          annotations:
            summary: "The state machine failed on a command. A lot or sale may be waiting for staff."
            runbook: docs/operating/alerts.md#martilloincident
        - alert: MartilloServerFaults
          expr: |-
            sum by (namespace, pod) (increase(martillo_server_faults_total[5m])) > 0
          labels:
            severity: warning
          annotations:
            summary: "A request handler on a server threw an error."
            runbook: docs/operating/alerts.md#martilloserverfaults
        - alert: MartilloNodeNotReady
          expr: |-
            martillo_state_ready_ratio == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "A state node has no leader. One more failure may stop the cluster."
            runbook: docs/operating/alerts.md#martillonodenotready
        - alert: MartilloElectionsOften
          expr: |-
            sum by (namespace) (increase(martillo_state_elections_won_total[10m])) > 5
          labels:
            severity: warning
          annotations:
            summary: "The leader changes often. Each change delays bids by a few hundred milliseconds."
            runbook: docs/operating/alerts.md#martilloelectionsoften
        - alert: MartilloDiskStalls
          expr: |-
            sum by (namespace, pod) (increase(martillo_state_stalls_total{kind="disk"}[10m])) > 3
          labels:
            severity: warning
          annotations:
            summary: "The disk of a state node stalls for 500 ms or longer."
            runbook: docs/operating/alerts.md#martillodiskstalls
        - alert: MartilloNodeLags
          expr: |-
            martillo_state_unapplied_entries > 10000
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "A state node applies entries more slowly than they come."
            runbook: docs/operating/alerts.md#martillonodelags
        - alert: MartilloVolumeFilling
          expr: |-
            kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"data-martillo-state-.*"} / kubelet_volume_stats_capacity_bytes < 0.2
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The volume of a state node is nearly full. A full one takes the node out of the cluster."
            runbook: docs/operating/alerts.md#martillovolumefilling
        - alert: MartilloClockOff
          expr: |-
            abs(martillo_clock_offset_seconds) > 1
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "The clock of a machine is off by more than a second."
            runbook: docs/operating/alerts.md#martilloclockoff
        - alert: MartilloHouseTimeOff
          expr: |-
            abs(martillo_state_leader_house_offset_seconds) > 1
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "Cluster time, by which auctions close, is off by more than a second."
            runbook: docs/operating/alerts.md#martillohousetimeoff
        - alert: MartilloNoMonitorActs
          expr: |-
            max by (namespace) (martillo_monitor_acting_ratio) == 0
            or (
              group by (namespace) (last_over_time(martillo_monitor_acting_ratio[1d]) or kube_statefulset_created{statefulset="martillo-monitor"})
              unless on (namespace) martillo_monitor_acting_ratio
            )
            or absent_over_time(martillo_monitor_acting_ratio[1d])
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "No monitor is active, so the auctions of a failed server are not reassigned."
            runbook: docs/operating/alerts.md#martillonomonitoracts
        - alert: MartilloNotificationsWait
          expr: |-
            sum by (namespace) (rate(martillo_server_notification_failures_total[5m])) > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "The queue does not take notifications. They wait in the state."
            runbook: docs/operating/alerts.md#martillonotificationswait
        - alert: MartilloAuthorityAway
          expr: |-
            sum by (namespace) (increase(martillo_server_authority_failures_total[10m])) > 3
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The identity provider's keys cannot be fetched. Bidders whose token is not known yet cannot sign in."
            runbook: docs/operating/alerts.md#martilloauthorityaway
        - alert: MartilloDeadLetters
          expr: |-
            sum by (namespace) (increase(martillo_notifications_settled_total{outcome="dead_lettered"}[1h])) > 100
          labels:
            severity: warning
          annotations:
            summary: "Many notifications could not be delivered."
            runbook: docs/operating/alerts.md#martillodeadletters
        - alert: MartilloSiteWebhookLate
          expr: |-
            max by (namespace) (martillo_site_webhook_oldest_event_seconds) > 600
          labels:
            severity: warning
          annotations:
            summary: "An event has waited ten minutes for a webhook of the site."
            runbook: docs/operating/alerts.md#martillositewebhooklate
        - alert: MartilloOrdersWaiting
          expr: |-
            max by (namespace, service) (martillo_after_sale_queue_age_seconds) > 120
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "An after-sale service has work that is more than two minutes old."
            runbook: docs/operating/alerts.md#martilloorderswaiting
        - alert: MartilloOrderServiceDown
          expr: |-
            max by (namespace, service) (martillo_after_sale_down_ratio) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "An after-sale service is not working."
            runbook: docs/operating/alerts.md#martilloorderservicedown
        - alert: MartilloOrdersParked
          expr: |-
            max by (namespace, service) (martillo_after_sale_parked_orders) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "After-sale orders are parked."
            runbook: docs/operating/alerts.md#martilloordersparked
        - alert: MartilloOrderEventsDead
          expr: |-
            max by (namespace) (martillo_after_sale_dead_letters) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The broker holds after-sale events that no service could process."
            runbook: docs/operating/alerts.md#martilloordereventsdead
        - alert: MartilloBackupMissing
          expr: |-
            time() - max by (namespace) (
              kube_cronjob_status_last_successful_time{cronjob="martillo-backup"}
              or on (namespace) kube_cronjob_created{cronjob="martillo-backup"}
            ) > 93600
          labels:
            severity: warning
          annotations:
            summary: "No nightly backup has succeeded for 26 hours."
            runbook: docs/operating/alerts.md#martillobackupmissing
        - alert: MartilloBackupLagging
          expr: |-
            max by (namespace) (martillo_backup_lag_seconds) > 60
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The continuous backup is more than a minute behind."
            runbook: docs/operating/alerts.md#martillobackuplagging
        - alert: MartilloBackupNotShipping
          expr: |-
            max by (namespace) (martillo_backup_shipping_ratio) == 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "Continuous backup is on, but no node has shipped a backup that can be restored."
            runbook: docs/operating/alerts.md#martillobackupnotshipping
        - alert: MartilloBackupUnchecked
          expr: |-
            time() - max by (namespace) (martillo_backup_last_good_check_seconds) > 7200
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "No check has found the continuous backup whole for two hours."
            runbook: docs/operating/alerts.md#martillobackupunchecked
        - alert: MartilloDrillMode
          expr: |-
            max by (namespace) (martillo_drill_mode_ratio) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The deployment is in drill mode, so it sends, charges, ships and backs up nothing."
            runbook: docs/operating/alerts.md#martillodrillmode
