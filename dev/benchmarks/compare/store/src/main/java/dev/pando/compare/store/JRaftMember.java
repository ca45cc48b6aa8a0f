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
    private final KeyValues store;

    private JRaftMember(KeyValues store) {
        this.store = store;
    }

    public static void main(String[] args) throws Exception {
        Child.exitOnFailure();
        NodeOptions options = new NodeOptions();
        options.setFsm(new JRaftMember(KeyValues.open(Path.of(args[0], "store"), Path.of(args[3]))));
        options.setInitialConf(JRaftUtils.getConfiguration(args[2]));
        options.setLogUri(args[0] + "/log");
        options.setRaftMetaUri(args[0] + "/meta");
        options.setElectionTimeoutMs(3000);
        options.getRaftOptions().setSyncMeta(true);
        options.getRaftOptions().setApplyBatch(Integer.getInteger("jraft.applyBatch", 256));
        PeerId self = JRaftUtils.getPeerId(args[1]);
        Node node = new RaftGroupService("store", self, options, JRaftPeer.server(self.getPort(), options)).start();
        Puts puts = new Puts(Long.parseLong(args[4]), command -> JRaftPeer.apply(node, command));
        Child.serve((request, argument) -> request.equals("leads") ? node.isLeader() : puts.handle(request, argument));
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
