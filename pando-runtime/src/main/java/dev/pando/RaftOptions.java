package dev.pando;

import static dev.pando.OptionValues.require;
import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;

import dev.pando.archive.ArchiveStores;
import dev.pando.archive.RestoreTarget;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.host.runtime.LocalHost;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.internal.argument.PeerList;
import dev.pando.internal.argument.Timeouts;
import dev.pando.runtime.bootstrap.InitialBackup;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.bootstrap.MemberLauncher;
import dev.pando.runtime.bootstrap.PeerLauncher;
import dev.pando.runtime.offline.DuplicateOverride;
import dev.pando.runtime.offline.LocalRecovery;
import dev.pando.runtime.statemachine.offline.DatabaseImport;
import dev.pando.status.Attributes;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.transport.Address;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a member. Instances are immutable: each setter returns a modified copy. The defaults suit a
 * local network. A setter rejects an invalid value immediately, with a message that gives the reason. A
 * timeout of a century or more, such as {@code ChronoUnit.FOREVER.getDuration()}, means no timeout.
 *
 * @apiNote Application API.
 */
public final class RaftOptions {
    static final RaftOptions DEFAULT = new RaftOptions(new OptionValues());

    private final OptionValues current;

    private RaftOptions(OptionValues current) {
        this.current = current;
    }

    // Starting a member or host

    /**
     * Starts the first member of a new cluster. If the data directory already holds a member, resumes that member
     * instead of bootstrapping a second cluster.
     *
     * <p>An empty directory may be a lost disk. The member therefore first listens on its port, and fails if a running
     * cluster dials it. That takes 2.5 election timeouts, at most 1.1 s on loopback, and no time for port 0.
     *
     * @param listen the address to listen on, as {@code host:port}. {@code :port} means loopback, or all interfaces if
     *     {@link #tls} or {@link #insecure()} is set. Port 0 picks a free port
     * @throws InterruptedOperationException if the thread is interrupted, here and in {@link #join}, {@link #resume}
     *     and {@link #restore}. The port and the data directory are free, and the interrupt status stays set
     * @throws StartException if the address or a TLS file is unusable, or a running cluster lists the address
     * @throws InvalidDataException if the data directory is unusable or does not fit the registered state machines
     */
    public Member start(String listen) {
        return MemberLauncher.start(MemberBootstrap.Intent.START, this, listen, List.of());
    }

    /**
     * Joins a cluster, and returns once this member has caught up as a voter or as a read replica. If the data
     * directory already holds a member, resumes that member instead, and completes its join if that was unfinished.
     *
     * @param listen the address to listen on, as for {@link #start}
     * @param via addresses of existing members, each as {@code host:port} or a comma-separated list of them; one
     *     reachable address is enough
     * @throws JoinException if the member does not join within {@link #joinTimeout} or is rejected, for example
     *     because its state machines do not fit the cluster's; the message lists the response from each address
     * @throws StartException if the address is unusable
     * @throws InvalidDataException if the data directory is unusable or does not fit the registered state machines
     */
    public Member join(String listen, List<String> via) {
        return MemberLauncher.start(MemberBootstrap.Intent.JOIN, this, listen, Address.split(via));
    }

    /** Like {@link #join(String, List)}. */
    public Member join(String listen, String... via) {
        return join(listen, Arrays.asList(via));
    }

    /**
     * Resumes a member from its data directory. This method never bootstraps or joins a cluster, so an unmounted disk
     * cannot cause either by accident. A member that resumes at a new address registers that
     * address with the cluster automatically. If all members have moved, resume them with {@link #join}, passing one
     * member's new address in {@code via}.
     *
     * @throws InvalidDataException if the data directory holds no member, is unusable, does not fit the registered
     *     state machines, or is a copy of the data of a
     *     member that is running elsewhere
     * @throws StartException if the address is unusable
     */
    public Member resume(String listen) {
        return MemberLauncher.start(MemberBootstrap.Intent.RESUME, this, listen, List.of());
    }

    /**
     * Starts a host, which runs many named groups, and resumes the groups in its data directory. A group that cannot be
     * resumed does not fail the call; {@link Host#groups} reports it.
     *
     * <p>These options decide the address, security, transport, data directory, disk, threads and election timeout of
     * all groups. A group's own options decide everything else, such as its state machines.
     *
     * <p>With {@link #peers}, the host forms a {@link Fleet} with those hosts, or joins theirs, in the background.
     *
     * @param listen the address to listen on, as for {@link #start}
     * @param groups returns the options for a group name, or null to reject the name. Called on one of the host's
     *     threads whenever a replica starts
     * @throws StartException if the address or a TLS file is unusable
     * @throws InvalidDataException if the data directory is unusable, or belongs to a member instead of a host
     */
    public Host host(String listen, Function<String, ? extends @Nullable RaftOptions> groups) {
        return host(listen, groups, HostOptions.defaults());
    }

    /** Like {@link #host(String, Function)}, with other limits and thread pools. */
    public Host host(String listen, Function<String, ? extends @Nullable RaftOptions> groups, HostOptions hostOptions) {
        return LocalHost.start(this, hostOptions, listen, groups);
    }

