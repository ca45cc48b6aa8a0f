package dev.pando.mutants;

import java.util.List;
import java.util.stream.Stream;

/** All mutants. */
final class Catalogue {
    static final List<Mutant> ALL = Stream.of(
                    ElectionMutants.ALL,
                    FailoverMutants.ALL,
                    ReplicationMutants.ALL,
                    MembershipMutants.ALL,
                    MemberAccessMutants.ALL,
                    PeerListMutants.ALL,
                    ClusterRecoveryMutants.ALL,
                    FleetRecoveryMutants.ALL,
                    FaultyAppMutants.ALL,
                    WitnessMutants.ALL,
                    VersionMutants.ALL,
                    TransferMutants.ALL,
                    ReadMutants.ALL,
                    SessionMutants.ALL,
                    StorageMutants.ALL,
                    FormatMutants.ALL,
                    SnapshotMutants.ALL,
                    BackupMutants.ALL,
                    RetentionMutants.ALL,
                    MachineMutants.ALL,
                    EffectMutants.ALL,
                    TableMutants.ALL,
                    ContainmentMutants.ALL,
                    SlowApplicationMutants.ALL,
                    DivergenceMutants.ALL,
                    SlowLinkMutants.ALL,
                    RuntimeMutants.ALL,
                    FsyncMutants.ALL,
                    FsyncRaceMutants.ALL,
                    MixedReadMutants.ALL,
                    HealthMutants.ALL,
                    PagingMutants.ALL,
                    SqliteMigrationMutants.ALL,
                    RecipeResourceMutants.ALL,
                    CheckpointMutants.ALL,
                    StoreRecoveryMutants.ALL,
                    RecordedSqlMutants.ALL,
                    CheckedEffectMutants.ALL,
                    SqlFidelityMutants.ALL,
                    DriverMutants.ALL,
                    JdbcConnectionMutants.ALL,
                    DeadOwnerMutants.ALL,
                    RecipeMutants.ALL,
                    HttpMutants.ALL,
                    GroupClientMutants.ALL,
                    HostAccessMutants.ALL,
                    JointQuorumMutants.ALL,
                    RemoteCallerMutants.ALL,
                    ConnectionMutants.ALL,
                    AccessPolicyMutants.ALL,
                    LimitMutants.ALL,
                    BudgetMutants.ALL,
                    JournalMutants.ALL,
                    QuiescenceMutants.ALL,
                    EvaluationMutants.ALL,
                    SlowCallMutants.ALL,
                    AccessToolMutants.ALL,
                    HostMutants.ALL,
                    ControllerMutants.ALL,
                    MetadataMutants.ALL,
                    DelayMutants.ALL)
            .flatMap(List::stream)
            .toList();

    private Catalogue() {}
}
