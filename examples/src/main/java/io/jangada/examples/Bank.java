package io.jangada.examples;

import io.jangada.MemberList;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Scanner;

/** A replicated bank. Arguments: this member's address, then all addresses with commas. Type "ana 500" to deposit. */
public final class Bank {
    final Map<String, Long> balances = new Table<>();

    /** A command is a transaction: the leader runs it, and all members store its changes. */
    public record Deposit(String account, long cents) implements Command<Bank, Long> {
        @Override
        public Long applyTo(Bank bank, CommandContext context) {
            return bank.balances.merge(account, cents, Long::sum);
        }
    }

    public static void main(String[] args) throws Exception {
        Replicated.Builder<Bank> builder = Replicated.transactional(Bank::new)
                .commands(Deposit.class)
                .members(MemberList.of(List.of(args[1].split(","))).self(args[0]))
                .secret(Path.of("bank.secret")) // Gives mutual TLS between the members.
                .directory(Path.of("bank-" + args[0].replace(':', '-')));
        try (Replicated<Bank> bank = builder.start();
                Scanner in = new Scanner(System.in, StandardCharsets.UTF_8)) {
            while (in.hasNext()) {
                Deposit deposit = new Deposit(in.next(), in.nextLong());
                System.out.println(bank.execute(deposit).join()); // Waits until a majority has stored the command.
            }
        }
    }
}
