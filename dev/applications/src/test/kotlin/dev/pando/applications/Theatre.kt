package dev.pando.applications

import com.fasterxml.jackson.module.kotlin.jacksonObjectMapper
import dev.pando.service.Command
import dev.pando.service.Handlers
import dev.pando.service.Query
import dev.pando.service.Service
import java.util.TreeSet

enum class Fare(val cents: Int) { ADULT(900), CHILD(400), SENIOR(600) }

data class Guest(val name: String = "", val fare: Fare = Fare.ADULT, val isMember: Boolean = false)

sealed interface Seat {
    object Free : Seat

    object Broken : Seat

    data class Taken(val guest: Guest = Guest()) : Seat
}

data class Book(val guests: Set<Guest>, private val voucherCents: Int = 0) : Command<Bill> {
    val names get() = guests.map { it.name }

    fun less(cents: Int) = cents - voucherCents
}

data class Mark(val number: Int, val seat: Seat) : Command<Seat>

data class Bill(val cents: Int, val seats: Map<String, Int>) {
    val centsPerSeat get() = cents / seats.size
}

object Show : Query<Plan>

data class Plan(val seats: List<Seat>, val waiting: List<String>)

fun interface Pricing {
    fun priceOf(guest: Guest): Int
}

class MemberDiscount(private val cents: Int) : Pricing {
    override fun priceOf(guest: Guest) = guest.fare.cents - if (guest.isMember) cents else 0
}

/** A box office in ordinary Kotlin: data classes, objects, computed properties, delegation and a comparator. */
class Theatre : Pricing by MemberDiscount(100) {
    private val seats = MutableList<Seat>(5) { Seat.Free }
    private val waiting = TreeSet(compareByDescending<Guest> { it.fare.cents }.thenBy { it.name })

    private fun book(book: Book): Bill {
        val assigned = mutableMapOf<String, Int>()
        var cents = 0
        for (guest in book.guests) {
            val number = seats.indexOf(Seat.Free)
            if (number < 0) {
                waiting += guest
            } else {
                seats[number] = Seat.Taken(guest)
                assigned[guest.name] = number
                cents += priceOf(guest)
            }
        }
        return Bill(book.less(cents), assigned)
    }

    companion object {
        val SERVICE: Service = Service.named("theatre", jacksonObjectMapper())
            .command("book", Book::class.java)
            .command("mark", Mark::class.java)
            .query("show", Show::class.java)

        val HANDLERS: Handlers<Theatre, Theatre> = SERVICE.onHeap(::Theatre)
            .onCommand(Book::class.java) { theatre, book -> theatre.book(book) }
            .onCommand(Mark::class.java) { theatre, mark -> theatre.seats.set(mark.number, mark.seat) }
            .onQuery(Show::class.java) { theatre, _ -> Plan(theatre.seats, theatre.waiting.map { it.name }) }
    }
}