    /**
     * Runs one of the {@link #peers}, with the same call on every host and at every start:
     *
     * <ul>
     *   <li>If the data directory holds a member, resumes it.
     *   <li>Otherwise joins the peers' cluster. If a member was at this address and has lost its data, replaces it.
     *   <li>If every peer is running and has no data, and no running cluster dials one within 2.5 election timeouts,
     *       one of them bootstraps the cluster and the others join it. It accepts writes once it has two voters.
     * </ul>
     *
     * <p>The member's address is the {@linkplain #advertise(String) advertised} one, or else the peer whose host is this
     * machine; of several, one whose port is free,
     * preferring those with data. A member whose address is not listed joins but never bootstraps.
     *
     * <p>The call has no timeout, because peers may be started in any order. It logs what it waits for. To give up,
     * interrupt the thread.
     *
     * @throws IllegalStateException if no peers are set
     * @throws JoinException if the cluster rejects the member
     * @throws StartException if no peer is on this machine, or the address or a TLS file is unusable
     * @throws InvalidDataException if the data directory is unusable or does not fit the registered state machines
     */
    public Member run() {
        return PeerLauncher.run(this, null, null);
    }

    /** Like {@link #run()}, but listens on this address, as for {@link #start}, instead of the peer's port. */
    public Member run(String listen) {
        return PeerLauncher.run(this, Objects.requireNonNull(listen, "listen"), null);
    }

    /**
     * Like {@link #run()}, but bootstraps from a backup, as {@link #restore(String, Path, long)} does. Every peer must
     * make this call. Only the peer whose address sorts first needs the file, and restores it only if no peer has data.
     * Each peer that has the file then records its use beside it, in a file whose name ends in {@code .pando-used}.
     *
     * @throws StartException also if the peers' files differ, or if a cluster has already started from the file
     * @throws InvalidDataException also if this member's data is of a cluster that started from something else
     * @throws JoinException also if the peers' cluster started from something else
     */
    public Member runOrRestore(Path backup, long advanceIndexBy) {
        return PeerLauncher.run(this, null, new InitialBackup(backup, advanceIndexBy));
    }

    /** Like {@link #runOrRestore(Path, long)}, but listens on this address instead of the peer's port. */
    public Member runOrRestore(String listen, Path backup, long advanceIndexBy) {
        Objects.requireNonNull(listen, "listen");
        return PeerLauncher.run(this, listen, new InitialBackup(backup, advanceIndexBy));
    }

    /**
     * Starts the first member of a new cluster from a backup. Members of the original cluster do not belong to the new
     * one; add members by joining them.
     *
     * <p>The new cluster skips terms, and with state machines also indexes, so that its fencing tokens and versions are
     * higher than all that the original has issued. The backup's own entries keep their indexes: they are applied to
     * temporary instances of the registered state machines, and replaced by a snapshot. A raw log keeps its entries,
     * and continues with the next index.
     *
     * @param listen the address to listen on, as for {@link #start}
     * @param backup a file written by {@link PandoClient#backup}; it is read in full before anything is written
     * @throws StartException if the address is unusable
     * @throws InvalidDataException if the file is not a backup, is corrupt or is truncated, if a state machine is not
     *     registered or fails, or if the data directory already holds a member or is unusable. If writing to the
     *     directory failed, empty it before retrying
     */
    public Member restore(String listen, Path backup) {
        return restore(listen, backup, 0);
    }

    /**
     * Like {@link #restore(String, Path)}, but skips at least this many indexes, also in a raw log or after an import.
     *
     * @param advanceIndexBy the least number of indexes to skip, up to 10<sup>15</sup>; 0 makes no request
     * @throws InvalidDataException also if indexes are requested and the backup has raw entries after its snapshot,
     *     because a log cannot have a gap
     */
    public Member restore(String listen, Path backup, long advanceIndexBy) {
        return MemberLauncher.restore(this, listen, Objects.requireNonNull(backup, "backup"), advanceIndexBy);
    }

    /**
     * Converts existing databases into a backup, from which {@link #restore} or any other restore creates a cluster.
     * Each state machine's factory opens a copy of its database, and takes a checkpoint. The originals stay unchanged.
     *
     * @param databases the directory of a closed database, for each state machine that has one. Register these state
     *     machines with {@link #machineInDirectory} first
     * @param backup a new file, which appears only if the import succeeds. The copies are made beside it
     * @throws InvalidDataException if a store rejects its database, finds corruption, or uses none of the files
     * @throws IOException if the backup exists or cannot be written, or a database is unreadable, in use or changing
     */
    public Backup importDatabases(Map<? extends MachineType<?, ?>, Path> databases, Path backup) throws IOException {
        return importDatabases(databases, backup, 0);
    }

