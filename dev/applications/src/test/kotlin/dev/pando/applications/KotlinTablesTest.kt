package dev.pando.applications

import com.fasterxml.jackson.module.kotlin.jacksonObjectMapper
import dev.pando.Raft
import dev.pando.service.Command
import dev.pando.service.Service
import dev.pando.service.Table
import dev.pando.service.Tables
import dev.pando.service.Transaction
import dev.pando.testkit.TestCluster
import dev.pando.testsupport.RealClock
import java.time.Instant
import java.util.concurrent.CompletableFuture
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

/** Uses classes that the Kotlin compiler has built as the keys and values of tables, through several releases. */
@Tag("real-clock")
class KotlinTablesTest {
    data object Run : Command<Boolean>

    private val service = Service.named("tables", jacksonObjectMapper()).command("run", Run::class.java)
    private val options = Raft.options().segmentBytes(1 shl 20).electionTimeout(RealClock.ELECTION_TIMEOUT)
    private var cluster: TestCluster? = null

    @AfterEach
    fun stop() {
        cluster?.close()
    }

    /** Starts or restarts the only member with a release that declares a table, and runs one transaction on it. */
    private fun <R> inRelease(table: Table<*, *>, work: (Transaction) -> R): R {
        val result = CompletableFuture<R>()
        val release = service.transactional(Tables.onHeap(table))
            .onCommand(Run::class.java) { tx, _ -> result.complete(work(tx)) }
            .register(options)
        cluster?.let { it.restart(it.member(0), release) }
        val running = cluster ?: TestCluster.start(1, release)
        cluster = running
        service.of(running.member(0)).submit(Run)
        return result.join()
    }

    private inline fun <reified K : Any, reified V : Any> table(): Table<K, V> =
        Table.of("rows", K::class.java, V::class.java)

    // Keys

    /** The properties are not in alphabetical order, so only their declared order gives the expected one. */
    data class Visit(val shop: String, val floor: Int, val at: Instant)

    @Test
    fun keysSortByTheirPropertiesAndScanByPrefix() {
        val visits = table<Visit, Boolean>()
        val sorted = listOf(
            Visit("a", -10, Instant.ofEpochSecond(9)),
            Visit("a", 2, Instant.ofEpochSecond(-1)),
            Visit("a", 2, Instant.ofEpochSecond(1)),
            Visit("a", 10, Instant.EPOCH),
            Visit("ab", -20, Instant.EPOCH),
        )
        inRelease(visits) { tx -> sorted.reversed().forEach { tx.put(visits, it, true) } }

        val (all, shop, floor, last) = inRelease(visits) { tx ->
            val scan = tx.scan(visits)
            listOf(scan, scan.prefix("a"), scan.prefix("a", 2), scan.prefix("a").descending().limit(1)).map { it.keys() }
        }

        assertThat(all).isEqualTo(sorted)
        assertThat(shop).isEqualTo(sorted.take(4))
        assertThat(floor).isEqualTo(sorted.slice(1..2))
        assertThat(last).containsExactly(sorted[3])
    }

    data class Shelf(val visit: Visit, internal val row: Int, private val column: Int = 0)

    @Test
    fun keysMayHaveNestedInternalAndPrivateProperties() {
        val shelves = table<Shelf, Boolean>()
        val visit = Visit("a", 1, Instant.EPOCH)
        val sorted = listOf(Shelf(visit, 1), Shelf(visit, 1, 1), Shelf(visit, 2))

        val keys = inRelease(shelves) { tx ->
            sorted.reversed().forEach { tx.put(shelves, it, true) }
            tx.scan(shelves).prefix(visit).keys()
        }

        assertThat(keys).isEqualTo(sorted)
    }

    @JvmInline
    value class Sku(val code: Long)

    data class Lot(val shop: String, val sku: Sku)

    data class Aisle(val name: String?)

    @Test
    fun keyWithAValueClassOrANullIsRejected() {
        assertThatThrownBy { table<Lot, Boolean>() }.hasMessageContaining("value class")

        val aisles = table<Aisle, Boolean>()
        assertThatThrownBy { inRelease(aisles) { tx -> tx.put(aisles, Aisle(null), true) } }
            .hasMessageContaining("null in place of a String")
    }

