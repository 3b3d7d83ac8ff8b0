# Cases for `promtool test rules`. scripts/monitoring/alerts.test.ts extracts rules.yaml from alerts.yaml and runs them.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: no server is ready
    interval: 1m
    input_series:
      - series: 'martillo_server_ready_ratio{namespace="prd",pod="a"}'
        values: "1x4 0x25"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloNoServerReady"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloNoServerReady", alertstate="firing", severity="critical", namespace="prd"}'
            value: 1
  - name: every Pod is gone while another namespace runs
    interval: 1m
    input_series:
      - series: 'martillo_server_ready_ratio{namespace="prd",pod="a"}'
        values: "1x4 stale"
      - series: 'martillo_server_ready_ratio{namespace="uat"}'
        values: "1x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloNoServerReady"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloNoServerReady", alertstate="firing", severity="critical", namespace="prd"}'
            value: 1
  - name: no server ever started while another namespace runs
    interval: 1m
    input_series:
      - series: 'kube_deployment_created{namespace="prd",deployment="martillo-server"}'
        values: "0x30"
      - series: 'martillo_server_ready_ratio{namespace="uat"}'
        values: "1x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloNoServerReady"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloNoServerReady", alertstate="firing", severity="critical", namespace="prd"}'
            value: 1
  - name: there are no metrics at all
    interval: 1m
    input_series: []
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloNoServerReady"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloNoServerReady", alertstate="firing", severity="critical"}'
            value: 1
  - name: a state node is gone
    interval: 1m
    input_series:
      - series: 'kube_statefulset_replicas{namespace="prd",statefulset="martillo-state"}'
        values: "3x30"
      - series: 'kube_statefulset_status_replicas_ready{namespace="prd",statefulset="martillo-state"}'
        values: "3x4 2x25"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloPodsMissing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloPodsMissing", alertstate="firing", severity="warning", namespace="prd", statefulset="martillo-state"}'
            value: 1
  - name: every notifier is gone
    interval: 1m
    input_series:
      - series: 'kube_deployment_status_replicas_available{namespace="prd",deployment="martillo-notifier"}'
        values: "2x4 0x25"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloPodsMissing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloPodsMissing", alertstate="firing", severity="warning", namespace="prd", deployment="martillo-notifier"}'
            value: 1
  - name: bids find no leader
    interval: 15s
    input_series:
      - series: 'martillo_server_bids_total{namespace="prd",outcome="unavailable"}'
        values: "0+5x120"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloBidsRefused"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloBidsRefused", alertstate="firing", severity="critical", namespace="prd"}'
            value: 1
  - name: bids take over a second
    interval: 1m
    input_series:
      - series: 'martillo_server_bid_seconds_bucket{namespace="prd",le="0.1"}'
        values: "0x30"
      - series: 'martillo_server_bid_seconds_bucket{namespace="prd",le="2"}'
        values: "0+60x30"
      - series: 'martillo_server_bid_seconds_bucket{namespace="prd",le="+Inf"}'
        values: "0+60x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloBidsSlow"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloBidsSlow", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: auctions close over a second late
    interval: 1m
    input_series:
      - series: 'martillo_server_conduct_late_seconds_bucket{namespace="prd",le="0.1"}'
        values: "0x30"
      - series: 'martillo_server_conduct_late_seconds_bucket{namespace="prd",le="2"}'
        values: "0+60x30"
      - series: 'martillo_server_conduct_late_seconds_bucket{namespace="prd",le="+Inf"}'
        values: "0+60x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloDeadlinesLate"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloDeadlinesLate", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: a node raises one alarm
    interval: 1m
    input_series:
      - series: 'martillo_state_ledger_alarms_total{namespace="prd",pod="a"}'
        values: "0x14 1x15"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloLedgersDiffer"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloLedgersDiffer", alertstate="firing", severity="critical", namespace="prd", pod="a"}'
            value: 1
  - name: a command is set aside
    interval: 1m
    input_series:
      - series: 'martillo_incidents_total{namespace="prd",pod="a",kind="command"}'
        values: "0x17 1x12"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloIncident"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloIncident", alertstate="firing", severity="critical", namespace="prd", pod="a"}'
            value: 1
  - name: a handler fails once
    interval: 1m
    input_series:
      - series: 'martillo_server_faults_total{namespace="prd",pod="a"}'
        values: "0x17 1x12"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloServerFaults"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloServerFaults", alertstate="firing", severity="warning", namespace="prd", pod="a"}'
            value: 1
  - name: a node loses its leader
    interval: 1m
    input_series:
      - series: 'martillo_state_ready_ratio{namespace="prd",pod="a"}'
        values: "1x4 0x25"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloNodeNotReady"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloNodeNotReady", alertstate="firing", severity="warning", namespace="prd", pod="a"}'
            value: 1
  - name: there is an election every minute
    interval: 1m
    input_series:
      - series: 'martillo_state_elections_won_total{namespace="prd",pod="a"}'
        values: "0+1x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloElectionsOften"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloElectionsOften", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: a disk stalls every minute
    interval: 1m
    input_series:
      - series: 'martillo_state_stalls_total{namespace="prd",pod="a",kind="disk"}'
        values: "0+1x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloDiskStalls"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloDiskStalls", alertstate="firing", severity="warning", namespace="prd", pod="a"}'
            value: 1
  - name: a node stays behind
    interval: 1m
    input_series:
      - series: 'martillo_state_unapplied_entries{namespace="prd",pod="a"}'
        values: "20000x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloNodeLags"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloNodeLags", alertstate="firing", severity="warning", namespace="prd", pod="a"}'
            value: 1
  - name: a tenth of a volume is free
    interval: 1m
    input_series:
      - series: 'kubelet_volume_stats_available_bytes{namespace="prd",persistentvolumeclaim="data-martillo-state-1"}'
        values: "10x30"
      - series: 'kubelet_volume_stats_capacity_bytes{namespace="prd",persistentvolumeclaim="data-martillo-state-1"}'
        values: "100x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloVolumeFilling"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloVolumeFilling", alertstate="firing", severity="warning", namespace="prd", persistentvolumeclaim="data-martillo-state-1"}'
            value: 1
  - name: a clock is two seconds behind
    interval: 1m
    input_series:
      - series: 'martillo_clock_offset_seconds{namespace="prd",pod="a"}'
        values: "-2x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloClockOff"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloClockOff", alertstate="firing", severity="warning", namespace="prd", pod="a"}'
            value: 1
  - name: cluster time is two seconds ahead
    interval: 1m
    input_series:
      - series: 'martillo_state_leader_house_offset_seconds{namespace="prd",pod="a"}'
        values: "2x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloHouseTimeOff"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloHouseTimeOff", alertstate="firing", severity="warning", namespace="prd", pod="a"}'
            value: 1
  - name: no bidder reaches a sale
    interval: 1m
    input_series:
      - series: 'martillo_server_unreachable_sales_items{namespace="prd",pod="a"}'
        values: "0x4 1x8"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloSaleUnreachable"}
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloSaleUnreachable", alertstate="firing", severity="critical", namespace="prd"}'
            value: 1
  - name: no monitor is active
    interval: 1m
    input_series:
      - series: 'martillo_monitor_acting_ratio{namespace="prd",pod="a"}'
        values: "1x4 0x25"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloNoMonitorActs"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloNoMonitorActs", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: every monitor is gone
    interval: 1m
    input_series:
      - series: 'martillo_monitor_acting_ratio{namespace="prd",pod="a"}'
        values: "1x4 stale"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloNoMonitorActs"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloNoMonitorActs", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: the queue keeps failing
    interval: 1m
    input_series:
      - series: 'martillo_server_notification_failures_total{namespace="prd",pod="a"}'
        values: "0+1x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloNotificationsWait"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloNotificationsWait", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: fetching keys keeps failing
    interval: 1m
    input_series:
      - series: 'martillo_server_authority_failures_total{namespace="prd",pod="a"}'
        values: "0+1x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloAuthorityAway"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloAuthorityAway", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: ten notifications per minute are given up
    interval: 1m
    input_series:
      - series: 'martillo_notifications_settled_total{namespace="prd",outcome="dead_lettered"}'
        values: "0+10x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloDeadLetters"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloDeadLetters", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: an event waits for the site
    interval: 1m
    input_series:
      - series: 'martillo_site_webhook_oldest_event_seconds{namespace="prd"}'
        values: "0+60x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloSiteWebhookLate"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloSiteWebhookLate", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: work waits for five minutes
    interval: 1m
    input_series:
      - series: 'martillo_after_sale_queue_age_seconds{namespace="prd",service="orders"}'
        values: "300x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloOrdersWaiting"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloOrdersWaiting", alertstate="firing", severity="warning", namespace="prd", service="orders"}'
            value: 1
  - name: an after-sale service is not working
    interval: 1m
    input_series:
      - series: 'martillo_after_sale_down_ratio{namespace="prd",service="payments"}'
        values: "1x30"
      - series: 'martillo_after_sale_down_ratio{namespace="prd",service="orders"}'
        values: "0x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloOrderServiceDown"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloOrderServiceDown", alertstate="firing", severity="warning", namespace="prd", service="payments"}'
            value: 1
  - name: after-sale orders are parked
    interval: 1m
    input_series:
      - series: 'martillo_after_sale_parked_orders{namespace="prd",service="payments"}'
        values: "1x30"
      - series: 'martillo_after_sale_parked_orders{namespace="prd",service="orders"}'
        values: "0x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloOrdersParked"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloOrdersParked", alertstate="firing", severity="warning", namespace="prd", service="payments"}'
            value: 1
  - name: an after-sale event is a dead letter
    interval: 1m
    input_series:
      - series: 'martillo_after_sale_dead_letters{namespace="prd"}'
        values: "1x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloOrderEventsDead"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloOrderEventsDead", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: the last success is 28 hours old
    interval: 1m
    input_series:
      - series: 'kube_cronjob_status_last_successful_time{namespace="prd",cronjob="martillo-backup"}'
        values: "-100000x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloBackupMissing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloBackupMissing", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: no backup has ever succeeded
    interval: 1m
    input_series:
      - series: 'kube_cronjob_created{namespace="prd",cronjob="martillo-backup"}'
        values: "-100000x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloBackupMissing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloBackupMissing", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: the destination is down
    interval: 1m
    input_series:
      - series: 'martillo_backup_lag_seconds{namespace="prd",pod="a"}'
        values: "0+60x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloBackupLagging"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloBackupLagging", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: the first snapshot never succeeds
    interval: 1m
    input_series:
      - series: 'martillo_backup_shipping_ratio{namespace="prd",pod="a"}'
        values: "0x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloBackupNotShipping"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloBackupNotShipping", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: the backup checks stop succeeding
    interval: 1m
    input_series:
      - series: 'martillo_backup_last_good_check_seconds{namespace="prd",pod="a"}'
        values: "60x150"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloBackupUnchecked"}
        eval_time: 140m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloBackupUnchecked", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: a restored copy is never confirmed
    interval: 1m
    input_series:
      - series: 'martillo_drill_mode_ratio{namespace="prd",pod="a"}'
        values: "1x30"
    promql_expr_test:
      - expr: ALERTS{alertname="MartilloDrillMode"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="MartilloDrillMode", alertstate="firing", severity="warning", namespace="prd"}'
            value: 1
  - name: a healthy cluster that replaced a server raises no alert
    interval: 1m
    input_series:
      - series: 'martillo_server_ready_ratio{namespace="prd",pod="a"}'
        values: "1x4 stale"
      - series: 'martillo_server_ready_ratio{namespace="prd",pod="b"}'
        values: "1x30"
      - series: 'martillo_state_ready_ratio{namespace="prd",pod="a"}'
        values: "1x30"
      - series: 'martillo_monitor_acting_ratio{namespace="prd",pod="a"}'
        values: "1x30"
      - series: 'martillo_monitor_acting_ratio{namespace="prd",pod="b"}'
        values: "0x30"
      - series: 'martillo_server_bids_total{namespace="prd",outcome="accepted"}'
        values: "0+50x30"
      - series: 'kube_deployment_created{namespace="prd",deployment="martillo-server"}'
        values: "0x30"
      - series: 'kube_statefulset_replicas{namespace="prd",statefulset="martillo-state"}'
        values: "3x30"
      - series: 'kube_statefulset_status_replicas_ready{namespace="prd",statefulset="martillo-state"}'
        values: "3x30"
      - series: 'kube_cronjob_created{namespace="prd",cronjob="martillo-backup"}'
        values: "-900000x30"
      - series: 'kube_cronjob_status_last_successful_time{namespace="prd",cronjob="martillo-backup"}'
        values: "0x30"
      - series: 'martillo_backup_lag_seconds{namespace="prd",pod="a"}'
        values: "1x30"
      - series: 'martillo_backup_shipping_ratio{namespace="prd",pod="a"}'
        values: "1x30"
      - series: 'martillo_backup_shipping_ratio{namespace="prd",pod="b"}'
        values: "0x30"
    promql_expr_test:
      - expr: ALERTS
        eval_time: 20m
        exp_samples: []