    /**
     * Like {@link #importDatabases(Map, Path)}, for databases from another cluster. Their deadlines and request keys
     * refer to that cluster's {@linkplain Entry#timeMs replicated time}, so the new cluster must continue from there.
     *
     * @param timeMs the replicated time at which the new cluster starts, from 0 to 10<sup>15</sup>
     */
    public Backup importDatabases(Map<? extends MachineType<?, ?>, Path> databases, Path backup, long timeMs)
            throws IOException {
        Objects.requireNonNull(databases, "databases");
        Objects.requireNonNull(backup, "backup");
        return new DatabaseImport(toNodeOptions(this), databases).writeTo(backup, timeMs);
    }

    /**
     * Opens a stopped member's data in order to create a new cluster from it, after the other members are permanently
     * lost.
     *
     * @throws IllegalStateException if {@link #dataDir} is not set
     * @throws InvalidDataException if the directory holds no member, or if the member never belonged to a cluster, was
     *     removed, is running or has a corrupt log
     */
    public Recovery recovery() {
        return LocalRecovery.open(this, System.currentTimeMillis());
    }

    /**
     * Lets a stopped member's directory start again after it was refused as a duplicate. First stop the process that
     * runs on the other copy, and never start that copy again. Call this once, at an operator's request: an application
     * that calls it before each start can lose acknowledged writes. The call ends only the present refusal, and does
     * not prevent another.
     *
     * @return whether the directory had been refused; if not, nothing has changed
     * @throws IllegalStateException if {@link #dataDir} is not set
     * @throws InvalidDataException if the directory holds no member, is in use or cannot be written
     */
    public boolean overrideDuplicate() {
        return DuplicateOverride.run(toNodeOptions(this));
    }

    // Setters. Each checks its own argument, and OptionValues checks the combination.

    /**
     * Sets the members that {@link #run} forms a cluster of. Give every member the same list, in any order.
     *
     * @param addresses each as {@code host}, {@code host:port} or a comma-separated list of them; the default port is
     *     10240
     * @throws IllegalArgumentException if there is no address or more than 100, or one is invalid or listed twice
     */
    public RaftOptions peers(List<String> addresses) {
        List<String> peers = PeerList.normalize(addresses);
        return with(b -> b.peers = peers);
    }

    /** Like {@link #peers(List)}. */
    public RaftOptions peers(String... addresses) {
        return peers(Arrays.asList(addresses));
    }

    /**
     * Makes the member {@link #join} as a read replica. A read replica receives the log and serves listeners and reads,
     * but does not vote, so neither elections nor appends wait for it. {@link Member#reconfigure} can promote it to a
     * voter. An interrupted join that began with this option continues as a read replica, whether or not the option is
     * set again.
     */
    public RaftOptions readReplica() {
        return with(b -> b.readReplica = true);
    }

    /**
     * Makes the member join as a witness: a voter that stores the log and the other members' snapshots, but runs no
     * state machines and serves no application. Two full members and a witness tolerate the loss of any one of them.
     * Set it at every start. A witness cannot bootstrap a cluster, run on a host, be a read replica or have a priority.
     * It needs the bandwidth to receive every entry and each of the leader's snapshots.
     */
    public RaftOptions witness() {
        return with(b -> b.witness = true);
    }

    /**
     * Makes the member {@link #join} as the replacement for a member whose data is permanently lost. The old member is
     * removed as the new one is added, at the same or a different address. The join waits for as long as the old member
     * still responds.
     *
     * @param lost the id of the member to replace, from {@link Member#roster}
     */
    public RaftOptions replaces(MemberId lost) {
        Objects.requireNonNull(lost, "lost");
        return with(b -> b.replaces = lost);
    }

    /**
     * Sets the directory that holds the member's data. Default: {@code pando-data/PORT} under the working directory.
     */
    public RaftOptions dataDir(Path directory) {
        Objects.requireNonNull(directory, "directory");
        return with(b -> {
            b.dataDir = directory;
            b.ephemeral = false;
        });
    }

    /**
     * Keeps the member's log, term and vote in a store of the application's choice. The member opens and closes the
     * store, and keeps its lock, identity and snapshots in the {@link #dataDir}. The two belong together: a member
     * refuses to start without its store, or with an empty, older or foreign one. The offline commands of the CLI
     * cannot open the store; {@link #restore} and {@link #recovery} can. Default: segment files in the data directory.
     *
     * @throws IllegalArgumentException if {@link #ephemeral} is also set
     */
    public RaftOptions logStore(CustomLogStore.Factory factory) {
        Objects.requireNonNull(factory, "factory");
        return with(b -> b.logStore = factory);
    }

    /**
     * Sets the file system through which the member accesses its {@link #dataDir}, for example to inject faults or to
     * measure I/O. Default: the host's, as {@link FileDisk}.
     *
     * @throws IllegalArgumentException if {@link #ephemeral} is also set
     */
    public RaftOptions disk(Disk disk) {
        Objects.requireNonNull(disk, "disk");
        return with(b -> b.disk = disk);
    }

    /** Keeps all data in memory. The member cannot be resumed, and leaves its cluster when it is closed. */
    public RaftOptions ephemeral() {
        return with(b -> {
            b.dataDir = null;
            b.ephemeral = true;
        });
    }

