package dev.pando.service.values;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds the fields to which a class gives a default. Reflection cannot tell {@code int discount = 0;} from
 * {@code int cents;}, so this class reads the constructor in the class file. Not thread-safe.
 */
final class FieldDefaults {
    // From the JVM Specification, sections 4.4 and 6.5.
    private static final int TEXT = 1;
    private static final int FIELD = 9;
    private static final int NAME_AND_TYPE = 12;
    private static final byte PUT_FIELD = (byte) 0xb5;

    /** The bytes that follow each tag in the constant pool. */
    private static final int[] ENTRY_BYTES = {0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};

    private static final ClassValue<Set<String>> UNASSIGNED = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            return unassignedFieldsOf(type);
        }
    };

    private final DataInputStream in;
    private final Map<Integer, String> texts = new HashMap<>();

    /** For a field's entry, the index of its name and type. For that entry, the index of the name. */
    private final Map<Integer, Integer> links = new HashMap<>();

    private final Set<String> assigned = new HashSet<>();

    private FieldDefaults(InputStream classFile) {
        this.in = new DataInputStream(classFile);
    }

    /** Returns whether a field is primitive, and its class's constructor without parameters provably leaves it alone. */
    static boolean lacksDefault(Field field) {
        return field.getType().isPrimitive()
                && UNASSIGNED.get(field.getDeclaringClass()).contains(field.getName());
    }

    /** Kotlin requires a default, but leaves a zero out of the class file. */
    private static Set<String> unassignedFieldsOf(Class<?> type) {
        try (InputStream classFile =
                type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (classFile == null || Types.isOfKotlin(type)) {
                return Set.of();
            }
            Set<String> names = new HashSet<>();
            for (Field field : type.getDeclaredFields()) {
                names.add(field.getName());
            }
            names.removeAll(new FieldDefaults(classFile).findAssigned());
            return names;
        } catch (IOException e) {
            return Set.of();
        }
    }

    private Set<String> findAssigned() throws IOException {
        in.skipNBytes(8); // the magic number and the version
        readConstants();
        in.skipNBytes(6); // the flags, the class and its superclass
        in.skipNBytes(2L * in.readUnsignedShort()); // the interfaces
        readMembers(); // the fields
        readMembers(); // the methods
        return assigned;
    }

    private void readConstants() throws IOException {
        int count = in.readUnsignedShort();
        int index = 1;
        while (index < count) {
            int tag = in.readUnsignedByte();
            if (tag >= ENTRY_BYTES.length) {
                throw new IOException("The class file has the unknown tag " + tag + ".");
            }
            switch (tag) {
                case TEXT -> texts.put(index, in.readUTF());
                case FIELD -> links.put(index, in.readInt() & 0xffff);
                case NAME_AND_TYPE -> links.put(index, in.readInt() >>> 16);
                default -> in.skipNBytes(ENTRY_BYTES[tag]);
            }
            index += ENTRY_BYTES[tag] == 8 ? 2 : 1;
        }
    }

    private void readMembers() throws IOException {
        for (int members = in.readUnsignedShort(); members > 0; members--) {
            in.skipNBytes(2); // the flags
            String name = texts.get(in.readUnsignedShort());
            String signature = texts.get(in.readUnsignedShort());
            for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
                String attribute = texts.get(in.readUnsignedShort());
                byte[] content = in.readNBytes(in.readInt());
                if ("<init>".equals(name) && "()V".equals(signature) && "Code".equals(attribute)) {
                    addAssigned(content);
                }
            }
        }
    }

    /** An operand can look like the instruction. A field then counts as having a default, which rejects nothing. */
    private void addAssigned(byte[] code) {
        for (int i = 0; i + 2 < code.length; i++) {
            if (code[i] == PUT_FIELD) {
                int field = (code[i + 1] & 0xff) << 8 | (code[i + 2] & 0xff);
                assigned.add(texts.getOrDefault(links.getOrDefault(links.getOrDefault(field, 0), 0), ""));
            }
        }
    }
}
