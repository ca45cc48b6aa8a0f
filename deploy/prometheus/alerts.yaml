# Prometheus alerts for Pando clusters and hosts (docs/operations/monitoring.md). List this file under rule_files.
# If your scrape configuration sets a label named cluster, set honor_labels: true, so that Pando's label is kept.
# If your certificates are short-lived, as with SPIFFE, lower the thresholds of the two alerts for their expiry.
# Known limits: after you delete a group that --group-metrics had selected, AllMembersGone fires for a day. If all hosts
# of a group return with empty disks, no meter counts the group as lost, but `pando groups list` shows it.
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

      # A witness can keep a quorum while no member serves, so CannotCommit may not fire.
      - alert: WitnessLeads
        expr: max by (cluster, group) (pando_leading * pando_witness) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A witness leads cluster {{ $labels.cluster }}, because no full member has caught up."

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

      - alert: QuotaNearlyFull
        expr: max by (cluster, group, machine) (pando_state_size_bytes / pando_state_quota_bytes) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.machine }} of cluster {{ $labels.cluster }} uses {{ $value | humanizePercentage }} of its quota."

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

      - alert: SnapshotsFailing
        expr: pando_failing{kind="snapshot"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Snapshots fail on member {{ $labels.member }}, so its log keeps growing. `pando status` shows the cause."

      # Every member reports the lag, so the rule names none of them. The longest interval is 5 minutes.
      - alert: ArchiveLagging
        expr: max by (cluster) (pando_archive_lag_seconds) > 360
        labels: {severity: critical}
        annotations:
          summary: "The archive of cluster {{ $labels.cluster }} lacks the writes of the last {{ $value | humanizeDuration }}. `pando status` shows the cause."

      - alert: ArchiveFailing
        expr: pando_failing{kind="archive"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.member }} cannot use the archive. `pando status` shows the cause."

      - alert: ProjectionStopped
        expr: pando_failing{kind="projection"} == 1
        labels: {severity: critical}
        annotations:
          summary: "The projection of member {{ $labels.member }} has stopped, so its reads fail. `pando status` shows the cause."

      - alert: ServiceWorkFailing
        expr: pando_failing{kind=~"migration|deadline|handler|outbox"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A service's {{ $labels.kind }} fails on member {{ $labels.member }}. `pando status` shows the cause."

      # Every member that knows of the alarm reports it, so the rule names none of them.
      - alert: StateMachinesDiverged
        expr: max by (cluster, group) (pando_machines_diverged) > 0
        labels: {severity: critical}
        annotations:
          summary: "Command results differ between members of cluster {{ $labels.cluster }}. `pando status` shows the alarm. Remove the cause, and run `pando replace-state MEMBER`."

      - alert: RecoveryConflict
        expr: max by (cluster, group) (pando_alarms) > 0 unless max by (cluster, group) (pando_machines_diverged) > 0
        labels: {severity: critical}
        annotations:
          summary: "An old and a recovered cluster both run, and cluster {{ $labels.cluster }} is one of them. `pando status` shows the alarm, and the command that settles it."

  # These rules count groups. `pando groups list` names them. Give each set of hosts a scrape job of its own.
  - name: pando-hosts
    rules:
      - alert: GroupsCannotCommit
        expr: pando_host_replicas_unavailable > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups on host {{ $labels.address }} reach no leader with a quorum."

      # A stopped host exports nothing. These two rules resolve after a day.
      - alert: AllHostsGone
        expr: count by (job) (last_over_time(pando_host_leaders[1d])) unless count by (job) (pando_host_leaders)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No host of job {{ $labels.job }} can be scraped."

      # A host that was empty when it was last scraped, as after a drain, may go.
      - alert: HostGone
        expr: >-
          sum by (job, address) (last_over_time(pando_host_replicas[1d])) > 0
          unless count by (job, address) (pando_host_replicas)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Host {{ $labels.address }} had {{ $value }} replicas, and cannot be scraped."

      # Leaders report these two. The sums drop their labels, so an election does not reset the alerts.
      - alert: GroupsWithoutSpareVoter
        expr: sum by (job) (pando_host_leaders_without_spare) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One more failure of a voter stops {{ $value }} groups of job {{ $labels.job }}."

      - alert: GroupsDegraded
        expr: sum by (job) (pando_host_leaders_degraded) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups of job {{ $labels.job }} have an unreachable or impaired replica."

      - alert: HostQuotaNearlyFull
        expr: max by (job) (pando_host_worst_quota_used) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A group of job {{ $labels.job }} uses {{ $value | humanizePercentage }} of its quota. See `pando quota`."

      - alert: ReplicasFailed
        expr: pando_host_replicas{state="failed"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas have failed on host {{ $labels.address }}. Resume or replace them."

      # Every unavailable replica is also unready, and has its own alert.
      - alert: ReplicasNotReady
        expr: pando_host_replicas_unready - pando_host_replicas_unavailable > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas on host {{ $labels.address }} cannot serve."

      # Creating, moving or restarting a replica causes one or two changes.
      - alert: FrequentHostElections
        expr: >-
          increase(pando_host_leader_changes_total[10m])
          > 3 * sum without (state) (max_over_time(pando_host_replicas{state="running"}[10m]) > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The groups on host {{ $labels.address }} keep changing leaders. Check networks, disks and process pauses."

      # A write that never ends has no latency, so the stall has a term of its own.
      - alert: SlowHostDisk
        expr: >-
          rate(pando_host_sync_seconds_sum[2m]) / rate(pando_host_sync_seconds_count[2m]) > 0.1
          or pando_host_disk_stalled == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Log writes on host {{ $labels.address }} take more than 100 ms on average."

      - alert: HostNearlyFull
        expr: sum without (state) (pando_host_replicas) > 0.9 * pando_host_replicas_limit
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Host {{ $labels.address }} has {{ $value }} replicas, over 90% of its --max-groups."

      - alert: HostStateMachinesHalted
        expr: pando_host_replicas_halted > 0
        labels: {severity: critical}
        annotations:
          summary: "State machines of {{ $value }} groups have halted on host {{ $labels.address }}."

      - alert: HostReplicasFailing
        expr: pando_host_replicas_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Snapshots, projections, migrations, deadlines or handlers of {{ $value }} groups have failed on host {{ $labels.address }}. `pando groups list` names the groups."

      - alert: HostStateMachinesDiverged
        expr: sum by (job) (pando_host_replicas_diverged) > 0
        labels: {severity: critical}
        annotations:
          summary: "Command results differ between replicas of job {{ $labels.job }}. `pando groups list` names the groups. Remove the cause, and run `pando replace-state MEMBER --group NAME`."

  # Reads and writes do not need the controller, so none of these is critical. Standalone hosts report 0.
  - name: pando-fleet
    rules:
      - alert: FleetWithoutController
        expr: max by (job) (pando_host_fleet_voters) > 0 unless max by (job) (pando_host_fleet_controller) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Job {{ $labels.job }} has no controller. Groups cannot be created, moved or deleted."

      # Also covers a host that cannot form or join its fleet.
      - alert: FleetBlocked
        expr: sum by (job) (pando_host_fleet_blocked) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} hosts of job {{ $labels.job }} cannot create groups. Their consoles give the cause."

      - alert: FleetWithoutSpareVoter
        expr: max by (job) (pando_host_fleet_voters_unreachable > 0 >= floor((pando_host_fleet_voters - 1) / 2))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One more failure of a metadata voter stops the controller of job {{ $labels.job }}."

      - alert: FleetHostsImpaired
        expr: max by (job) (pando_host_fleet_hosts_impaired) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} hosts of job {{ $labels.job }} cannot receive replicas. Repair or drain them."

      - alert: FleetOperationsStalled
        expr: >-
          max by (job) (pando_host_fleet_operations) > 0
          unless max by (job) (changes(pando_host_fleet_steps_completed[5m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} operations of job {{ $labels.job }} have completed no step for 30 minutes."

      # Resolves after 15 minutes. The range hides the 0 that hosts report while they restart.
      - alert: FleetOperationFailed
        expr: >-
          max by (job) (pando_host_fleet_last_failed_operation)
          > max by (job) (max_over_time(pando_host_fleet_last_failed_operation[1h] offset 15m))
        labels: {severity: warning}
        annotations:
          summary: "Operation {{ $value }} of job {{ $labels.job }} has failed."

  # `pando groups list` names the groups. The runbook is docs/operations/fleet-recovery.md.
  - name: pando-fleet-recovery
    rules:
      - alert: GroupsLost
        expr: max by (job) (pando_host_fleet_groups_lost) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups of job {{ $labels.job }} have no surviving replica. Restore them with `pando groups restore`."

      - alert: GroupsInConflict
        expr: max by (job) (pando_host_fleet_groups_conflicting) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} names of job {{ $labels.job }} have several clusters, and do not serve. Choose with `pando groups adopt`."

      - alert: HostRecoveryConflict
        expr: pando_host_recovery_conflict > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The data of host {{ $labels.address }} is in use on an old and a new side. See `pando groups list --via {{ $labels.address }}`, and settle it with `pando groups give-up-old`."

      - alert: HostFenced
        expr: pando_host_fenced > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Host {{ $labels.address }} runs no replicas, because its data may exist twice. `pando groups list --via {{ $labels.address }}` gives the remedy."

      - alert: RecoveriesPending
        expr: pando_host_replicas_pending > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas on host {{ $labels.address }} wait for the metadata group. Start its voters, or run `pando groups rebuild-fleet`."

      - alert: ReplicasStopped
        expr: sum without (state) (pando_host_replicas{state="stopped"}) - pando_host_replicas_fenced > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas are stopped on host {{ $labels.address }}. Restart them with `pando groups resume`."

      - alert: OrphansKept
        expr: sum by (job) (pando_host_replicas_orphaned) > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} orphaned replicas of job {{ $labels.job }} may have writes that their groups lack. Save them with `pando export`."

      - alert: ReplicasInTrash
        expr: pando_host_trash_replicas > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} replicas expire in the trash of host {{ $labels.address }}. To keep one, use `pando export` or `pando groups adopt`."

  - name: pando-access
    rules:
      # A server older than 0.4 lacks the metric, and counts as having no policy.
      - alert: AccessPoliciesDiffer
        expr: >-
          max by (cluster) (pando_access_policy or 0 * pando_term)
          != min by (cluster) (pando_access_policy or 0 * pando_term)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The members of cluster {{ $labels.cluster }} use different access policies. `pando status` lists them."

      - alert: AccessFileUnusable
        expr: pando_access_file_unusable == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.member }} keeps its previous policy and cannot restart. Run `pando access check` on its access file."

      - alert: CertificateExpiring
        expr: (pando_access_certificate_expiry_seconds > 0) - time() < 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A certificate in the chain of member {{ $labels.member }} expires within a week, or has expired. The member's log names it."

      - alert: AccessDenials
        expr: rate(pando_access_denials_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.member }} keeps receiving requests without a grant. Its audit log names the callers."

      # A server older than 0.4 lacks the metric, and counts as having no policy.
      - alert: HostAccessPoliciesDiffer
        expr: >-
          max by (job) (pando_host_access_policy or 0 * pando_host_replicas_limit)
          != min by (job) (pando_host_access_policy or 0 * pando_host_replicas_limit)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The hosts of job {{ $labels.job }} use different access policies. `pando groups list` lists them."

      - alert: HostAccessFileUnusable
        expr: pando_host_access_file_unusable == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Host {{ $labels.address }} keeps its previous policy and cannot restart. Run `pando access check` on its access file."

      - alert: HostCertificateExpiring
        expr: (pando_host_access_certificate_expiry_seconds > 0) - time() < 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A certificate in the chain of host {{ $labels.address }} expires within a week, or has expired. The host's log names it."

      - alert: HostAccessDenials
        expr: rate(pando_host_access_denials_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Host {{ $labels.address }} keeps receiving requests without a grant. Its audit log names the callers."
