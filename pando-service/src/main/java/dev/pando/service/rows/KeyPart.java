package dev.pando.service.rows;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * The encodings of a key's parts. The bytes of two values compare as the values do, and no encoding is a prefix of
 * another, so a key's parts can simply follow each other. {@code docs/reference/storage-format.md} describes them.
 */
enum KeyPart {
    TEXT('s') {
        /** Characters up to this one take two bytes, so that 0 can end the text. */
        private static final int ESCAPE = 1;

        /** Like UTF-8, but for each UTF-16 unit, which keeps the order of {@link String#compareTo}. */
        @Override
        void writeBody(Object value, KeyBuffer out) {
            String text = (String) value;
            for (int i = 0; i < text.length(); i++) {
                int unit = text.charAt(i);
                if (unit <= ESCAPE) {
                    out.add(ESCAPE);
                    out.add(unit + 1);
                } else if (unit < 0x80) {
                    out.add(unit);
                } else if (unit < 0x800) {
                    out.add(0xc0 | (unit >> 6));
                    out.add(0x80 | (unit & 0x3f));
                } else {
                    out.add(0xe0 | (unit >> 12));
                    out.add(0x80 | ((unit >> 6) & 0x3f));
                    out.add(0x80 | (unit & 0x3f));
                }
            }
            out.add(0);
        }

        @Override
        Object readBody(ByteBuffer in) {
            StringBuilder text = new StringBuilder();
            for (int first = in.get() & 0xff; first != 0; first = in.get() & 0xff) {
                text.append((char) readUnit(first, in));
            }
            return text.toString();
        }

        private int readUnit(int first, ByteBuffer in) {
            if (first < 0x80) {
                return first == ESCAPE ? in.get() - 1 : first;
            }
            int second = in.get() & 0x3f;
            if (first < 0xe0) {
                return ((first & 0x1f) << 6) | second;
            }
            return ((first & 0x0f) << 12) | (second << 6) | (in.get() & 0x3f);
        }
    },

    INTEGER('i') {
        @Override
        void writeBody(Object value, KeyBuffer out) {
            out.addSigned(((Number) value).longValue(), Long.BYTES);
        }

        @Override
        Object readBody(ByteBuffer in) {
            return readLong(in);
        }
    },

    FLOATING('f') {
        @Override
        void writeBody(Object value, KeyBuffer out) {
            out.addSigned(reverseNegatives(Double.doubleToLongBits(((Number) value).doubleValue())), Long.BYTES);
        }

        @Override
        Object readBody(ByteBuffer in) {
            return Double.longBitsToDouble(reverseNegatives(readLong(in)));
        }

        /** The bits of a negative double hold its magnitude. */
        private long reverseNegatives(long bits) {
            return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
        }
    },

    /**
     * A sign, an exponent, and the digits without trailing zeros. A negative number's exponent and digits are inverted.
     */
    DECIMAL('d') {
        /** A decoded number is written out in full only up to this many trailing zeros. */
        private static final int MAX_PLAIN_ZEROS = 100;

        @Override
        void writeBody(Object value, KeyBuffer out) {
            BigDecimal number = value instanceof BigInteger whole ? new BigDecimal(whole) : (BigDecimal) value;
            out.add(number.signum() + 1);
            if (number.signum() == 0) {
                return;
            }
            BigDecimal magnitude = number.abs().stripTrailingZeros();
            int mask = number.signum() < 0 ? -1 : 0;
            out.addSigned(((long) magnitude.precision() - magnitude.scale()) ^ mask, Long.BYTES);
            magnitude.unscaledValue().toString().chars().forEach(digit -> out.add(digit ^ mask));
            out.add(mask);
        }

        @Override
        Object readBody(ByteBuffer in) {
            int sign = in.get() - 1;
            if (sign == 0) {
                return BigDecimal.ZERO;
            }
            int mask = sign < 0 ? -1 : 0;
            long exponent = readLong(in) ^ mask;
            StringBuilder digits = new StringBuilder();
            for (int digit = in.get() ^ mask; digit != 0; digit = in.get() ^ mask) {
                digits.append((char) digit);
            }
            int scale = Math.toIntExact(digits.length() - exponent);
            BigDecimal magnitude = new BigDecimal(new BigInteger(digits.toString()), scale);
            BigDecimal plain = scale < 0 && scale >= -MAX_PLAIN_ZEROS ? magnitude.setScale(0) : magnitude;
            return sign < 0 ? plain.negate() : plain;
        }
    },

