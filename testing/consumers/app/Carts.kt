package app

import io.jangada.objects.Command
import io.jangada.objects.CommandContext
import io.jangada.objects.Replicated
import io.jangada.objects.Table
import java.nio.file.Path

sealed interface Payment

object Cash : Payment

data class Card(val number: String) : Payment

data class Cart(val items: List<String>, val payment: Payment, val tags: Set<String> = emptySet())

class Carts(val byUser: MutableMap<String, Cart>)

data class Fill(val user: String, val cart: Cart) : Command<Carts, Cart?> {
    override fun applyTo(state: Carts, context: CommandContext) = state.byUser.put(user, cart.copy(tags = emptySet()))
}

object Verify : Command<Carts, Unit> {
    override fun applyTo(state: Carts, context: CommandContext) = require(state.byUser.size == 2)
}

/** Replicates the usual classes of Kotlin, and reads them from a snapshot. */
fun main() {
    val builder = Replicated.transactional { Carts(Table()) }
        .commands(Fill::class.java, Verify::class.java)
        .members(Checks.freeAddress())
        .directory(Path.of("carts"))
    val carts = listOf("ana" to Cart(listOf("tea", "milk"), Cash), "bo" to Cart(listOf("tea"), Card("42")))
    builder.start().use { shop -> carts.forEach { check(shop.execute(Fill(it.first, it.second)).get() == null) } }
    builder.start().use { shop ->
        shop.execute(Verify).get()
        check(shop.read { it.byUser.toList() }.get() == carts)
    }
}
