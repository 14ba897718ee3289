package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.ReplicatedClient;
import io.jangada.objects.StoredName;
import io.jangada.objects.Table;
import io.jangada.objects.TableIndex;
import io.jangada.objects.TestObject;
import io.jangada.ports.FreePorts;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.net.InetAddress;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class ValueTypesTest {
    record Visit(Locale language, List<InetAddress> route, BitSet flags) {}

    static final class Site {
        final Map<String, Visit> visits = new Table<>();
    }

    record Enter(String tag, InetAddress from) implements Command<Site, Visit> {
        @Override
        public Visit applyTo(Site site, CommandContext context) {
            Visit visit =
                    site.visits.computeIfAbsent(tag, any -> new Visit(Locale.of(tag), List.of(from), new BitSet()));
            visit.flags.set(visit.flags.length());
            context.emit(visit);
            return visit;
        }
    }

    static final class Filter {
        final Map<String, Pattern> patterns = new Table<>();
    }

    record IgnoreCase(String text) implements Command<Filter, Boolean> {
        @Override
        public Boolean applyTo(Filter filter, CommandContext context) {
            return filter.patterns.put(text, Pattern.compile(text, Pattern.CASE_INSENSITIVE)) == null;
        }
    }

    record Tag(String text) {}

    record Key(int number, Tag tag) {}

    static final class Keyed {
        final Table<Key, Locale> rows = new Table<>();
        final Table<Integer, Locale> others = new Table<>();
        final TableIndex<Locale, Integer, Locale> byLanguage = others.index(row -> row);
    }

    @StoredName("User")
    static final class WithString {
        String language = "pt_BR";
    }

    @StoredName("User")
    static final class WithLocale {
        Locale language = Locale.ROOT;
    }

    @StoredName("User")
    static final class WithTag {
        Tag language = new Tag("pt");
    }

    private static final InetAddress V6 = InetAddress.ofLiteral("::1");

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private @Nullable Replicated<?> running;

    private <S> Replicated<S> start(Replicated.Builder<S> builder) throws IOException {
        if (running != null) {
            running.close();
        }
        Replicated<S> started = rig.own(builder.directory(rig.path("data"))
                .node(node -> rig.connect(node).self(1, rig.address(1)))
                .start());
        running = started;
        return started;
    }

    private static String hexOf(BitSet bits) {
        return HexFormat.of().formatHex(bits.toByteArray());
    }

    private static BitSet bitsOf(String hex) {
        return BitSet.valueOf(HexFormat.of().parseHex(hex));
    }

    private static Replicated.Builder<Site> site(Function<Locale, String> format, Function<String, Locale> parse) {
        return Replicated.transactional(Site::new)
                .commands(Enter.class)
                .onEvent(Visit.class, (id, visit) -> {})
                .value(Locale.class, format, parse)
                .value(InetAddress.class, InetAddress::getHostAddress, InetAddress::ofLiteral)
                .value(BitSet.class, ValueTypesTest::hexOf, ValueTypesTest::bitsOf);
    }

    @Test
    void subclassesAndChangesInPlaceAreStored() {
        TestObject<Site> site = TestObject.of(site(Locale::toLanguageTag, Locale::forLanguageTag));
        site.execute(new Enter("pt", V6));
        Visit expected = new Visit(Locale.of("pt"), List.of(V6), bitsOf("03"));

        assertThat(site.execute(new Enter("pt", InetAddress.ofLiteral("127.0.0.1"))))
                .isEqualTo(expected);
        assertThat(site.takeEvents()).hasSize(2).endsWith(expected);
        assertThat(site.<Map<String, Visit>>read(state -> state.visits)).containsValue(expected);
    }

    @Test
    void aFaultyPairRejectsTheCommand() {
        Map<String, Replicated.Builder<Site>> faults = Map.of(
                "do not restore", site(Locale::toLanguageTag, Locale::forLanguageTag),
                "return null as the string", site(new HashMap<Locale, String>()::get, Locale::of),
                "return null for \"no tag\"", site(Locale::getLanguage, new HashMap<String, Locale>()::get),
                "throw java.lang.NumberFormatException",
                        site(Locale::getLanguage, text -> Locale.of("" + Long.decode(text))),
                "change \"no tag\"", site(Locale::getLanguage, text -> Locale.of(text + "x")));
        faults.forEach((problem, builder) -> {
            TestObject<Site> site = TestObject.of(builder);
            assertThatThrownBy(() -> site.execute(new Enter("no tag", V6)))
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContainingAll(".language", "value type Locale", problem);
            assertThat(site.<Map<String, Visit>>read(state -> state.visits)).isEmpty();
        });
    }

    @Test
    void aValueWithoutEqualsIsRejectedBecauseItsStringCanOmitAField() {
        TestObject<Filter> filter = TestObject.of(Replicated.transactional(Filter::new)
                .commands(IgnoreCase.class)
                .value(Pattern.class, Pattern::pattern, Pattern::compile));

        assertThatThrownBy(() -> filter.execute(new IgnoreCase("a")))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContainingAll("java.util.regex.Pattern", "equals");
    }

    @Test
    void mistakesInDeclarationsFailAtTheStart() {
        Replicated.Builder<Keyed> keyed = Replicated.transactional(Keyed::new)
                .value(Tag.class, Tag::text, Tag::new)
                .value(Locale.class, Locale::toLanguageTag, Locale::forLanguageTag);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestObject.of(keyed))
                .withMessageContainingAll("Keyed.rows", "Tag is a value type", "Keyed.byLanguage", "Use its string");
        assertThatIllegalArgumentException().isThrownBy(() -> keyed.value(Tag.class, Tag::text, Tag::new));
        assertThatIllegalArgumentException().isThrownBy(() -> keyed.value(Long.class, String::valueOf, Long::valueOf));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestObject.of(Replicated.transactional(Site::new)))
                .withMessageContainingAll("java.util.Locale cannot be stored", "value(type, format, parse)");
    }

    @Test
    void aClientUsesItsOwnFunctions() throws IOException {
        List<String> servers = FreePorts.addresses(1);
        start(site(Locale::toLanguageTag, Locale::forLanguageTag).serve(servers.getFirst()));
        try (ReplicatedClient<Site> client = ReplicatedClient.start(servers)) {
            assertThat(failureOf(client.execute(new Enter("pt", V6)))).hasMessageContaining("value(type");

            client.value(Locale.class, Locale::toLanguageTag, Locale::forLanguageTag)
                    .value(InetAddress.class, InetAddress::getHostAddress, InetAddress::ofLiteral)
                    .value(BitSet.class, ValueTypesTest::hexOf, ValueTypesTest::bitsOf);

            assertThat(client.execute(new Enter("pt", V6)).join().route()).containsExactly(V6);
        }
    }

    private static Replicated.Builder<WithLocale> withLocale() {
        return Replicated.transactional(WithLocale::new)
                .value(Locale.class, Locale::toLanguageTag, Locale::forLanguageTag);
    }

    @Test
    void aMisreadStringStaysUntilAMigrationConvertsIt() throws IOException {
        start(Replicated.transactional(WithString::new))
                .read(user -> user.language)
                .join();

        assertThatThrownBy(() -> start(withLocale()).read(user -> user.language).join())
                .hasMessageContaining("change \"pt_BR\" to \"und\"");

        Replicated.Builder<WithLocale> migrating = withLocale()
                .migration(
                        "tags",
                        m -> m.convert(
                                "User.language", String.class, old -> Locale.forLanguageTag(old.replace('_', '-'))));
        assertThat(start(migrating).read(user -> user.language).join()).isEqualTo(Locale.of("pt", "BR"));
    }

    @Test
    void aRecordBecomesAValueOnlyWithAMigration() throws IOException {
        record OldTag(String text) {}
        start(Replicated.transactional(WithTag::new))
                .read(user -> user.language)
                .join();
        Supplier<Replicated.Builder<WithTag>> release =
                () -> Replicated.transactional(WithTag::new).value(Tag.class, Tag::text, Tag::new);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> start(release.get()))
                .withMessageContaining("m.convert(\"User.language\"");

        Replicated.Builder<WithTag> next = release.get()
                .migration("tags", m -> m.convert("User.language", OldTag.class, old -> new Tag(old.text())));
        assertThat(start(next).read(user -> user.language).join()).isEqualTo(new Tag("pt"));
    }
}
