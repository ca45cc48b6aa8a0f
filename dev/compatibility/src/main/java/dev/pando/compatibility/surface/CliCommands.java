package dev.pando.compatibility.surface;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.PatchedClasses;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.CliModel;
import dev.pando.compatibility.surface.Surface.Category;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Collects commands, aliases, options, arguments and exit codes by running {@link CliModel} on a build. */
final class CliCommands {
    private static final String COMMAND_LINE = "picocli/CommandLine";

    private CliCommands() {}

    /** Writes the patched picocli class into {@code directory}. The shell is pointed at the member at {@code via}. */
    static void add(Sandbox sandbox, Build build, Path directory, String via, Surface surface)
            throws IOException, InterruptedException {
        PatchedClasses.write(build, COMMAND_LINE, directory, CliCommands::patch);
        for (String line : sandbox.program(build, List.of(directory), CliModel.class, List.of(build.mainClass(), via))
                .finishSuccessfully()) {
            String[] fields = line.split("\t", -1);
            if (fields[0].equals(CliModel.OFFERS)) {
                surface.add(Category.CLI, fields[1]);
            } else if (fields[0].equals(CliModel.REQUIRES)) {
                surface.require(Category.CLI, fields[1], fields[2]);
            }
        }
    }

    /** Makes {@code CommandLine.execute} begin with {@code CliModel.print(this)}. */
    private static void patch(MethodNode method) {
        if (method.name.equals("execute") && method.desc.equals("([Ljava/lang/String;)I")) {
            InsnList call = new InsnList();
            call.add(new VarInsnNode(Opcodes.ALOAD, 0));
            call.add(new MethodInsnNode(
                    Opcodes.INVOKESTATIC, Type.getInternalName(CliModel.class), "print", "(L" + COMMAND_LINE + ";)V"));
            method.instructions.insert(call);
        }
    }
}
