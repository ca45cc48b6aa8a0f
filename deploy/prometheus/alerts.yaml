# Prometheus alerts for Pando clusters (docs/operations/monitoring.md). List this file under rule_files.
groups:
  - name: pando
    rules:
      - alert: CannotCommit
        expr: max by (cluster, group) (pando_available) == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has no leader or quorum, so appends are blocked."

      # A stopped member exports nothing, so no other rule fires. This one resolves after a day.
      - alert: AllMembersGone
        expr: >-
          count by (cluster, group) (last_over_time(pando_available[1d]))
          unless count by (cluster, group) (pando_available)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No member of cluster {{ $labels.cluster }} can be scraped."

      # One or two voters never have a spare.
      - alert: NoSpareVoter
        expr: >-
          max by (cluster, group) (pando_spare_voters) == 0
          and max by (cluster, group) (pando_voters) >= 3
          and max by (cluster, group) (pando_available) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One more failure of a voter stops cluster {{ $labels.cluster }}."

      # Covers voters, learners and read replicas. The count drops the leader's labels, so an election does not reset it.
      - alert: MemberUnresponsive
        expr: count by (cluster, group, peer) (pando_peer_responding == 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.peer }} of cluster {{ $labels.cluster }} is not responding."

      - alert: MemberNotReady
        expr: pando_ready == 0 and on (cluster, group) pando_available == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.member }} cannot serve. Its /health/ready gives the reason."

      - alert: FrequentElections
        expr: max by (cluster, group) (increase(pando_leader_changes_total[10m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.cluster }} keeps changing leaders. Check its network, disks and process pauses."

      - alert: SlowDisk
        expr: pando_sync_recent_seconds{phi="0.99"} > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Log writes on member {{ $labels.member }} take more than 100 ms."

      - alert: StateMachinesHalted
        expr: pando_machines_halted == 1
        labels: {severity: critical}
        annotations:
          summary: "A state machine has halted on member {{ $labels.member }}."

      # The members on both sides report a mismatch, so the rule names none of them.
      - alert: StateMachinesDiverged
        expr: max by (cluster, group) (pando_machines_diverged) > 0
        labels: {severity: critical}
        annotations:
          summary: "Command results differ between members of cluster {{ $labels.cluster }}. Their logs have the details."