    /**
     * Makes {@link Member#close} leave the cluster first, waiting up to {@link #joinTimeout}. A member that cannot leave,
     * because it is the last voter or there is no quorum, closes anyway and can be resumed. Do not use this option with
     * rolling restarts, because each restart shrinks the cluster. See {@link Member#leave} for joining again.
     */
    public RaftOptions leaveOnClose() {
        return with(b -> b.leaveOnClose = true);
    }

    /**
     * Sets the address at which other members reach this one, as {@code host:port}. Default: the listen address, with
     * the port that was bound. For a member that listens on all interfaces, the default is the address that the local
     * host name resolves to; set this option if other hosts cannot reach that address.
     */
    public RaftOptions advertise(String address) {
        Objects.requireNonNull(address, "address");
        Address parsed = Address.parse(address);
        require(
                !parsed.host().isEmpty() && parsed.port() > 0,
                "The advertised address needs a host and a port, as HOST:PORT, but was '" + address + "'.");
        return with(b -> b.advertise = address.strip());
    }

    /**
     * Allows non-loopback addresses without TLS. Anyone who can reach the port then has full access.
     *
     * @throws IllegalArgumentException if {@link #tls} or {@link #transport} is also set
     */
    public RaftOptions insecure() {
        return with(b -> b.insecure = true);
    }

    /**
     * Requires mutual TLS 1.3 on all connections: members and clients must present a certificate. The member may then
     * listen on any address. Either all members of a cluster use TLS or none does. The files are reloaded when they
     * change.
     *
     * @param certificate this member's certificate. It must be valid for the host of the {@linkplain #advertise
     *     advertised address} and be marked as a member certificate; see {@link TlsOptions#memberMark}
     * @param key the certificate's private key
     * @param authorities the trusted certificate authorities
     * @throws IllegalArgumentException if {@link #insecure} or {@link #transport} is also set
     */
    public RaftOptions tls(Path certificate, Path key, Path authorities) {
        return tls(TlsOptions.of(certificate, key, authorities));
    }

    /** Like {@link #tls(Path, Path, Path)}, also for key stores, an {@code SSLContext} and SPIFFE. */
    public RaftOptions tls(TlsOptions options) {
        Objects.requireNonNull(options, "options");
        return with(b -> b.tls = options);
    }

    /**
     * Gives remote callers only the roles that this file grants, on the Raft port and over HTTP. Put the same file on
     * every server. A change applies within 10 s. An unusable file fails a start, and otherwise leaves the previous
     * policy in use.
     *
     * @throws IllegalArgumentException if {@link #insecure} or an {@link Authorizer} is also set
     */
    public RaftOptions accessFile(Path file) {
        Objects.requireNonNull(file, "file");
        return with(b -> b.accessFile = file);
    }

    /**
     * Like {@link #accessFile(Path)}, but the application decides.
     *
     * @throws IllegalArgumentException if {@link #insecure} or an access file is also set
     */
    public RaftOptions authorizer(Authorizer authorizer) {
        Objects.requireNonNull(authorizer, "authorizer");
        return with(b -> b.authorizer = authorizer);
    }

    /**
     * Lets a server without an access policy start although its last run enforced one, join servers that all do, or
     * restore the backup of a cluster that did. Every client then has all rights on this server. Needed for one start
     * only.
     *
     * @throws IllegalArgumentException if an access file or an {@link Authorizer} is also set
     */
    public RaftOptions allowNoPolicy() {
        return with(b -> b.allowNoPolicy = true);
    }

    /**
     * Replaces TCP with a custom transport, which all members and clients must use. Encryption, authentication and
     * connection limits are then the transport's job. Addresses remain {@code host:port}, but only the transport
     * interprets them: a member does not resolve them or restrict them to loopback. The listen address must name a
     * host unless {@link #advertise} is set.
     *
     * @param factory returns a new transport on each call. Called at each start, and again if the log must be repaired
     *     first. The member owns the transport, and closes it when the member stops or fails to start
     * @throws IllegalArgumentException if {@link #tls}, {@link #insecure} or {@link #maxConnections} is also set
     */
    public RaftOptions transport(Supplier<? extends Transport> factory) {
        Objects.requireNonNull(factory, "factory");
        return with(b -> b.transport = factory);
    }

    /**
     * Sets how long a member waits without contact from the leader before it starts an election: 50 ms to 1 min,
     * default 1 s. The heartbeat interval is one tenth of this. It can change in a rolling restart: while the members'
     * values differ, followers wait for the longest. All hosts must use the same value, so stop them all to change it.
     * If the leader's process ends and its connections close, an election starts without this wait.
     *
     * <p>A member that restarts with a shorter timeout keeps the previous one for that long, because a leader may still
     * hold a lease. That also delays the first election after you have stopped all members.
     */
    public RaftOptions electionTimeout(Duration timeout) {
        long ms = TimeUnit.MILLISECONDS.convert(Objects.requireNonNull(timeout, "timeout"));
        require(ms >= 50 && ms <= 60_000, "The election timeout must be 50 ms to 1 min, but was " + ms + " ms.");
        return with(b -> b.electionTimeoutMs = (int) ms);
    }

