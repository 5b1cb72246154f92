# Prometheus alert rules for distributed locks. Each alert has an entry in troubleshooting.md.
#
# Prometheus does not count the first event of a counter as an increase, so some rules also match counters that did not
# exist five minutes ago.
groups:
  - name: distributed-locks
    rules:
      - alert: LockLost
        expr: >-
          increase(lock_lost_total{reason!="after-commit"}[5m]) > 0
          or (lock_lost_total{reason!="after-commit"} unless lock_lost_total{reason!="after-commit"} offset 5m) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} lost a lock that was in use"
          description: "Lock {{ $labels.lock_name }}, reason {{ $labels.reason }}. Two holders may have overlapped."
          runbook: docs/troubleshooting.md#locklost

      - alert: LockCallsFail
        expr: >-
          sum by (job, lock_name) (increase(lock_acquire_seconds_count{outcome="error"}[5m])) > 0
          or sum by (job, lock_name) (lock_acquire_seconds_count{outcome="error"}
          unless lock_acquire_seconds_count{outcome="error"} offset 5m) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Calls under lock {{ $labels.lock_name }} of {{ $labels.job }} fail"
          description: "The lock store is unavailable or rejects requests. The calls throw and do not run their methods."
          runbook: docs/troubleshooting.md#lockcallsfail

      - alert: LockRenewalsFail
        expr: lock_suspect_leases > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot renew {{ $value }} locks"
          description: "The locks will be lost when their leases expire, unless a renewal succeeds first."
          runbook: docs/troubleshooting.md#lockrenewalsfail

      - alert: LockDeadlock
        expr: >-
          increase(lock_acquire_seconds_count{outcome="deadlock"}[5m]) > 0
          or (lock_acquire_seconds_count{outcome="deadlock"}
          unless lock_acquire_seconds_count{outcome="deadlock"} offset 5m) > 0
        labels:
          severity: warning
        annotations:
          summary: "Deadlock on lock {{ $labels.lock_name }}"
          description: "Calls waited for each other's locks. One of them failed with a LockDeadlockException."
          runbook: docs/troubleshooting.md#lockdeadlock

      - alert: LockWaitsLong
        expr: >-
          sum by (job, lock_name) (rate(lock_acquire_seconds_sum{outcome="acquired"}[5m]))
          / sum by (job, lock_name) (rate(lock_acquire_seconds_count{outcome="acquired"}[5m])) > 1
          unless on (job, lock_name) lock_standby_total
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Calls wait {{ $value | humanizeDuration }} for lock {{ $labels.lock_name }} on average"
          description: "The lock is heavily contended. More calls need it than it can serve one at a time."
          runbook: docs/troubleshooting.md#lockwaitslong

      - alert: LockHolderStuck
        expr: >-
          lock_held_oldest_seconds > 60
          and on (job) (increase(lock_acquire_seconds_count{outcome="contended"}[2m]) > 0
          or (lock_acquire_seconds_count{outcome="contended"} unless lock_acquire_seconds_count{outcome="contended"} offset 2m) > 0)
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has held a lock for over a minute, while calls are refused"
          description: "The holder may be stuck. Its lock is renewed until it returns."
          runbook: docs/troubleshooting.md#lockholderstuck

      - alert: LockJobOverdue
        expr: max by (job, method) (lock_job_overdue) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.method }} of {{ $labels.job }} did not run"
          description: "A run of this scheduled job is missing or failed, and no instance is working on it."
          runbook: docs/troubleshooting.md#lockjoboverdue