    /** Outside a reified function, `Long::class.java` is the primitive class. */
    @Test
    fun primitiveClassesWorkAsKeysAndValues() {
        val counts = Table.of("counts", Int::class.java, Long::class.java)

        val rows = inRelease(counts) { tx ->
            listOf(1, -1, 1).forEach { key -> tx.update(counts, key, 0L) { it + 1 } }
            tx.scan(counts).toMap().toList()
        }

        assertThat(rows).containsExactly(-1 to 1L, 1 to 2L)
    }

    // Values

    data class OldCard(val cents: Long, val isActive: Boolean = true) {
        val euros get() = cents / 100
    }

    data class Card(
        val cents: Long,
        val isActive: Boolean = true,
        val limit: Int = 500,
        val tags: List<String> = listOf("new"),
        val owner: String?,
        val note: String? = "none",
    )

    private val oldCards = table<String, OldCard>()
    private val cards = table<String, Card>()

    @Test
    fun addedPropertiesHaveTheirDefaultsOrNullInOlderRows() {
        inRelease(oldCards) { tx -> tx.put(oldCards, "ann", OldCard(100, isActive = false)) }

        assertThat(inRelease(cards) { tx -> tx.get(cards, "ann") }).hasValue(Card(100, isActive = false, owner = null))
    }

    @Test
    fun oldReleaseKeepsAddedPropertiesWhenItOverwritesARow() {
        val card = Card(100, limit = 7, tags = listOf("gold"), owner = "Ann", note = null)
        inRelease(cards) { tx -> tx.put(cards, "ann", card) }

        inRelease(oldCards) { tx -> tx.update(oldCards, "ann") { it.copy(cents = 40) } }

        assertThat(inRelease(cards) { tx -> tx.get(cards, "ann") }).hasValue(card.copy(cents = 40))
    }

    @Test
    fun nullReplacesAValueAndIsNotReadAsTheDefault() {
        inRelease(cards) { tx ->
            tx.put(cards, "ann", Card(100, owner = "Ann", note = "lost"))
            tx.update(cards, "ann") { it.copy(owner = null, note = null) }
        }

        assertThat(inRelease(cards) { tx -> tx.get(cards, "ann") }).hasValue(Card(100, owner = null, note = null))
    }

    @JvmRecord
    data class Label(val text: String? = "none")

    @Test
    fun nullInAJvmRecordIsNotReadAsTheDefault() {
        val labels = table<String, Label>()

        val label = inRelease(labels) { tx ->
            tx.put(labels, "a", Label(null))
            tx.get(labels, "a")
        }

        assertThat(label).hasValue(Label(null))
    }

    sealed interface OldPayment {
        data object Open : OldPayment
        data class Paid(val cents: Long) : OldPayment
        data class Refunded(val cents: Long) : OldPayment
    }

    sealed interface Payment {
        data object Open : Payment
        data class Paid(val cents: Long, val fee: Int = 0) : Payment
        data class Refunded(val cents: Long, val fee: Int = 0) : Payment
    }

    private val oldPayments = table<Int, OldPayment>()
    private val payments = table<Int, Payment>()

    @Test
    fun sealedValuesKeepTheirCasesAndAddedProperties() {
        inRelease(payments) { tx ->
            tx.put(payments, 1, Payment.Open)
            tx.put(payments, 2, Payment.Paid(100, fee = 3))
        }

        inRelease(oldPayments) { tx -> tx.put(oldPayments, 2, OldPayment.Paid(200)) }

        val rows = inRelease(payments) { tx -> tx.scan(payments).values() }
        assertThat(rows).containsExactly(Payment.Open, Payment.Paid(200, fee = 3))
        assertThat(rows[0]).isSameAs(Payment.Open)
    }

    @Test
    fun oldReleaseCannotChangeACaseThatHasAnAddedProperty() {
        inRelease(payments) { tx -> tx.put(payments, 1, Payment.Paid(100, fee = 3)) }

        assertThatThrownBy { inRelease(oldPayments) { tx -> tx.put(oldPayments, 1, OldPayment.Refunded(100)) } }
            .hasMessageContaining("another case of a sealed type")

        assertThat(inRelease(payments) { tx -> tx.get(payments, 1) }).hasValue(Payment.Paid(100, fee = 3))
    }
}