    /**
     * Sets the maximum payload size of the calls made through this member: 1 byte to 64 MiB, default 1 MiB. It can
     * change in a rolling restart, because a member replicates and serves entries of any size. A query or result may be
     * 4 MiB larger than the highest limit that this member has ever had, or has seen on another member since it
     * started.
     */
    public RaftOptions maxEntryBytes(int bytes) {
        require(
                bytes >= 1 && bytes <= LogEntry.MAX_PAYLOAD_BYTES,
                "The maximum entry size must be 1 byte to 64 MiB, but was " + bytes + " bytes.");
        return with(b -> b.maxEntryBytes = bytes);
    }

    /** Sets the timeout of {@link Log#append(byte[])} and {@link Sync#barrier()}. Default: 30 s. */
    public RaftOptions appendTimeout(Duration timeout) {
        require(Timeouts.toMillis(timeout) >= 1, "The append timeout must be at least 1 ms.");
        return with(b -> b.appendTimeout = timeout);
    }

    /**
     * Sets the timeout of {@link #join}, {@link Member#leave}, {@link Member#remove} and {@link Member#reconfigure}.
     * Default: 1 min. The leader removes a joining member that receives no log entry for ten times the leader's join
     * timeout.
     */
    public RaftOptions joinTimeout(Duration timeout) {
        require(Timeouts.toMillis(timeout) >= 1, "The join timeout must be at least 1 ms.");
        return with(b -> b.joinTimeout = timeout);
    }

    /**
     * Limits the payload bytes of this member's pending appends: at least 64 KiB, default 64 MiB. A member also gets at
     * most a sixteenth of the heap, unless it is not on a host and this option is above its default.
     */
    public RaftOptions maxPendingBytes(long bytes) {
        require(bytes >= 64 << 10, "The pending bytes limit must be at least 64 KiB, but was " + bytes + " bytes.");
        return with(b -> b.maxPendingBytes = bytes);
    }

    /**
     * Limits the total rate at which this member sends snapshots to other members, so that transfers do not delay
     * appends and their acknowledgements: at least 256 KiB/s, unlimited by default.
     */
    public RaftOptions snapshotBytesPerSecond(long bytes) {
        require(
                bytes >= 256 << 10,
                "The snapshot transfer rate must be at least 256 KiB/s, or transfers would keep restarting, but was "
                        + bytes + " bytes/s.");
        return with(b -> b.snapshotBytesPerSecond = bytes);
    }

    /**
     * Sets the log size up to which this member, as leader, postpones compaction for a member that is fetching a
     * snapshot or the entries after it: at least 64 KiB; default 1 GiB, or 64 MiB for an ephemeral member. Beyond that
     * size the leader compacts and logs a warning, and the other member starts over with a newer snapshot.
     */
    public RaftOptions catchUpLogBytes(long bytes) {
        require(bytes >= 64 << 10, "The catch-up log size must be at least 64 KiB, but was " + bytes + " bytes.");
        return with(b -> b.catchUpLogBytes = bytes);
    }

    /**
     * Sets the rate at which this member continuously rereads its stored data to detect corruption while other members
     * still have an intact copy. Default: 1 MiB/s; 0 disables scrubbing. Corrupt data is repaired while the member
     * runs. Has no effect on an {@linkplain #ephemeral() ephemeral} member.
     */
    public RaftOptions scrubBytesPerSecond(long bytes) {
        require(bytes >= 0, "The scrub rate must be 0 (disabled) or more, but was " + bytes + " bytes/s.");
        return with(b -> b.scrubBytesPerSecond = bytes);
    }

    /**
     * Sets the size of log segment files: 8 KiB to 1 GiB, default 32 MiB, or a quarter of {@link #retainBytes(long)} if
     * that is less. Compaction deletes whole segments, so the log may keep up to one segment of entries that the
     * snapshot already covers.
     */
    public RaftOptions segmentBytes(int bytes) {
        require(
                bytes >= 8 << 10 && bytes <= 1 << 30,
                "The segment size must be 8 KiB to 1 GiB, but was " + bytes + " bytes.");
        return with(b -> b.segmentBytes = bytes);
    }

    /**
     * Publishes a fact about this member, such as its URL, for {@link Member#leaderAttributes}. A member has at most 16
     * attributes. A name has 1 to 64 ASCII letters, digits or characters from {@code ._-/}, and a value at most 512 bytes
     * of UTF-8. Every client that may read the status can read them, so publish no secrets.
     */
    public RaftOptions attribute(String name, String value) {
        Map<String, String> all = Attributes.with(current.attributes, name, value);
        return with(b -> b.attributes = all);
    }

    /**
     * Sets this member's leadership priority: 0 to 100, default 0. After leading for five election timeouts, a leader
     * transfers leadership to a responsive voter that has a higher priority and all committed entries. Elections ignore
     * priorities, so any voter can lead while the preferred one is down.
     */
    public RaftOptions priority(int priority) {
        require(priority >= 0 && priority <= 100, "The priority must be 0 to 100, but was " + priority + ".");
        return with(b -> b.priority = priority);
    }

