# Tests of alerts.yaml: promtool test rules deploy/prometheus/alerts-test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m

tests:
  - name: a healthy cluster does not hide another that cannot commit
    interval: 1m
    input_series:
      - series: 'pando_available{cluster="a", group="0", member="a1"}'
        values: 1x10
      - series: 'pando_available{cluster="a", group="0", member="a2"}'
        values: 0x10
      - series: 'pando_available{cluster="b", group="0", member="b1"}'
        values: 1 1 0x8
      - series: 'pando_spare_voters{cluster="b", group="0", member="b1"}'
        values: 0x10
      - series: 'pando_voters{cluster="b", group="0", member="b1"}'
        values: 3x10
    alert_rule_test:
      - eval_time: 1m
        alertname: CannotCommit
        exp_alerts: []
      - eval_time: 4m
        alertname: CannotCommit
        exp_alerts:
          - exp_labels: {cluster: b, group: "0", severity: critical}
            exp_annotations:
              summary: Cluster b has no leader or quorum, so appends are blocked.
      - eval_time: 10m
        alertname: NoSpareVoter
        exp_alerts: []

  - name: all members of one cluster are gone, and one member of another
    interval: 1m
    input_series:
      - series: 'pando_available{cluster="a", group="0", member="a1"}'
        values: 1x120
      - series: 'pando_available{cluster="a", group="0", member="a2"}'
        values: 1 1 stale
      - series: 'pando_available{cluster="b", group="0", member="b1"}'
        values: 1 1 stale
      - series: 'pando_available{cluster="b", group="0", member="b2"}'
        values: 1 1 1 1 stale
    alert_rule_test:
      - eval_time: 3m
        alertname: AllMembersGone
        exp_alerts: []
      - eval_time: 6m
        alertname: AllMembersGone
        exp_alerts:
          - exp_labels: {cluster: b, group: "0", severity: critical}
            exp_annotations:
              summary: No member of cluster b can be scraped.
      - eval_time: 2h
        alertname: AllMembersGone
        exp_alerts:
          - exp_labels: {cluster: b, group: "0", severity: critical}
            exp_annotations:
              summary: No member of cluster b can be scraped.

  - name: only a cluster of three or more voters lacks a spare
    interval: 1m
    input_series:
      - series: 'pando_available{cluster="a", group="0", member="a1"}'
        values: 1x10
      - series: 'pando_spare_voters{cluster="a", group="0", member="a1"}'
        values: 1x10
      - series: 'pando_voters{cluster="a", group="0", member="a1"}'
        values: 3x10
      - series: 'pando_available{cluster="b", group="0", member="b1"}'
        values: 1x10
      - series: 'pando_spare_voters{cluster="b", group="0", member="b1"}'
        values: 0x10
      - series: 'pando_voters{cluster="b", group="0", member="b1"}'
        values: 3x10
      - series: 'pando_available{cluster="c", group="0", member="c1"}'
        values: 1x10
      - series: 'pando_spare_voters{cluster="c", group="0", member="c1"}'
        values: 0x10
      - series: 'pando_voters{cluster="c", group="0", member="c1"}'
        values: 1x10
    alert_rule_test:
      - eval_time: 4m
        alertname: NoSpareVoter
        exp_alerts: []
      - eval_time: 6m
        alertname: NoSpareVoter
        exp_alerts:
          - exp_labels: {cluster: b, group: "0", severity: warning}
            exp_annotations:
              summary: One more failure of a voter stops cluster b.

  - name: an absent read replica is named across an election, and costs no spare voter
    interval: 1m
    input_series:
      - series: 'pando_available{cluster="a", group="0", member="a1"}'
        values: 1x10
      - series: 'pando_spare_voters{cluster="a", group="0", member="a1"}'
        values: 1x10
      - series: 'pando_voters{cluster="a", group="0", member="a1"}'
        values: 3x10
      - series: 'pando_peer_responding{cluster="a", group="0", member="a1", peer="replica"}'
        values: 0 0 0 NaN NaN NaN NaN
      - series: 'pando_peer_responding{cluster="a", group="0", member="a2", peer="replica"}'
        values: NaN NaN NaN 0 0 0 0
      - series: 'pando_peer_responding{cluster="a", group="0", member="a2", peer="a1"}'
        values: NaN NaN NaN 1 1 1 1
    alert_rule_test:
      - eval_time: 4m
        alertname: MemberUnresponsive
        exp_alerts: []
      - eval_time: 6m
        alertname: MemberUnresponsive
        exp_alerts:
          - exp_labels: {cluster: a, peer: replica, group: "0", severity: warning}
            exp_annotations:
              summary: Member replica of cluster a is not responding.
      - eval_time: 6m
        alertname: NoSpareVoter
        exp_alerts: []

  - name: a member is not ready although its cluster can commit
    interval: 1m
    input_series:
      - series: 'pando_available{cluster="a", group="0", member="a1"}'
        values: 1x20
      - series: 'pando_ready{cluster="a", group="0", member="a1"}'
        values: 1x20
      - series: 'pando_ready{cluster="a", group="0", member="a2"}'
        values: 0x20
      - series: 'pando_available{cluster="b", group="0", member="b1"}'
        values: 0x20
      - series: 'pando_ready{cluster="b", group="0", member="b1"}'
        values: 0x20
    alert_rule_test:
      - eval_time: 14m
        alertname: MemberNotReady
        exp_alerts: []
      - eval_time: 16m
        alertname: MemberNotReady
        exp_alerts:
          - exp_labels: {cluster: a, member: a2, group: "0", severity: warning}
            exp_annotations:
              summary: Member a2 cannot serve. Its /health/ready gives the reason.

  - name: one cluster keeps changing leaders
    interval: 1m
    input_series:
      - series: 'pando_leader_changes_total{cluster="a", group="0", member="a1"}'
        values: 1x5 2x5
      - series: 'pando_leader_changes_total{cluster="b", group="0", member="b1"}'
        values: 0+1x10
      - series: 'pando_leader_changes_total{cluster="b", group="0", member="b2"}'
        values: 0+1x10
    alert_rule_test:
      - eval_time: 10m
        alertname: FrequentElections
        exp_alerts:
          - exp_labels: {cluster: b, group: "0", severity: warning}
            exp_annotations:
              summary: Cluster b keeps changing leaders. Check its network, disks and process pauses.

  - name: one disk is slow
    interval: 1m
    input_series:
      - series: 'pando_sync_recent_seconds{cluster="a", group="0", member="a1", phi="0.99"}'
        values: 0.01x10
      - series: 'pando_sync_recent_seconds{cluster="a", group="0", member="a1", phi="1"}'
        values: 0.5x10
      - series: 'pando_sync_recent_seconds{cluster="a", group="0", member="a2", phi="0.99"}'
        values: 0.2x10
    alert_rule_test:
      - eval_time: 4m
        alertname: SlowDisk
        exp_alerts: []
      - eval_time: 6m
        alertname: SlowDisk
        exp_alerts:
          - exp_labels: {cluster: a, member: a2, phi: "0.99", group: "0", severity: warning}
            exp_annotations:
              summary: Log writes on member a2 take more than 100 ms.

  - name: a state machine halts
    interval: 1m
    input_series:
      - series: 'pando_machines_halted{cluster="a", group="0", member="a1"}'
        values: 0x3
      - series: 'pando_machines_halted{cluster="a", group="0", member="a2"}'
        values: 0 0 1 1
    alert_rule_test:
      - eval_time: 1m
        alertname: StateMachinesHalted
        exp_alerts: []
      - eval_time: 2m
        alertname: StateMachinesHalted
        exp_alerts:
          - exp_labels: {cluster: a, member: a2, group: "0", severity: critical}
            exp_annotations:
              summary: A state machine has halted on member a2.

  - name: members diverge, and the odd one out is replaced
    interval: 1m
    input_series:
      - series: 'pando_machines_diverged{cluster="a", group="0", member="a1"}'
        values: 0 0 1 1 0
      - series: 'pando_machines_diverged{cluster="a", group="0", member="a2"}'
        values: 0 0 1 stale
      - series: 'pando_machines_diverged{cluster="b", group="0", member="b1"}'
        values: 0x4
    alert_rule_test:
      - eval_time: 1m
        alertname: StateMachinesDiverged
        exp_alerts: []
      - eval_time: 2m
        alertname: StateMachinesDiverged
        exp_alerts:
          - exp_labels: {cluster: a, group: "0", severity: critical}
            exp_annotations:
              summary: Command results differ between members of cluster a. Their logs have the details.
      - eval_time: 4m
        alertname: StateMachinesDiverged
        exp_alerts: []
