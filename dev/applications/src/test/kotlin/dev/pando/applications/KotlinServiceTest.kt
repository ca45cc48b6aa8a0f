package dev.pando.applications

import com.fasterxml.jackson.module.kotlin.jacksonObjectMapper
import dev.pando.Raft
import dev.pando.service.Command
import dev.pando.service.Service
import dev.pando.testkit.TestCluster
import dev.pando.testsupport.RealClock
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

/** Runs services that the Kotlin compiler has built, through snapshots and restarts. */
@Tag("real-clock")
class KotlinServiceTest {
    private val options = Raft.options().segmentBytes(1 shl 20).electionTimeout(RealClock.ELECTION_TIMEOUT)

    @Test
    fun restoredMemberAssignsTheSameSeatsAsTheOthers() {
        val guests = "gcfadbe".mapIndexed { i, name -> Guest("$name", Fare.entries[i % 3], isMember = i == 0) }
        TestCluster.start(Theatre.HANDLERS.register(options)).use { cluster ->
            val before = Theatre.SERVICE.of(cluster.member(2))
            val first = Book(guests.take(5).toSet(), voucherCents = 50)
            val bill = Bill(2_650, mapOf("g" to 0, "c" to 2, "f" to 3, "a" to 4))
            assertThat(before.submit(Mark(1, Seat.Broken))).isSameAs(Seat.Free)
            assertThat(before.withKey("first").submit(first)).isEqualTo(bill)
            before.submit(Mark(2, Seat.Free))
            cluster.member(2).compactAsync().join()

            val after = Theatre.SERVICE.of(cluster.restart(cluster.member(2)))
            assertThat(after.withKey("first").submit(first)).isEqualTo(bill)
            assertThat(after.submit(Book(setOf(guests[5])))).isEqualTo(Bill(600, mapOf("b" to 2)))
            assertThat(after.submit(Book(setOf(guests[6])))).isEqualTo(Bill(0, emptyMap()))

            val seats = listOf(Seat.Taken(guests[0]), Seat.Broken) + listOf(5, 2, 3).map { Seat.Taken(guests[it]) }
            for (member in cluster.members()) {
                assertThat(Theatre.SERVICE.of(member).read(Show)).isEqualTo(Plan(seats, listOf("e", "d")))
                assertThat(member.status().alarms()).isEmpty()
            }
        }
    }

    class Balances : MutableMap<String, Int> by mutableMapOf()

    data class Deposit(val cents: Int) : Command<Int>

    @Test
    fun dataInADelegateFailsTheSnapshotAndStaysInTheLog() {
        val service = Service.named("bank", jacksonObjectMapper()).command("deposit", Deposit::class.java)
        val handlers = service.onHeap(::Balances).onCommand(Deposit::class.java) { balances, deposit ->
            balances.merge("ann", deposit.cents, Int::plus)!!
        }
        TestCluster.start(1, handlers.register(options)).use { cluster ->
            val member = cluster.member(0)
            service.of(member).submit(Deposit(500))
            assertThatThrownBy { member.compactAsync().join() }.hasMessageContainingAll("Balances.", "delegate")
            assertThat(service.of(cluster.restart(member)).submit(Deposit(1))).isEqualTo(501)
        }
    }
}