    /**
     * Caps the cluster's protocol level, so that members can still return to the previous release: at least 6, no cap
     * by default. The level rises irreversibly, beyond 6 only if a command or state machine needs that and all members
     * support it. One capped member holds back the whole cluster for as long as it is a member. Set the option when
     * upgrading that member, before the last member is upgraded, and resume the member without it to lift the cap.
     *
     * <p>A new cluster with a transactional service starts at level 7, so cap its first member if a member of Pando 0.7
     * must join. {@link Status#protocolLevel} reports the current level.
     */
    public RaftOptions maxProtocolLevel(int level) {
        require(
                level >= ProtocolLevel.BASELINE,
                "The maximum protocol level must be at least " + ProtocolLevel.BASELINE
                        + ", the level of Pando 0.7, but was " + level
                        + ". Raise or unset maxProtocolLevel (--max-protocol-level).");
        return with(b -> b.maxProtocolLevel = level);
    }

    /**
     * Sets how many clients may be connected to this member at once: at least 1, default 16,384. Further clients are
     * refused, and retry or use another member. Fewer are admitted if the process is short of file descriptors.
     * Connections from members and to the HTTP server do not count.
     *
     * @throws IllegalArgumentException if {@link #transport} is also set
     */
    public RaftOptions maxConnections(int connections) {
        require(connections >= 1, "The maximum number of connections must be at least 1, but was " + connections + ".");
        return with(b -> b.maxConnections = connections);
    }

    /**
     * Makes this member, while it is the leader, remove members that have been unresponsive for the given time.
     * Intended for clusters whose hosts come and go without notice. Disabled by default, because a member that is only
     * partitioned is removed too and must join again. A member that is needed for a quorum of responsive voters is
     * never removed. The time is at least ten election timeouts, and the timer restarts when the leader changes.
     */
    public RaftOptions removeSilentAfter(Duration silence) {
        require(
                Timeouts.toMillis(silence) >= 1,
                "The timeout for removing unresponsive members must be at least 1 ms.");
        return with(b -> b.removeSilentAfter = silence);
    }

    /**
     * Registers a state machine. The registered state machines then own the log: the application can no longer append
     * to it or compact it directly. A state machine that is added later starts empty, and becomes usable once every
     * member has registered it. A member must register each state machine that its data uses, and a joining member each
     * one that the cluster lists, unless it is {@linkplain Member#retire retired}.
     *
     * @param factory creates the state machine in its initial state. Called on one of this member's threads at each
     *     start, after the state machine has failed, and whenever state is received from another member
     * @throws IllegalArgumentException if a state machine with the same name, or a name that maps to the same id, is
     *     already registered; or if there are more than 4,096, or their names and kinds take more than 512 KiB, counting
     *     5 bytes extra for each
     */
    public <C, R> RaftOptions machine(MachineType<C, R> type, Supplier<? extends StateMachine<C, R>> factory) {
        Objects.requireNonNull(type, "type");
        return with(b -> b.register(type, factory));
    }

    /**
     * Like {@link #machine}, for a state machine that keeps its state in files, usually a {@link FileStateMachine}.
     * Before each call of the factory, Pando closes the previous instance and resets the directory to the last
     * checkpoint.
     *
     * @param factory opens a new instance on the files in its context's directory, which may be empty
     */
    public <C, R> RaftOptions machineInDirectory(
            MachineType<C, R> type, Function<MachineContext, ? extends StateMachine<C, R>> factory) {
        return machine(type, new DirectoryFactory<>(Objects.requireNonNull(factory, "factory")));
    }

    /**
     * Opens a log that holds both raw entries and state machine commands, which protocol level 1 allowed by mistake.
     * The other options decide what the log is from then on. Without state machines it is raw, and the commands are
     * ordinary entries. With state machines, these ignore the raw entries, which compaction later deletes. Set it on
     * every member until the cluster has left protocol level 1. Default: such a log is rejected.
     */
    public RaftOptions acceptMixedLog() {
        return with(b -> b.acceptMixedLog = true);
    }

    /**
     * Sets when a log with state machines or a {@link Projection} is compacted. By default, it is compacted once it is
     * as large as the latest snapshot and at least 64 MiB.
     */
    public RaftOptions compaction(CompactionPolicy policy) {
        Objects.requireNonNull(policy, "policy");
        return with(b -> b.compaction = policy);
    }

    /**
     * Makes this member delete the oldest entries of a raw log while at least this many bytes remain: 64 KiB or more.
     * Default: no limit. Only whole segments of committed entries are deleted, whether or not they have been read.
     * Retention pauses while the snapshot holds events from {@link Log#compact}. Cannot be combined with state machines.
     */
    public RaftOptions retainBytes(long bytes) {
        require(bytes >= 64 << 10, "The retained size must be at least 64 KiB, but was " + bytes + " bytes.");
        return with(b -> b.retainBytes = bytes);
    }

