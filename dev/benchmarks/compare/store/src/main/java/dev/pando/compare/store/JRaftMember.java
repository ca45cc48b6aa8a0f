package dev.pando.compare.store;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import dev.pando.compare.jraft.JRaftPeer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the same store on SOFAJRaft, with one write per batch and no snapshots. Takes {@link PandoMember}'s arguments. */
final class JRaftMember extends StateMachineAdapter {
    private static final int ELECTION_TIMEOUT_MS = 3_000;
    private static final int APPLY_BATCH = Integer.getInteger("jraft.applyBatch", 256);

    private final KeyValues store;

    private JRaftMember(KeyValues store) {
        this.store = store;
    }

    public static void main(String[] args) throws Exception {
        Child.exitOnFailure();
        Path directory = Path.of(args[0]);
        String address = args[1];
        String voters = args[2];
        Path seed = Path.of(args[3]);
        long keys = Long.parseLong(args[4]);
        KeyValues store = KeyValues.open(directory.resolve("store"), seed);
        NodeOptions options = new NodeOptions();
        options.setFsm(new JRaftMember(store));
        options.setInitialConf(JRaftUtils.getConfiguration(voters));
        options.setLogUri(directory + "/log");
        options.setRaftMetaUri(directory + "/meta");
        options.setElectionTimeoutMs(ELECTION_TIMEOUT_MS);
        options.getRaftOptions().setSyncMeta(true);
        options.getRaftOptions().setApplyBatch(APPLY_BATCH);
        PeerId self = JRaftUtils.getPeerId(address);
        Node node = new RaftGroupService("store", self, options, JRaftPeer.server(self.getPort(), options)).start();
        Puts puts = new Puts(keys, command -> JRaftPeer.apply(node, command));
        Child.serve((request, argument) -> switch (request) {
            case "leads" -> node.isLeader();
            default -> puts.handle(request, argument);
        });
        Runtime.getRuntime().halt(0);
    }

    @Override
    public void onApply(Iterator entries) {
        List<Closure> callers = new ArrayList<>();
        for (; entries.hasNext(); entries.next()) {
            byte[] command = new byte[KeyValues.ENTRY_BYTES];
            entries.getData().duplicate().get(command);
            store.put(command);
            if (entries.done() != null) {
                callers.add(entries.done());
            }
        }
        store.endBatch();
        callers.forEach(caller -> caller.run(Status.OK()));
    }
}