    BOOLEAN('b') {
        @Override
        void writeBody(Object value, KeyBuffer out) {
            out.add((Boolean) value ? 1 : 0);
        }

        @Override
        Object readBody(ByteBuffer in) {
            return in.get() != 0;
        }
    },

    /** Both halves are signed, as in {@link UUID#compareTo}. */
    ID('u') {
        @Override
        void writeBody(Object value, KeyBuffer out) {
            out.addSigned(((UUID) value).getMostSignificantBits(), Long.BYTES);
            out.addSigned(((UUID) value).getLeastSignificantBits(), Long.BYTES);
        }

        @Override
        Object readBody(ByteBuffer in) {
            long high = readLong(in);
            return new UUID(high, readLong(in));
        }
    },

    INSTANT('t') {
        @Override
        void writeBody(Object value, KeyBuffer out) {
            Instant instant = (Instant) value;
            out.addSigned(instant.getEpochSecond(), Long.BYTES);
            out.addSigned(instant.getNano(), Integer.BYTES);
        }

        @Override
        Object readBody(ByteBuffer in) {
            long seconds = readLong(in);
            return Instant.ofEpochSecond(seconds, in.getInt() ^ Integer.MIN_VALUE);
        }
    },

    DATE_AND_TIME('l') {
        @Override
        void writeBody(Object value, KeyBuffer out) {
            INSTANT.writeBody(((LocalDateTime) value).toInstant(ZoneOffset.UTC), out);
        }

        @Override
        Object readBody(ByteBuffer in) {
            return LocalDateTime.ofInstant((Instant) INSTANT.readBody(in), ZoneOffset.UTC);
        }
    },

    DATE('y') {
        @Override
        void writeBody(Object value, KeyBuffer out) {
            out.addSigned(((LocalDate) value).toEpochDay(), Long.BYTES);
        }

        @Override
        Object readBody(ByteBuffer in) {
            return LocalDate.ofEpochDay(readLong(in));
        }
    };

    /** Precedes each part, so that a key of another type is recognized. */
    private final char tag;

    KeyPart(char tag) {
        this.tag = tag;
    }

    abstract void writeBody(Object value, KeyBuffer out);

    abstract Object readBody(ByteBuffer in);

    private static long readLong(ByteBuffer in) {
        return in.getLong() ^ Long.MIN_VALUE;
    }

    final void write(Object value, KeyBuffer out) {
        out.add(tag);
        writeBody(value, out);
    }

    /** Returns whether the next part has this encoding. */
    final boolean isNext(ByteBuffer in) {
        return in.hasRemaining() && in.get(in.position()) == tag;
    }

    /** Returns the encoding of the next part. */
    static KeyPart next(ByteBuffer in) {
        return Arrays.stream(values())
                .filter(part -> part.isNext(in))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("A key has a part of an unknown type."));
    }

    /** Converts the text that a person has typed for a part. Throws a {@link RuntimeException} if it does not fit. */
    final Object parse(String text) {
        return switch (this) {
            case TEXT -> text;
            case INTEGER -> Long.valueOf(text);
            case FLOATING -> Double.valueOf(text);
            case DECIMAL -> new BigDecimal(text);
            case BOOLEAN -> List.of(false, true).get(List.of("false", "true").indexOf(text));
            case ID -> UUID.fromString(text);
            case INSTANT -> Instant.parse(text);
            case DATE_AND_TIME -> LocalDateTime.parse(text);
            case DATE -> LocalDate.parse(text);
        };
    }

    /** Reads the next part, which must have this encoding. */
    final Object read(ByteBuffer in) {
        in.get();
        return readBody(in);
    }
}