    /**
     * Makes this member delete the entries of a raw log that are older than this: 1 s or more. Default: no limit. Age
     * is replicated time, which ignores the system clock and stops while the cluster is down. Deletion may take another
     * third of the age plus a few seconds. Otherwise like {@link #retainBytes(long)}; with both, either limit deletes.
     */
    public RaftOptions retainAge(Duration age) {
        require(
                Objects.requireNonNull(age, "age").compareTo(Duration.ofSeconds(1)) >= 0,
                "The retained age must be at least 1 s, but was " + age + ".");
        return with(b -> b.retainAge = age);
    }

    /**
     * Backs the cluster up continuously, so that any entry or time can be {@linkplain #restoreTo restored}. Give every
     * member the same location; the leader uploads. No write waits for the archive, and {@link Vitals#archive} shows its
     * lag. A member without data refuses to bootstrap an empty cluster beside an archive that holds one. A witness
     * ignores this option, and a host rejects it. Default: no archive.
     *
     * @param location a directory that all members share, or {@code s3://bucket/prefix} with {@code dev.pando:pando-s3}
     * @see Archive
     */
    public RaftOptions archive(String location) {
        String stripped = Objects.requireNonNull(location, "location").strip();
        ArchiveStores.check(stripped);
        return with(b -> b.archive = stripped);
    }

    /**
     * Sets the time between uploads to the {@link #archive}: 100 ms to 5 min, default 10 s. The loss of all disks loses
     * at most the writes of that time. An idle cluster uploads nothing.
     */
    public RaftOptions archiveInterval(Duration interval) {
        long ms = TimeUnit.MILLISECONDS.convert(Objects.requireNonNull(interval, "interval"));
        require(ms >= 100 && ms <= 300_000, "The archive's interval must be 100 ms to 5 min, but was " + ms + " ms.");
        return with(b -> b.archiveInterval = interval);
    }

    /**
     * Sets for how long the points in the {@link #archive} can at least be restored: 1 s or more, default 7 days. Age is
     * replicated time, which ignores the system clock and stops while the cluster is down.
     */
    public RaftOptions archiveRetention(Duration retention) {
        require(
                Objects.requireNonNull(retention, "retention").compareTo(Duration.ofSeconds(1)) >= 0,
                "The archive's retention must be at least 1 s, but was " + retention + ".");
        return with(b -> b.archiveRetention = retention);
    }

    /**
     * Makes {@link #start} and {@link #run} bootstrap the cluster from the {@link #archive} if no member has data, as
     * {@link #restore} does from a backup. Give it to every peer.
     *
     * <p>The option may stay set. With an index or a time, a member refuses to resume or join a cluster that did not
     * start from that point. No point is restored a second time, and {@code latest} needs a cluster's id once the
     * archive has several.
     *
     * @param point {@code latest}, an index, or a time with a zone such as {@code 2027-01-08T14:03:07Z}. The first
     *     digits of a cluster's id and {@code @} may precede it, to choose among the archive's clusters
     */
    public RaftOptions restoreTo(String point) {
        String text = RestoreTarget.parse(Objects.requireNonNull(point, "point"), /* local= */ null)
                .text();
        return with(b -> b.restoreTo = text);
    }

    /** Sets the factory for the member's threads. Default: daemon threads named {@code pando-PORT-...}. */
    public RaftOptions threadFactory(ThreadFactory factory) {
        Objects.requireNonNull(factory, "factory");
        return with(b -> b.threadFactory = factory);
    }

    /**
     * Shortens the first failover by loading its code in advance. Shortly after the member or host starts, one
     * short-lived thread runs a failover among three members that exist only on the heap. This happens once per JVM,
     * takes about 0.5 s of CPU time, and uses no files, sockets or application code. For a host, set it in the host's
     * options. Default: off. The CLI always rehearses, and has no option to turn that off.
     */
    public RaftOptions rehearseFailover() {
        return with(b -> b.rehearseFailover = true);
    }

    // Getters

    /** Returns the data directory, or null if it is derived from the port. */
    public @Nullable Path dataDir() {
        return current.dataDir;
    }

    /** Returns the factory of the custom log store, or null for the built-in log. */
    public CustomLogStore.@Nullable Factory logStore() {
        return current.logStore;
    }

    /** Returns the file system that holds the data directory. */
    public Disk disk() {
        return current.disk != null ? current.disk : new FileDisk();
    }

    public boolean isEphemeral() {
        return current.ephemeral;
    }

    /** Returns whether {@link #leaveOnClose} is set. */
    public boolean leavesOnClose() {
        return current.leaveOnClose;
    }

    /** Returns the advertised address, or null if it is derived from the bound address. */
    public @Nullable String advertise() {
        return current.advertise;
    }

    /** Returns the peers as sorted {@code host:port} addresses; empty if none are set. */
    public List<String> peers() {
        return current.peers;
    }

    public boolean isInsecure() {
        return current.insecure;
    }

    /** Returns the TLS options, or null if TLS is disabled. */
    public @Nullable TlsOptions tls() {
        return current.tls;
    }

    /** Returns the access file, or null if none is set. */
    public @Nullable Path accessFile() {
        return current.accessFile;
    }

    /** Returns the authorizer, or null if none is set. */
    public @Nullable Authorizer authorizer() {
        return current.authorizer;
    }

