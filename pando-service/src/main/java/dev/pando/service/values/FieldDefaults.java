package dev.pando.service.values;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the fields to which a class gives a default. Reflection cannot tell {@code int discount = 0;} from
 * {@code int cents;}, so this class reads the constructors in the class files. Not thread-safe.
 */
final class FieldDefaults {
    // From the JVM Specification, sections 4.4 and 6.5.
    private static final int TEXT = 1;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int NAME_AND_TYPE = 12;
    private static final int PUT_FIELD = 0xb5;
    private static final int LAST_INVOKE = 0xb8;

    /** The bytes that follow each tag in the constant pool. */
    private static final int[] ENTRY_BYTES = {0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};

    private static final String CONSTRUCTOR = "<init>";

    /** For each method of the class and its superclasses, the fields that it sets and the methods that it calls. */
    private final Map<Symbol, Set<Symbol>> uses = new HashMap<>();

    // The constant pool of the current class file.
    private final Map<Integer, String> texts = new HashMap<>();
    private final Map<Integer, Integer> namesAndTypes = new HashMap<>();
    private final Map<Integer, Integer> members = new HashMap<>();

    private record Symbol(String name, String descriptor) {}

    private FieldDefaults() {}

    /**
     * Returns the fields without a default: no constructor assigns them, directly or through a method that it calls.
     *
     * @param hasArguments false if the constructor without parameters creates the instance
     */
    static List<Property> lackingIn(Class<?> type, List<Property> fields, boolean hasArguments) {
        if (fields.isEmpty()) {
            return List.of();
        }
        FieldDefaults defaults = new FieldDefaults();
        try {
            for (Class<?> level = type; level != null && !Types.isOfJdk(level); level = level.getSuperclass()) {
                defaults.read(level);
            }
        } catch (IOException e) {
            return List.of();
        }
        Set<Symbol> reached = defaults.reachedByConstructors(hasArguments);
        return fields.stream()
                .filter(field -> !reached.contains(new Symbol(
                        field.field().getName(), field.field().getType().descriptorString())))
                .toList();
    }

    private Set<Symbol> reachedByConstructors(boolean hasArguments) {
        Set<Symbol> reached = new HashSet<>();
        Deque<Symbol> open = uses.keySet().stream()
                .filter(method -> method.name.equals(CONSTRUCTOR) && (hasArguments || method.descriptor.equals("()V")))
                .collect(Collectors.toCollection(ArrayDeque::new));
        while (!open.isEmpty()) {
            Symbol next = open.remove();
            boolean isNew = reached.add(next);
            if (isNew) {
                open.addAll(uses.getOrDefault(next, Set.of()));
            }
        }
        return reached;
    }

    private void read(Class<?> type) throws IOException {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (file == null) {
                throw new IOException(type + " has no class file.");
            }
            DataInputStream in = new DataInputStream(file);
            in.skipNBytes(8); // the magic number and the version
            readConstants(in);
            in.skipNBytes(6); // the flags, the class and its superclass
            in.skipNBytes(2L * in.readUnsignedShort()); // the interfaces
            readMembers(in); // the fields
            readMembers(in); // the methods
        }
    }

    private void readConstants(DataInputStream in) throws IOException {
        members.clear();
        int count = in.readUnsignedShort();
        int index = 1;
        while (index < count) {
            int tag = in.readUnsignedByte();
            if (tag >= ENTRY_BYTES.length) {
                throw new IOException("The class file has the unknown tag " + tag + ".");
            }
            switch (tag) {
                case TEXT -> texts.put(index, in.readUTF());
                case FIELD, METHOD -> members.put(index, in.readInt() & 0xffff);
                case NAME_AND_TYPE -> namesAndTypes.put(index, in.readInt());
                default -> in.skipNBytes(ENTRY_BYTES[tag]);
            }
            index += ENTRY_BYTES[tag] == 8 ? 2 : 1;
        }
    }

    /** @param indexes two constant pool indexes: the name's in the high 16 bits, the descriptor's in the low 16 */
    private Symbol symbolOf(int indexes) {
        return new Symbol(texts.getOrDefault(indexes >>> 16, ""), texts.getOrDefault(indexes & 0xffff, ""));
    }

    private void readMembers(DataInputStream in) throws IOException {
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            in.skipNBytes(2); // the flags
            Symbol member = symbolOf(in.readInt());
            for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
                String attribute = texts.get(in.readUnsignedShort());
                byte[] content = in.readNBytes(in.readInt());
                if ("Code".equals(attribute)) {
                    addUses(content, uses.computeIfAbsent(member, first -> new HashSet<>()));
                }
            }
        }
    }

    /** Scans bytes without parsing instructions. A false match only makes a field count as having a default. */
    private void addUses(byte[] code, Set<Symbol> used) {
        for (int i = 0; i + 2 < code.length; i++) {
            int instruction = code[i] & 0xff;
            Integer member = members.get((code[i + 1] & 0xff) << 8 | (code[i + 2] & 0xff));
            if (instruction >= PUT_FIELD && instruction <= LAST_INVOKE && member != null) {
                used.add(symbolOf(namesAndTypes.getOrDefault(member, 0)));
            }
        }
    }
}
