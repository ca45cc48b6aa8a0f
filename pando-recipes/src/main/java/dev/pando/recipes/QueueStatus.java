package dev.pando.recipes;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The number of items in each state in a {@link ReplicatedQueue}.
 *
 * @param ready the items that can be taken now
 * @param taken the items that consumers hold under a lease
 * @param delayed the items that were given back with a delay that has not passed
 * @param deadLetters the items that reached the delivery limit
 * @param deliveryLimit see {@link ReplicatedQueue#limitDeliveries}; 0 for none
 * @apiNote Application API.
 */
public record QueueStatus(long ready, long taken, long delayed, long deadLetters, long deliveryLimit) {
    void write(DataOutput out) throws IOException {
        for (long number : new long[] {ready, taken, delayed, deadLetters, deliveryLimit}) {
            out.writeLong(number);
        }
    }

    static QueueStatus read(DataInput in) throws IOException {
        return new QueueStatus(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
    }
}