    /** Returns whether {@link #allowNoPolicy} is set. */
    public boolean allowsNoPolicy() {
        return current.allowNoPolicy;
    }

    /** Returns the factory of the custom transport, or null for TCP. */
    public @Nullable Supplier<? extends Transport> transport() {
        return current.transport;
    }

    public int electionTimeoutMs() {
        return current.electionTimeoutMs;
    }

    public int maxEntryBytes() {
        return current.maxEntryBytes;
    }

    public Duration appendTimeout() {
        return current.appendTimeout;
    }

    public Duration joinTimeout() {
        return current.joinTimeout;
    }

    public long maxPendingBytes() {
        return current.maxPendingBytes;
    }

    public int segmentBytes() {
        if (current.segmentBytes != 0) {
            return current.segmentBytes;
        }
        return (int) Math.min(32 << 20, current.retainBytes == 0 ? Long.MAX_VALUE : current.retainBytes / 4);
    }

    /** Returns the thread factory, or null for the default. */
    public @Nullable ThreadFactory threadFactory() {
        return current.threadFactory;
    }

    /** Returns whether {@link #rehearseFailover} is set. */
    public boolean rehearsesFailover() {
        return current.rehearseFailover;
    }

    public boolean isReadReplica() {
        return current.readReplica;
    }

    /** Returns whether {@link #witness} is set. */
    public boolean isWitness() {
        return current.witness;
    }

    /** Returns the values of {@link #attribute}, by name. */
    public Map<String, String> attributes() {
        return current.attributes;
    }

    /** Returns the leadership priority, 0 to 100. */
    public int priority() {
        return current.priority;
    }

    /** Returns whether {@link #acceptMixedLog} is set. */
    public boolean acceptsMixedLog() {
        return current.acceptMixedLog;
    }

    /** Returns the cap on the protocol level, or 0 if there is none. */
    public int maxProtocolLevel() {
        return current.maxProtocolLevel;
    }

    /** Returns how many clients may be connected at once. */
    public int maxConnections() {
        return current.maxConnections != 0 ? current.maxConnections : 16_384;
    }

    /** Returns the time after which unresponsive members are removed, or null if they never are. */
    public @Nullable Duration removeSilentAfter() {
        return current.removeSilentAfter;
    }

    /** Removes the registered state machines, so that an application's other options can start its {@link #witness}. */
    public RaftOptions withoutMachines() {
        return with(b -> b.machines = List.of());
    }

    /** Returns the state machines in registration order. */
    public List<RegisteredMachine<?, ?>> machines() {
        return current.machines;
    }

    /** Returns the snapshot transfer rate limit, or 0 if it is unlimited. */
    public long snapshotBytesPerSecond() {
        return current.snapshotBytesPerSecond;
    }

    /** Returns the log size up to which a leader postpones compaction for a member that is catching up. */
    public long catchUpLogBytes() {
        return current.catchUpLogBytes != 0 ? current.catchUpLogBytes : isEphemeral() ? 64 << 20 : 1 << 30;
    }

    /** Returns the size to which a raw log is trimmed, or 0 if there is no limit. */
    public long retainBytes() {
        return current.retainBytes;
    }

    /** Returns the age at which entries of a raw log are deleted, or null if there is no limit. */
    public @Nullable Duration retainAge() {
        return current.retainAge;
    }

    /** Returns the scrub rate, or 0 if scrubbing is disabled. */
    public long scrubBytesPerSecond() {
        return current.scrubBytesPerSecond;
    }

    /** Returns the archive's location, or null if there is none. */
    public @Nullable String archive() {
        return current.archive;
    }

    public Duration archiveInterval() {
        return current.archiveInterval;
    }

    public Duration archiveRetention() {
        return current.archiveRetention;
    }

    /** Returns the point to restore from the archive, or null if there is none. */
    public @Nullable String restoreTo() {
        return current.restoreTo;
    }

    public CompactionPolicy compaction() {
        return current.compaction;
    }

    /** Returns the id of the member that this one replaces, or null if there is none. */
    public @Nullable MemberId replaces() {
        return current.replaces;
    }

    private RaftOptions with(Consumer<OptionValues> change) {
        OptionValues values = current.copy();
        change.accept(values);
        values.checkCombination();
        return new RaftOptions(values);
    }

    /** Describes where and what the member runs. Contains no secret. */
    @Override
    public String toString() {
        return "RaftOptions["
                + (current.ephemeral
                        ? "ephemeral"
                        : "dataDir=" + (current.dataDir == null ? "default" : current.dataDir))
                + (current.advertise == null ? "" : ", advertise=" + current.advertise)
                + (current.peers.isEmpty() ? "" : ", peers=" + current.peers)
                + (current.readReplica ? ", readReplica" : "")
                + (current.witness ? ", witness" : "")
                + ", tls=" + (current.tls != null) + ", electionTimeoutMs=" + current.electionTimeoutMs
                + ", machines="
                + current.machines.stream()
                        .map(machine -> machine.type().name())
                        .toList() + "]";
    }
}
