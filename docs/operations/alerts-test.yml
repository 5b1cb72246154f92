# Run with `promtool test rules alerts-test.yml`. Checks that each alert fires on its condition, and only then.
rule_files:
  - alerts.yml
evaluation_interval: 15s
tests:
  - name: a lock was lost, as the first event of its counter
    interval: 15s
    input_series:
      - series: lock_lost_total{instance="shop-1", lock_name="order:#{#id}", reason="paused"}
        values: _x40 1x100
      - series: lock_lost_total{instance="shop-2", lock_name="order:#{#id}", reason="after-commit"}
        values: _x40 1x100
    alert_rule_test: &lost
      - eval_time: 9m
        alertname: LockLost
      - eval_time: 11m
        alertname: LockLost
        exp_alerts:
          - exp_labels: {severity: critical, instance: shop-1, lock_name: "order:#{#id}", reason: paused}
            exp_annotations:
              summary: shop-1 lost a lock that was in use
              description: "Lock order:#{#id}, reason paused. Two holders may have overlapped."
              runbook: docs/troubleshooting.md#locklost
      - eval_time: 20m
        alertname: LockLost

  - name: a lock was lost again
    interval: 15s
    input_series:
      - series: lock_lost_total{instance="shop-1", lock_name="order:#{#id}", reason="paused"}
        values: 1x40 2x100
    alert_rule_test: *lost

  - name: the first call that fails is the only one, and its counter did not exist before
    interval: 15s
    input_series:
      - series: lock_acquire_seconds_count{job="shop", instance="shop-1", lock_name="order:#{#id}", outcome="error"}
        values: _x40 1x100
      - series: lock_acquire_seconds_count{job="shop", instance="shop-2", lock_name="order:#{#id}", outcome="error"}
        values: 7x140
    alert_rule_test:
      - eval_time: 9m
        alertname: LockCallsFail
      - eval_time: 13m
        alertname: LockCallsFail
        exp_alerts: &failing
          - exp_labels: {severity: critical, job: shop, lock_name: "order:#{#id}"}
            exp_annotations:
              summary: "Calls under lock order:#{#id} of shop fail"
              description: The lock store is unavailable or rejects requests. The calls throw and do not run their methods.
              runbook: docs/troubleshooting.md#lockcallsfail
      - eval_time: 20m
        alertname: LockCallsFail

  - name: the store is unavailable
    interval: 15s
    input_series:
      - series: lock_acquire_seconds_count{job="shop", lock_name="order:#{#id}", outcome="error"}
        values: 0x40 0+1x100
      - series: lock_suspect_leases{instance="shop-1"}
        values: 0x40 3x4 0x100
    alert_rule_test:
      - eval_time: 9m
        alertname: LockCallsFail
      - eval_time: 13m
        alertname: LockCallsFail
        exp_alerts: *failing
      - eval_time: 10m30s
        alertname: LockRenewalsFail
        exp_alerts:
          - exp_labels: {severity: warning, instance: shop-1}
            exp_annotations:
              summary: shop-1 cannot renew 3 locks
              description: The locks will be lost when their leases expire, unless a renewal succeeds first.
              runbook: docs/troubleshooting.md#lockrenewalsfail
      - eval_time: 12m
        alertname: LockRenewalsFail

  - name: calls wait for each other
    interval: 15s
    input_series:
      - series: lock_acquire_seconds_count{lock_name="transfer", outcome="deadlock"}
        values: _x40 1x100
    alert_rule_test:
      - eval_time: 11m
        alertname: LockDeadlock
        exp_alerts:
          - exp_labels: {severity: warning, lock_name: transfer, outcome: deadlock}
            exp_annotations:
              summary: "Deadlock on lock transfer"
              description: Calls waited for each other's locks. One of them failed with a LockDeadlockException.
              runbook: docs/troubleshooting.md#lockdeadlock
      - eval_time: 20m
        alertname: LockDeadlock

  - name: calls wait for 2 s each
    interval: 15s
    input_series:
      - series: lock_acquire_seconds_count{job="shop", lock_name="stock", outcome="acquired"}
        values: 0+10x100
      - series: lock_acquire_seconds_sum{job="shop", lock_name="stock", outcome="acquired"}
        values: 0+20x100
    alert_rule_test:
      - eval_time: 5m
        alertname: LockWaitsLong
      - eval_time: 15m
        alertname: LockWaitsLong
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, lock_name: stock}
            exp_annotations:
              summary: Calls wait 2s for lock stock on average
              description: The lock is heavily contended. More calls need it than it can serve one at a time.
              runbook: docs/troubleshooting.md#lockwaitslong

  - name: standby instances wait for 5 s each
    interval: 15s
    input_series:
      - series: lock_acquire_seconds_count{job="shop", lock_name="import", outcome="acquired"}
        values: 0+1x100
      - series: lock_acquire_seconds_sum{job="shop", lock_name="import", outcome="acquired"}
        values: 0+5x100
      - series: lock_standby_total{job="shop", instance="shop-2", lock_name="import"}
        values: 0+1x100
    alert_rule_test:
      - eval_time: 15m
        alertname: LockWaitsLong

  - name: a holder is stuck for 100 s, and another application has a long hold that nobody waits for
    interval: 15s
    input_series:
      - series: lock_held_oldest_seconds{job="shop", instance="shop-1"}
        values: 0x39 0+15x7 0x40
      - series: lock_acquire_seconds_count{job="shop", instance="shop-2", lock_name="stock", outcome="contended"}
        values: _x41 1+9x6 55x40
      - series: lock_held_oldest_seconds{job="exports", instance="exports-1"}
        values: 0+15x90
    alert_rule_test:
      - eval_time: 10m45s
        alertname: LockHolderStuck
      - eval_time: 11m30s
        alertname: LockHolderStuck
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, instance: shop-1}
            exp_annotations:
              summary: shop-1 has held a lock for over a minute, while calls are refused
              description: The holder may be stuck. Its lock is renewed until it returns.
              runbook: docs/troubleshooting.md#lockholderstuck
      - eval_time: 13m
        alertname: LockHolderStuck

  - name: the nightly job did not run
    interval: 15s
    input_series:
      - series: lock_job_overdue{job="shop", instance="shop-1", method="com.shop.Reports.report()"}
        values: 0x40 1x40 0x40
      - series: lock_job_overdue{job="shop", instance="shop-2", method="com.shop.Reports.report()"}
        values: 0x42 1x40 0x40
    alert_rule_test:
      - eval_time: 11m
        alertname: LockJobOverdue
      - eval_time: 13m
        alertname: LockJobOverdue
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, method: com.shop.Reports.report()}
            exp_annotations:
              summary: com.shop.Reports.report() of shop did not run
              description: "A run of this scheduled job is missing or failed, and no instance is working on it."
              runbook: docs/troubleshooting.md#lockjoboverdue
      - eval_time: 25m
        alertname: LockJobOverdue
