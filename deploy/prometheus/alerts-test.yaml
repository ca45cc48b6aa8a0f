# Tests of alerts.yaml: promtool test rules deploy/prometheus/alerts-test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m

tests:
  - name: only a witness that stays the leader is reported
    interval: 1m
    input_series:
      - series: 'pando_witness{cluster="a", group="0", member="a1"}'
        values: 0x10
      - series: 'pando_leading{cluster="a", group="0", member="a1"}'
        values: 1x4 0x5
      - series: 'pando_witness{cluster="a", group="0", member="a2"}'
        values: 1x10
      - series: 'pando_leading{cluster="a", group="0", member="a2"}'
        values: 0x4 1x5
    alert_rule_test:
      - eval_time: 4m
        alertname: WitnessLeads
        exp_alerts: []
      - eval_time: 7m
        alertname: WitnessLeads
        exp_alerts:
          - exp_labels: {cluster: a, group: "0", severity: critical}
            exp_annotations:
              summary: A witness leads cluster a, because no full member has caught up.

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
              summary: Command results differ between members of cluster a. `pando status` shows the alarm. Remove the cause, and run `pando replace-state MEMBER`.
      - eval_time: 4m
        alertname: StateMachinesDiverged
        exp_alerts: []

  - name: an archive alerts once for its cluster when it lags, and for each member that cannot use it
    interval: 1m
    input_series:
      - series: 'pando_archive_lag_seconds{cluster="a", member="m1"}'
        values: 0+60x7 0
      - series: 'pando_archive_lag_seconds{cluster="a", member="m2"}'
        values: 0+59x7 0
      - series: 'pando_archive_lag_seconds{cluster="b", member="m3"}'
        values: 300x8
      - series: 'pando_failing{member="m1", kind="archive"}'
        values: 0 1x6 0
      - series: 'pando_failing{member="m3", kind="archive"}'
        values: 0x5 1 1 0
    alert_rule_test:
      - eval_time: 7m
        alertname: ArchiveLagging
        exp_alerts:
          - exp_labels: {cluster: a, severity: critical}
            exp_annotations:
              summary: The archive of cluster a lacks the writes of the last 7m 0s. `pando status` shows the cause.
      - eval_time: 8m
        alertname: ArchiveLagging
        exp_alerts: []
      - eval_time: 7m
        alertname: ArchiveFailing
        exp_alerts:
          - exp_labels: {member: m1, kind: archive, severity: warning}
            exp_annotations:
              summary: Member m1 cannot use the archive. `pando status` shows the cause.

  - name: failures alert until they end, but a snapshot that succeeds at its retry does not
    interval: 1m
    input_series:
      - series: 'pando_failing{member="m1", kind="snapshot"}'
        values: 0 1x6 0
      - series: 'pando_failing{member="m2", kind="snapshot"}'
        values: 0x5 1 1 0
      - series: 'pando_failing{member="m1", kind="projection"}'
        values: 0x6 1 0
      - series: 'pando_failing{member="m1", kind="migration"}'
        values: 0 1x6 0
      - series: 'pando_failing{member="m2", kind="deadline"}'
        values: 0 1x6 0
      - series: 'pando_host_replicas_failing{address="a"}'
        values: 0 3x6 0
      - series: 'pando_host_replicas_failing{address="b"}'
        values: 0x5 1 1 0
    alert_rule_test:
      - eval_time: 7m
        alertname: SnapshotsFailing
        exp_alerts:
          - exp_labels: {member: m1, kind: snapshot, severity: warning}
            exp_annotations:
              summary: Snapshots fail on member m1, so its log keeps growing. `pando status` shows the cause.
      - eval_time: 8m
        alertname: SnapshotsFailing
        exp_alerts: []
      - eval_time: 7m
        alertname: ProjectionStopped
        exp_alerts:
          - exp_labels: {member: m1, kind: projection, severity: critical}
            exp_annotations:
              summary: The projection of member m1 has stopped, so its reads fail. `pando status` shows the cause.
      - eval_time: 8m
        alertname: ProjectionStopped
        exp_alerts: []
      - eval_time: 7m
        alertname: ServiceWorkFailing
        exp_alerts:
          - exp_labels: {member: m1, kind: migration, severity: warning}
            exp_annotations:
              summary: A service's migration fails on member m1. `pando status` shows the cause.
          - exp_labels: {member: m2, kind: deadline, severity: warning}
            exp_annotations:
              summary: A service's deadline fails on member m2. `pando status` shows the cause.
      - eval_time: 7m
        alertname: HostReplicasFailing
        exp_alerts:
          - exp_labels: {address: a, severity: warning}
            exp_annotations:
              summary: Snapshots, projections, migrations, deadlines or handlers of 3 groups have failed on host a. `pando groups list` names the groups.
      - eval_time: 8m
        alertname: HostReplicasFailing
        exp_alerts: []

  - name: an alarm that is not about a divergence is a conflict over a recovery
    interval: 1m
    input_series:
      - series: 'pando_alarms{cluster="a", group="0", member="m1"}'
        values: 0 1 0
      - series: 'pando_machines_diverged{cluster="a", group="0", member="m1"}'
        values: 0 0 0
      - series: 'pando_alarms{cluster="b", group="0", member="m2"}'
        values: 0 1 0
      - series: 'pando_machines_diverged{cluster="b", group="0", member="m2"}'
        values: 0 1 0
    alert_rule_test:
      - eval_time: 1m
        alertname: RecoveryConflict
        exp_alerts:
          - exp_labels: {cluster: a, group: "0", severity: critical}
            exp_annotations:
              summary: An old and a recovered cluster both run, and cluster a is one of them. `pando status` shows the alarm, and the command that settles it.
      - eval_time: 2m
        alertname: RecoveryConflict
        exp_alerts: []

  - name: an election on a host is no outage, and an outage is not also reported as unready
    interval: 1m
    input_series:
      - series: 'pando_host_replicas_unavailable{job="x", address="a"}'
        values: 0 40 0x18
      - series: 'pando_host_replicas_unready{job="x", address="a"}'
        values: 0 40 2x18
      - series: 'pando_host_replicas_unavailable{job="x", address="b"}'
        values: 0 7x19
      - series: 'pando_host_replicas_unready{job="x", address="b"}'
        values: 0 7x19
    alert_rule_test:
      - eval_time: 1m
        alertname: GroupsCannotCommit
        exp_alerts: []
      - eval_time: 2m
        alertname: GroupsCannotCommit
        exp_alerts:
          - exp_labels: {job: x, address: b, severity: critical}
            exp_annotations:
              summary: 7 groups on host b reach no leader with a quorum.
      - eval_time: 10m
        alertname: ReplicasNotReady
        exp_alerts: []
      - eval_time: 18m
        alertname: ReplicasNotReady
        exp_alerts:
          - exp_labels: {job: x, address: a, severity: warning}
            exp_annotations:
              summary: 2 replicas on host a cannot serve.

  - name: a drained host may go, but not one with replicas or all hosts of a job
    interval: 1m
    input_series:
      - series: 'pando_host_leaders{job="x", address="a"}'
        values: 4x20
      - series: 'pando_host_replicas{job="x", address="a", state="running"}'
        values: 12x20
      - series: 'pando_host_replicas{job="x", address="drained", state="running"}'
        values: 9 0 stale
      - series: 'pando_host_replicas{job="x", address="lost", state="running"}'
        values: 8 8 stale
      - series: 'pando_host_replicas{job="x", address="lost", state="failed"}'
        values: 1 1 stale
      - series: 'pando_host_leaders{job="x", address="lost"}'
        values: 3 3 stale
      - series: 'pando_host_leaders{job="z", address="other"}'
        values: 3 3 stale
    alert_rule_test:
      - eval_time: 4m
        alertname: HostGone
        exp_alerts: []
      - eval_time: 10m
        alertname: HostGone
        exp_alerts:
          - exp_labels: {job: x, address: lost, severity: warning}
            exp_annotations:
              summary: Host lost had 9 replicas, and cannot be scraped.
      - eval_time: 10m
        alertname: AllHostsGone
        exp_alerts:
          - exp_labels: {job: z, severity: critical}
            exp_annotations:
              summary: No host of job z can be scraped.

  - name: moving leaders do not reset the alerts about their groups
    interval: 1m
    input_series:
      - series: 'pando_host_leaders_without_spare{job="x", address="a"}'
        values: 5 5 5 0x7
      - series: 'pando_host_leaders_without_spare{job="x", address="b"}'
        values: 0 0 0 5x7
      - series: 'pando_host_leaders_degraded{job="x", address="a"}'
        values: 5 5 5 0x7
      - series: 'pando_host_leaders_degraded{job="x", address="b"}'
        values: 0 0 0 5x7
      - series: 'pando_host_leaders_without_spare{job="z", address="c"}'
        values: 0x10
      - series: 'pando_host_leaders_degraded{job="z", address="c"}'
        values: 0x10
    alert_rule_test:
      - eval_time: 4m
        alertname: GroupsWithoutSpareVoter
        exp_alerts: []
      - eval_time: 6m
        alertname: GroupsWithoutSpareVoter
        exp_alerts:
          - exp_labels: {job: x, severity: warning}
            exp_annotations:
              summary: One more failure of a voter stops 5 groups of job x.
      - eval_time: 6m
        alertname: GroupsDegraded
        exp_alerts:
          - exp_labels: {job: x, severity: warning}
            exp_annotations:
              summary: 5 groups of job x have an unreachable or impaired replica.

  - name: failed replicas count towards the limit of a host
    interval: 1m
    input_series:
      - series: 'pando_host_replicas{job="x", address="a", state="running"}'
        values: 89x20
      - series: 'pando_host_replicas{job="x", address="a", state="failed"}'
        values: 2x20
      - series: 'pando_host_replicas_limit{job="x", address="a"}'
        values: 100x20
      - series: 'pando_host_replicas{job="x", address="b", state="running"}'
        values: 90x20
      - series: 'pando_host_replicas{job="x", address="b", state="failed"}'
        values: 0x20
      - series: 'pando_host_replicas_limit{job="x", address="b"}'
        values: 100x20
    alert_rule_test:
      - eval_time: 2m
        alertname: ReplicasFailed
        exp_alerts:
          - exp_labels: {job: x, address: a, state: failed, severity: warning}
            exp_annotations:
              summary: 2 replicas have failed on host a. Resume or replace them.
      - eval_time: 16m
        alertname: HostNearlyFull
        exp_alerts:
          - exp_labels: {job: x, address: a, severity: warning}
            exp_annotations:
              summary: Host a has 91 replicas, over 90% of its --max-groups.

  - name: leader changes are judged by the number of replicas
    interval: 1m
    input_series:
      - series: 'pando_host_leader_changes_total{job="x", address="a"}'
        values: 0+50x30
      - series: 'pando_host_replicas{job="x", address="a", state="running"}'
        values: 100x30
      - series: 'pando_host_leader_changes_total{job="x", address="b"}'
        values: 0+50x30
      - series: 'pando_host_replicas{job="x", address="b", state="running"}'
        values: 1000x30
    alert_rule_test:
      - eval_time: 25m
        alertname: FrequentHostElections
        exp_alerts:
          - exp_labels: {job: x, address: a, severity: warning}
            exp_annotations:
              summary: The groups on host a keep changing leaders. Check networks, disks and process pauses.

  - name: a slow disk and a hung one are reported, but not a fast or an idle one
    interval: 1m
    input_series:
      - series: 'pando_host_sync_seconds_sum{job="x", address="slow"}'
        values: 0+20x10
      - series: 'pando_host_sync_seconds_count{job="x", address="slow"}'
        values: 0+100x10
      - series: 'pando_host_disk_stalled{job="x", address="slow"}'
        values: 0x10
      - series: 'pando_host_sync_seconds_sum{job="x", address="hung"}'
        values: 5x10
      - series: 'pando_host_sync_seconds_count{job="x", address="hung"}'
        values: 900x10
      - series: 'pando_host_disk_stalled{job="x", address="hung"}'
        values: 1x10
      - series: 'pando_host_sync_seconds_sum{job="x", address="fast"}'
        values: 0+1x10
      - series: 'pando_host_sync_seconds_count{job="x", address="fast"}'
        values: 0+100x10
      - series: 'pando_host_disk_stalled{job="x", address="fast"}'
        values: 0x10
      - series: 'pando_host_sync_seconds_sum{job="x", address="idle"}'
        values: 5x10
      - series: 'pando_host_sync_seconds_count{job="x", address="idle"}'
        values: 900x10
      - series: 'pando_host_disk_stalled{job="x", address="idle"}'
        values: 0x10
    alert_rule_test:
      - eval_time: 8m
        alertname: SlowHostDisk
        exp_alerts:
          - exp_labels: {job: x, address: slow, severity: warning}
            exp_annotations:
              summary: Log writes on host slow take more than 100 ms on average.
          - exp_labels: {job: x, address: hung, severity: warning}
            exp_annotations:
              summary: Log writes on host hung take more than 100 ms on average.

  - name: halted and diverged state machines of hosts are reported at once
    interval: 1m
    input_series:
      - series: 'pando_host_replicas_halted{job="x", address="a"}'
        values: 0 3
      - series: 'pando_host_replicas_halted{job="x", address="b"}'
        values: 0 0
      - series: 'pando_host_replicas_diverged{job="x", address="a"}'
        values: 0 1
      - series: 'pando_host_replicas_diverged{job="x", address="b"}'
        values: 0 1
    alert_rule_test:
      - eval_time: 0m
        alertname: HostStateMachinesDiverged
        exp_alerts: []
      - eval_time: 1m
        alertname: HostStateMachinesHalted
        exp_alerts:
          - exp_labels: {job: x, address: a, severity: critical}
            exp_annotations:
              summary: State machines of 3 groups have halted on host a.
      - eval_time: 1m
        alertname: HostStateMachinesDiverged
        exp_alerts:
          - exp_labels: {job: x, severity: critical}
            exp_annotations:
              summary: Command results differ between replicas of job x. `pando groups list` names the groups. Remove the cause, and run `pando replace-state MEMBER --group NAME`.

  - name: a fleet without a controller is reported, but not an election or standalone hosts
    interval: 1m
    input_series:
      - series: 'pando_host_fleet_voters{job="x", address="a"}'
        values: 3x10
      - series: 'pando_host_fleet_controller{job="x", address="a"}'
        values: 1 0x9
      - series: 'pando_host_fleet_controller{job="x", address="b"}'
        values: 0 0 1 1 1 0x5
      - series: 'pando_host_fleet_voters{job="standalone", address="c"}'
        values: 0x10
      - series: 'pando_host_fleet_controller{job="standalone", address="c"}'
        values: 0x10
    alert_rule_test:
      - eval_time: 4m
        alertname: FleetWithoutController
        exp_alerts: []
      - eval_time: 8m
        alertname: FleetWithoutController
        exp_alerts:
          - exp_labels: {job: x, severity: warning}
            exp_annotations:
              summary: Job x has no controller. Groups cannot be created, moved or deleted.

  - name: hosts that wait for their fleet are reported after the time of an upgrade
    interval: 1m
    input_series:
      - series: 'pando_host_fleet_blocked{job="x", address="a"}'
        values: 1x40
      - series: 'pando_host_fleet_blocked{job="x", address="b"}'
        values: 1x40
      - series: 'pando_host_fleet_blocked{job="upgraded", address="c"}'
        values: 1x20 0x20
    alert_rule_test:
      - eval_time: 20m
        alertname: FleetBlocked
        exp_alerts: []
      - eval_time: 35m
        alertname: FleetBlocked
        exp_alerts:
          - exp_labels: {job: x, severity: warning}
            exp_annotations:
              summary: 2 hosts of job x cannot create groups. Their consoles give the cause.

  - name: the metadata group has no spare voter with two of three, but has one with four of five
    interval: 1m
    input_series:
      - series: 'pando_host_fleet_voters{job="x", address="a"}'
        values: 3x10
      - series: 'pando_host_fleet_voters_unreachable{job="x", address="a"}'
        values: 1x10
      - series: 'pando_host_fleet_voters{job="five", address="b"}'
        values: 5x10
      - series: 'pando_host_fleet_voters_unreachable{job="five", address="b"}'
        values: 1x10
      - series: 'pando_host_fleet_voters{job="one", address="c"}'
        values: 1x10
      - series: 'pando_host_fleet_voters_unreachable{job="one", address="c"}'
        values: 0x10
    alert_rule_test:
      - eval_time: 6m
        alertname: FleetWithoutSpareVoter
        exp_alerts:
          - exp_labels: {job: x, severity: warning}
            exp_annotations:
              summary: One more failure of a metadata voter stops the controller of job x.

  - name: impaired hosts are reported across a change of controller
    interval: 1m
    input_series:
      - series: 'pando_host_fleet_hosts_impaired{job="x", address="a"}'
        values: 2x9 0x10
      - series: 'pando_host_fleet_hosts_impaired{job="x", address="b"}'
        values: 0x9 2x10
    alert_rule_test:
      - eval_time: 14m
        alertname: FleetHostsImpaired
        exp_alerts: []
      - eval_time: 16m
        alertname: FleetHostsImpaired
        exp_alerts:
          - exp_labels: {job: x, severity: warning}
            exp_annotations:
              summary: 2 hosts of job x cannot receive replicas. Repair or drain them.

  - name: a stalled operation is reported, but not a slow one or an idle fleet
    interval: 1m
    input_series:
      - series: 'pando_host_fleet_operations{job="x", address="a"}'
        values: 1x40
      - series: 'pando_host_fleet_steps_completed{job="x", address="a"}'
        values: 4x40
      - series: 'pando_host_fleet_operations{job="slow", address="b"}'
        values: 1x40
      - series: 'pando_host_fleet_steps_completed{job="slow", address="b"}'
        values: 4x20 5x20
      - series: 'pando_host_fleet_operations{job="idle", address="c"}'
        values: 0x40
      - series: 'pando_host_fleet_steps_completed{job="idle", address="c"}'
        values: 0x40
    alert_rule_test:
      - eval_time: 35m
        alertname: FleetOperationsStalled
        exp_alerts:
          - exp_labels: {job: x, severity: warning}
            exp_annotations:
              summary: 1 operations of job x have completed no step for 30 minutes.

  - name: a failed operation is reported once, and not again after a restart
    interval: 1m
    input_series:
      - series: 'pando_host_fleet_last_failed_operation{job="x", address="a"}'
        values: 0x19 7x19 0x2 7x30
    alert_rule_test:
      - eval_time: 21m
        alertname: FleetOperationFailed
        exp_alerts:
          - exp_labels: {job: x, severity: warning}
            exp_annotations:
              summary: Operation 7 of job x has failed.
      - eval_time: 36m
        alertname: FleetOperationFailed
        exp_alerts: []
      - eval_time: 56m
        alertname: FleetOperationFailed
        exp_alerts: []

  - name: only a state machine above 90% of its quota is reported
    interval: 1m
    input_series:
      - series: 'pando_state_size_bytes{cluster="a", group="0", member="a1", machine="full"}'
        values: 95x10
      - series: 'pando_state_quota_bytes{cluster="a", group="0", member="a1", machine="full"}'
        values: 100x10
      - series: 'pando_state_size_bytes{cluster="a", group="0", member="a1", machine="half"}'
        values: 50x10
      - series: 'pando_state_quota_bytes{cluster="a", group="0", member="a1", machine="half"}'
        values: 100x10
      - series: 'pando_host_worst_quota_used{job="x", address="a"}'
        values: 0.95x10
      - series: 'pando_host_worst_quota_used{job="y", address="b"}'
        values: 0.5x10
    alert_rule_test:
      - eval_time: 6m
        alertname: QuotaNearlyFull
        exp_alerts:
          - exp_labels: {cluster: a, group: "0", machine: full, severity: warning}
            exp_annotations:
              summary: full of cluster a uses 95% of its quota.
      - eval_time: 6m
        alertname: HostQuotaNearlyFull
        exp_alerts:
          - exp_labels: {job: x, severity: warning}
            exp_annotations:
              summary: A group of job x uses 95% of its quota. See `pando quota`.

  - name: what a recovery leaves is reported, and a fenced replica is not one to resume
    interval: 1m
    input_series:
      - series: 'pando_host_fleet_groups_lost{job="x", address="a"}'
        values: 2x20
      - series: 'pando_host_fleet_groups_lost{job="y", address="b"}'
        values: 0x20
      - series: 'pando_host_fleet_groups_conflicting{job="x", address="a"}'
        values: 3x20
      - series: 'pando_host_fleet_groups_conflicting{job="y", address="b"}'
        values: 0x20
      - series: 'pando_host_recovery_conflict{job="x", address="a"}'
        values: 1x20
      - series: 'pando_host_recovery_conflict{job="y", address="b"}'
        values: 0x20
      - series: 'pando_host_fenced{job="x", address="a"}'
        values: 1x20
      - series: 'pando_host_fenced{job="y", address="b"}'
        values: 0x20
      - series: 'pando_host_replicas_pending{job="x", address="a"}'
        values: 4x20
      - series: 'pando_host_replicas_pending{job="y", address="b"}'
        values: 0x20
      - series: 'pando_host_replicas_orphaned{job="x", address="a"}'
        values: 5x20
      - series: 'pando_host_replicas_orphaned{job="y", address="b"}'
        values: 0x20
      - series: 'pando_host_trash_replicas{job="x", address="a"}'
        values: 6x20
      - series: 'pando_host_trash_replicas{job="y", address="b"}'
        values: 0x20
      - series: 'pando_host_replicas_fenced{job="x", address="a"}'
        values: 9x20
      - series: 'pando_host_replicas_fenced{job="y", address="b"}'
        values: 7x20
      - series: 'pando_host_replicas{job="x", address="a", state="stopped"}'
        values: 10x20
      - series: 'pando_host_replicas{job="y", address="b", state="stopped"}'
        values: 7x20
    alert_rule_test:
      - eval_time: 16m
        alertname: GroupsLost
        exp_alerts:
          - exp_labels: {job: x, severity: critical}
            exp_annotations:
              summary: 2 groups of job x have no surviving replica. Restore them with `pando groups restore`.
      - eval_time: 16m
        alertname: GroupsInConflict
        exp_alerts:
          - exp_labels: {job: x, severity: critical}
            exp_annotations:
              summary: 3 names of job x have several clusters, and do not serve. Choose with `pando groups adopt`.
      - eval_time: 16m
        alertname: HostRecoveryConflict
        exp_alerts:
          - exp_labels: {job: x, address: a, severity: critical}
            exp_annotations:
              summary: The data of host a is in use on an old and a new side. See `pando groups list --via a`, and settle it with `pando groups give-up-old`.
      - eval_time: 16m
        alertname: HostFenced
        exp_alerts:
          - exp_labels: {job: x, address: a, severity: critical}
            exp_annotations:
              summary: Host a runs no replicas, because its data may exist twice. `pando groups list --via a` gives the remedy.
      - eval_time: 16m
        alertname: RecoveriesPending
        exp_alerts:
          - exp_labels: {job: x, address: a, severity: critical}
            exp_annotations:
              summary: 4 replicas on host a wait for the metadata group. Start its voters, or run `pando groups rebuild-fleet`.
      - eval_time: 16m
        alertname: ReplicasStopped
        exp_alerts:
          - exp_labels: {job: x, address: a, severity: warning}
            exp_annotations:
              summary: 1 replicas are stopped on host a. Restart them with `pando groups resume`.
      - eval_time: 16m
        alertname: OrphansKept
        exp_alerts:
          - exp_labels: {job: x, severity: info}
            exp_annotations:
              summary: 5 orphaned replicas of job x may have writes that their groups lack. Save them with `pando export`.
      - eval_time: 16m
        alertname: ReplicasInTrash
        exp_alerts:
          - exp_labels: {job: x, address: a, severity: info}
            exp_annotations:
              summary: 6 replicas expire in the trash of host a. To keep one, use `pando export` or `pando groups adopt`.

  - name: access alerts of members, of which a2 is too old to have a policy
    interval: 1m
    input_series:
      - series: 'pando_term{cluster="a", member="a1"}'
        values: 1x20
      - series: 'pando_term{cluster="a", member="a2"}'
        values: 1x20
      - series: 'pando_term{cluster="b", member="b1"}'
        values: 1x20
      - series: 'pando_term{cluster="b", member="b2"}'
        values: 1x20
      - series: 'pando_access_policy{cluster="a", member="a1"}'
        values: 281474976710655x20
      - series: 'pando_access_policy{cluster="b", member="b1"}'
        values: 281474976710655x20
      - series: 'pando_access_policy{cluster="b", member="b2"}'
        values: 281474976710655x20
      - series: 'pando_access_file_unusable{cluster="a", member="a1"}'
        values: 1x20
      - series: 'pando_access_file_unusable{cluster="b", member="b1"}'
        values: 0x20
      - series: 'pando_access_denials_total{cluster="a", member="a1"}'
        values: 0+1x20
      - series: 'pando_access_denials_total{cluster="b", member="b1"}'
        values: 0x15 9x4
    alert_rule_test:
      - eval_time: 19m
        alertname: AccessPoliciesDiffer
        exp_alerts:
          - exp_labels: {cluster: a, severity: warning}
            exp_annotations:
              summary: "The members of cluster a use different access policies. `pando status` lists them."
      - eval_time: 19m
        alertname: AccessFileUnusable
        exp_alerts:
          - exp_labels: {cluster: a, member: a1, severity: warning}
            exp_annotations:
              summary: "Member a1 keeps its previous policy and cannot restart. Run `pando access check` on its access file."
      - eval_time: 19m
        alertname: AccessDenials
        exp_alerts:
          - exp_labels: {cluster: a, member: a1, severity: warning}
            exp_annotations:
              summary: "Member a1 keeps receiving requests without a grant. Its audit log names the callers."

  - name: access alerts of hosts, of which a2 is too old to have a policy
    interval: 1m
    input_series:
      - series: 'pando_host_replicas_limit{job="a", address="a1"}'
        values: 1x20
      - series: 'pando_host_replicas_limit{job="a", address="a2"}'
        values: 1x20
      - series: 'pando_host_replicas_limit{job="b", address="b1"}'
        values: 1x20
      - series: 'pando_host_replicas_limit{job="b", address="b2"}'
        values: 1x20
      - series: 'pando_host_access_policy{job="a", address="a1"}'
        values: 281474976710655x20
      - series: 'pando_host_access_policy{job="b", address="b1"}'
        values: 281474976710655x20
      - series: 'pando_host_access_policy{job="b", address="b2"}'
        values: 281474976710655x20
      - series: 'pando_host_access_file_unusable{job="a", address="a1"}'
        values: 1x20
      - series: 'pando_host_access_file_unusable{job="b", address="b1"}'
        values: 0x20
      - series: 'pando_host_access_denials_total{job="a", address="a1"}'
        values: 0+1x20
      - series: 'pando_host_access_denials_total{job="b", address="b1"}'
        values: 0x15 9x4
    alert_rule_test:
      - eval_time: 19m
        alertname: HostAccessPoliciesDiffer
        exp_alerts:
          - exp_labels: {job: a, severity: warning}
            exp_annotations:
              summary: "The hosts of job a use different access policies. `pando groups list` lists them."
      - eval_time: 19m
        alertname: HostAccessFileUnusable
        exp_alerts:
          - exp_labels: {job: a, address: a1, severity: warning}
            exp_annotations:
              summary: "Host a1 keeps its previous policy and cannot restart. Run `pando access check` on its access file."
      - eval_time: 19m
        alertname: HostAccessDenials
        exp_alerts:
          - exp_labels: {job: a, address: a1, severity: warning}
            exp_annotations:
              summary: "Host a1 keeps receiving requests without a grant. Its audit log names the callers."

  - name: certificates that expire
    interval: 1m
    input_series:
      - series: 'pando_access_certificate_expiry_seconds{member="soon"}'
        values: 518400x10
      - series: 'pando_access_certificate_expiry_seconds{member="later"}'
        values: 691200x10
      - series: 'pando_access_certificate_expiry_seconds{member="plaintext"}'
        values: 0x10
      - series: 'pando_host_access_certificate_expiry_seconds{address="soon"}'
        values: 518400x10
      - series: 'pando_host_access_certificate_expiry_seconds{address="later"}'
        values: 691200x10
      - series: 'pando_host_access_certificate_expiry_seconds{address="plaintext"}'
        values: 0x10
    alert_rule_test:
      - eval_time: 9m
        alertname: CertificateExpiring
        exp_alerts:
          - exp_labels: {member: soon, severity: warning}
            exp_annotations:
              summary: "A certificate in the chain of member soon expires within a week, or has expired. The member's log names it."
      - eval_time: 9m
        alertname: HostCertificateExpiring
        exp_alerts:
          - exp_labels: {address: soon, severity: warning}
            exp_annotations:
              summary: "A certificate in the chain of host soon expires within a week, or has expired. The host's log names it."
