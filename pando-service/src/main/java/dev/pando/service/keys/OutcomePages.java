package dev.pando.service.keys;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of {@link HeapKeys}, packed into pages in the order of their commands. Outcomes have no replicated
 * limit, so all tables of a process share a budget for them. Beyond it, a table discards its oldest pages.
 *
 * <p>An outcome's <i>address</i> consists of its page's number, its offset and its length. A large outcome is a page of
 * its own, and has the length 0 there.
 */
final class OutcomePages {
    /** The size of the outcomes that a table may keep even if other tables have used the budget. */
    static final int RESERVED_BYTES = 256 << 10;

    private static final int OFFSET_BITS = 12;
    private static final int LENGTH_BITS = 9;
    private static final int PAGE_BYTES = 1 << OFFSET_BITS;
    private static final int MAX_PACKED_BYTES = (1 << LENGTH_BITS) - 1;

    /** No page has the number 0. */
    private static final long NO_ADDRESS = 0;

    private final KeyBudget budget;

    /** By number, oldest first. */
    private final Map<Long, Page> pages = new LinkedHashMap<>();

    /** The page for the next small outcome; null if there is none. */
    private @Nullable Page filling;

    private long lastNumber;
    private long allocatedBytes;

    private static final class Page {
        final long number;
        final byte[] bytes;
        int usedBytes;
        int outcomes;

        Page(long number, byte[] bytes) {
            this.number = number;
            this.bytes = bytes;
        }

        /** Returns the address of the next outcome. */
        long reserve(int length) {
            long place = (number << OFFSET_BITS) | usedBytes;
            usedBytes += length;
            outcomes++;
            return (place << LENGTH_BITS) | length;
        }
    }

    OutcomePages(KeyBudget budget) {
        this.budget = budget;
    }

    /** Returns the outcome's address. */
    long add(byte[] outcome) {
        if (outcome.length == 0) {
            return NO_ADDRESS;
        }
        long address = outcome.length > MAX_PACKED_BYTES ? newPage(outcome).reserve(0) : pack(outcome);
        while (budget.freeOutcomeBytes.get() < 0 && allocatedBytes > RESERVED_BYTES) {
            discard(pages.values().iterator().next());
        }
        return address;
    }

    private long pack(byte[] outcome) {
        if (filling == null || filling.usedBytes + outcome.length > PAGE_BYTES) {
            filling = newPage(new byte[PAGE_BYTES]);
        } else if (filling.number != lastNumber) { // it is now newer than the large outcomes since its creation
            pages.remove(filling.number);
            pages.put(filling.number, filling);
        }
        System.arraycopy(outcome, 0, filling.bytes, filling.usedBytes, outcome.length);
        return filling.reserve(outcome.length);
    }

    private Page newPage(byte[] bytes) {
        lastNumber++;
        Page page = new Page(lastNumber, bytes);
        pages.put(page.number, page);
        account(bytes.length);
        return page;
    }

    /** Returns an empty array if the outcome was discarded. */
    byte[] read(long address) {
        Page page = pageOf(address);
        if (page == null) {
            return new byte[0];
        }
        int offset = (int) (address >>> LENGTH_BITS) & (PAGE_BYTES - 1);
        int length = (int) address & MAX_PACKED_BYTES;
        return length == 0 ? page.bytes : Arrays.copyOfRange(page.bytes, offset, offset + length);
    }

    void remove(long address) {
        Page page = pageOf(address);
        if (page == null) {
            return;
        }
        page.outcomes--;
        if (page.outcomes == 0) {
            discard(page);
        }
    }

    void clear() {
        pages.clear();
        filling = null;
        account(-allocatedBytes);
    }

    private @Nullable Page pageOf(long address) {
        return pages.get(address >>> (OFFSET_BITS + LENGTH_BITS));
    }

    private void discard(Page page) {
        pages.remove(page.number);
        account(-page.bytes.length);
        if (page.equals(filling)) {
            filling = null;
        }
    }

    private void account(long addedBytes) {
        allocatedBytes += addedBytes;
        budget.freeOutcomeBytes.addAndGet(-addedBytes);
    }
}
