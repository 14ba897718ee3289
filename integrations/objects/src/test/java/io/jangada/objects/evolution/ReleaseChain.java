package io.jangada.objects.evolution;

import static io.jangada.objects.evolution.DrawnRelease.SCALARS;
import static io.jangada.objects.evolution.DrawnRelease.asMap;
import static io.jangada.objects.evolution.DrawnRelease.at;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.objects.Migration;
import io.jangada.objects.Table;
import io.jangada.objects.evolution.DrawnRelease.FieldType;
import io.jangada.objects.evolution.DrawnRelease.Kind;
import io.jangada.objects.evolution.DrawnRelease.Shape;
import io.jangada.testkit.sim.SimRandom;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.OutputStream;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Draws the releases of one application, and compiles and loads their classes. */
final class ReleaseChain extends ClassLoader {
    private static final int RELEASES = 7;
    private static final JavaCompiler JAVAC = ToolProvider.getSystemJavaCompiler();
    private static final JavaFileManager FILES = JAVAC.getStandardFileManager(null, null, null);
    private static final String HEADER = """
            import java.math.*; import java.util.*; import io.jangada.objects.Table;
            import io.jangada.objects.evolution.DrawnRelease.Scripted;
            class Maps { static <M extends Map> M put(M map, Object... all) {
                for (int i = 0; i < all.length; i += 2) { map.put(all[i], all[i + 1]); } return map; } }
            """;

    /** The changes before RENAME need no migration. */
    enum Change {
        ADD_FIELD,
        ADD_VARYING_FIELD,
        ADD_COMPONENT,
        ADD_TABLE,
        ADD_ENUM_VALUE,
        ADD_SUBTYPE,
        CHANGE_INITIALIZER,
        WIDEN,
        RENAME,
        RENAME_CLASS,
        SWAP,
        CONVERT,
        CONVERT_TABLE,
        FILL,
        DROP,
        DROP_MESSAGES
    }

    /**
     * One step of a migration.
     *
     * @param isNeeded whether the classes of the state show that it is missing
     * @param declaration gets a check that the function applies to its input
     * @param effect changes an object of the owner in the model
     * @param input the field that a fill reads, or an empty string
     */
    record Step(
            String owner,
            boolean isNeeded,
            BiConsumer<Migration, UnaryOperator<Object>> declaration,
            Consumer<Map<Object, Object>> effect,
            String input) {}

    private record Slot(String owner, String id, FieldType type) {}

    final List<DrawnRelease> releases = new ArrayList<>();
    private final SimRandom random;
    private final StringBuilder source = new StringBuilder(HEADER);
    private final Map<String, ByteArrayOutputStream> compiled = new HashMap<>();
    private final Map<String, Class<?>> loaded = new HashMap<>();

    /** A release changes a field or class at most once, so that no step hides the absence of another one. */
    private final Set<String> touched = new HashSet<>();

    private final List<String> freeNames = new ArrayList<>();
    private DrawnRelease release = new DrawnRelease(0, this::load);
    private int lastId = 10;

    ReleaseChain(long seed) {
        super(ReleaseChain.class.getClassLoader());
        random = new SimRandom(seed).fork("classes");
        define("Color", Kind.ENUM, FieldType.of(""), FieldType.of(""));
        define("Figure", Kind.SEALED);
        define("Circle", Kind.SUBTYPE, scalar());
        define("Square", Kind.SUBTYPE, scalar(), FieldType.of("Color"));
        define("Key", Kind.RECORD, FieldType.of("int"), FieldType.of("String"), FieldType.of("Color"));
        define("Part", Kind.RECORD, scalar(), scalar(), FieldType.of("Color"));
        define(
                "Item",
                Kind.CLASS,
                scalar(),
                scalar(),
                FieldType.of("Part"),
                FieldType.of("List", "Figure"),
                nested("Item"));
        define("State", Kind.CLASS, FieldType.of("Table", "int", "Item"), FieldType.of("Table", "Key", "Item"));
        List.of(FieldType.of("Table", "Color", "Part"), table(), scalar(), scalar(), nested("State"))
                .forEach(type -> add("State", type));
        release.members("Item").put("text", FieldType.of("String"));
        release.members("State").put("token", FieldType.of("long"));
        defineMessage(Kind.EVENT);
        defineMessage(Kind.COMMAND);
        for (releases.add(release); releases.size() < RELEASES; releases.add(release)) {
            release = release.next();
            touched.clear();
            int kinds = random.chance(0.45) ? List.of(Change.values()).indexOf(Change.RENAME) : Change.values().length;
            for (long left = random.between(2, 7); left > 0; left--) {
                change(Change.values()[kinds - 1 - random.below(random.chance(0.5) ? kinds : 8)]);
            }
            release.migrations += release.steps.isEmpty() ? 0 : 1;
        }
        releases.forEach(each -> source.append(each.source()));
        compile();
    }

    private FieldType scalar() {
        return FieldType.of(random.chance(0.2) ? "int" : random.pick(SCALARS));
    }

    /** The collections of the state itself must be tables. */
    private FieldType nested(String owner) {
        List<FieldType> types = List.of(
                FieldType.of("Part"),
                FieldType.of("Figure"),
                FieldType.of("List", "Part"),
                FieldType.of("Map", "Color", "Part"),
                FieldType.of("Map", "Key", "Color"));
        return types.get(random.below(owner.equals("State") ? 2 : types.size()));
    }

    private FieldType table() {
        return FieldType.of("Table", random.pick(List.of("int", "long", "String", "Key", "Color")), scalar().id());
    }

    private void define(String id, Kind kind, FieldType... members) {
        release.shapes.put(id, new Shape(kind, new LinkedHashMap<>()));
        List.of(members).forEach(type -> add(id, type));
        touched.add(id);
    }

    private void defineMessage(Kind kind) {
        String id = kind.name() + ++lastId;
        define(id, kind, scalar(), FieldType.of("String"), nested(id));
        release.members(id).put("token", FieldType.of("long"));
    }

    private String add(String owner, FieldType type) {
        String id = "f" + ++lastId;
        release.members(owner).put(id, type);
        release.names.put(id, newName());
        touched.add(id);
        return id;
    }

    /** A name can return with another meaning, in a later release. */
    private String newName() {
        boolean reuses = !freeNames.isEmpty() && !touched.contains(freeNames.get(0)) && random.chance(0.5);
        return reuses ? freeNames.remove(0) : "n" + ++lastId;
    }

    private void free(String id) {
        freeNames.add(release.name(id));
        touched.add(release.name(id));
    }

    /** Applies an action to a random field or enum value that meets the condition, if there is one. */
    private void withSlot(Change change, Predicate<Slot> condition, Consumer<Slot> action) {
        List<Slot> slots = new ArrayList<>();
        release.shapes.forEach(
                (owner, shape) -> shape.members().forEach((id, type) -> slots.add(new Slot(owner, id, type))));
        slots.removeIf(slot -> !slot.id.startsWith("f") || touched.contains(slot.id) || !condition.test(slot));
        if (!slots.isEmpty()) {
            Slot slot = random.pick(slots);
            touched.add(slot.id);
            release.changes.add(change.name());
            release.changes.add("change in " + (slot.owner.equals("Key") ? "KEY" : release.kind(slot.owner)));
            action.accept(slot);
        }
    }

    private void change(Change change) {
        Predicate<Slot> inClass = slot -> release.kind(slot.owner) == Kind.CLASS;
        Predicate<Slot> inKey = slot -> slot.owner.equals("Key");
        Predicate<Slot> isScalar = slot -> SCALARS.contains(slot.type.id());
        Predicate<Slot> isNumber = isScalar.and(slot -> !slot.type.id().equals("String"));
        Predicate<Slot> isFirst = slot -> releases.get(0).members(slot.owner).containsKey(slot.id);
        switch (change) {
            case ADD_FIELD ->
                withSlot(change, inClass, slot -> add(slot.owner, random.chance(0.6) ? scalar() : nested(slot.owner)));
            case ADD_VARYING_FIELD ->
                withSlot(change, inClass, slot -> release.declared.add(add(slot.owner, FieldType.of("String"))));
            case ADD_COMPONENT ->
                withSlot(
                        change,
                        isScalar.and(inClass.or(inKey).negate()),
                        slot -> release.declared.add(add(slot.owner, scalar())));
            case ADD_TABLE -> withSlot(change, inClass, slot -> add("State", table()));
            case ADD_ENUM_VALUE ->
                withSlot(change, slot -> slot.owner.equals("Color"), slot -> add("Color", slot.type));
            case ADD_SUBTYPE -> withSlot(change, inClass, slot -> define("Sub" + ++lastId, Kind.SUBTYPE, scalar()));
            case CHANGE_INITIALIZER ->
                withSlot(change, isFirst.negate(), slot -> release.initializers.put(slot.id, release.number));
            case WIDEN -> withSlot(change, slot -> slot.type.id().equals("int") || hasKeys(slot, "int"), this::widen);
            case RENAME -> withSlot(change, slot -> true, this::rename);
            case RENAME_CLASS -> withSlot(change, this::hasStoredName, this::renameClass);
            case SWAP ->
                withSlot(
                        change,
                        slot -> true,
                        slot -> withSlot(change, other -> other.owner.equals(slot.owner), other -> swap(slot, other)));
            case CONVERT ->
                withSlot(
                        change,
                        isNumber.or(inKey.negate()
                                .and(isScalar.or(slot -> slot.type.id().equals("Color")))),
                        this::convert);
            case CONVERT_TABLE -> withSlot(change, slot -> slot.type.id().equals("Table"), this::convertTable);
            case FILL -> withSlot(change, isScalar, this::fill);
            case DROP ->
                withSlot(change, inKey.negate().and(isScalar.or(isFirst.negate().and(inClass))), this::drop);
            case DROP_MESSAGES ->
                withSlot(change, slot -> hasStoredName(slot) && isMessage(slot.owner), this::dropMessages);
        }
    }

    private static boolean hasKeys(Slot slot, String type) {
        return slot.type.id().equals("Table") && slot.type.parts().get(0).id().equals(type);
    }

    private boolean isMessage(String id) {
        return release.kind(id) == Kind.EVENT || release.kind(id) == Kind.COMMAND;
    }

    private boolean hasStoredName(Slot slot) {
        return !touched.contains(slot.owner) && (isMessage(slot.owner) || release.kind(slot.owner) == Kind.SUBTYPE);
    }

    private String subject(String owner, String id) {
        return release.name(owner) + "." + release.name(id);
    }

    private void step(String owner, boolean isNeeded, Consumer<Migration> declaration) {
        release.steps.add(
                new Step(owner, isNeeded && !isMessage(owner), (m, check) -> declaration.accept(m), object -> {}, ""));
    }

    private void widen(Slot slot) {
        FieldType wide = FieldType.of(slot.owner.equals("Key") || random.chance(0.5) ? "long" : "double");
        release.members(slot.owner)
                .put(
                        slot.id,
                        hasKeys(slot, "int")
                                ? FieldType.of(
                                        "Table",
                                        "long",
                                        slot.type.parts().get(1).id())
                                : wide);
    }

    private void rename(Slot slot) {
        String subject = subject(slot.owner, slot.id);
        String name = newName();
        free(slot.id);
        release.names.put(slot.id, name);
        step(slot.owner, true, m -> m.rename(subject, name));
    }

    private void renameClass(Slot slot) {
        String old = release.name(slot.owner);
        String name = "Class" + ++lastId;
        touched.add(slot.owner);
        release.names.put(slot.owner, name);
        step(slot.owner, true, m -> m.rename(old, name));
    }

    private void swap(Slot one, Slot other) {
        String owner = release.name(one.owner) + ".";
        String first = release.name(one.id);
        String second = release.name(other.id);
        release.names.put(one.id, second);
        release.names.put(other.id, first);
        step(
                one.owner,
                false,
                m -> m.rename(owner + first, "spare")
                        .rename(owner + second, first)
                        .rename(owner + "spare", second));
    }

    private void drop(Slot slot) {
        String subject = subject(slot.owner, slot.id);
        free(slot.id);
        release.members(slot.owner).remove(slot.id);
        step(slot.owner, true, m -> m.drop(subject));
    }

    private void dropMessages(Slot slot) {
        String name = release.name(slot.owner);
        step(slot.owner, false, m -> m.drop(name));
        defineMessage(requireNonNull(release.shapes.remove(slot.owner)).kind());
    }

    private FieldType resultFor(FieldType from) {
        boolean hasCents = from.id().equals("double") || from.id().equals("BigDecimal");
        return FieldType.of(random.chance(0.3) ? "String" : hasCents ? "BigDecimal" : "long");
    }

    /** The function of all steps. It maps different numbers to different results, and no result to itself but 0. */
    private static Object converted(Object value, String field, FieldType to) {
        BigDecimal number = value instanceof String text
                ? BigDecimal.valueOf(Math.floorMod(text.hashCode(), 1_000))
                : DrawnRelease.number(value);
        Object result = DrawnRelease.number(number.movePointRight(2));
        return to.id().equals("String") ? "<" + field + ">" + result : result;
    }

    private static Class<Object> inputClass(FieldType type) {
        return (Class<Object>) (type.id().equals("Color") ? "" : DrawnRelease.box(type, BigDecimal.ONE)).getClass();
    }

    private void convert(Slot slot) {
        FieldType to = resultFor(slot.type);
        String subject = subject(slot.owner, slot.id);
        Map<Object, Object> enumIds = new HashMap<>();
        release.members("Color").keySet().forEach(id -> enumIds.put(release.name(id), id));
        boolean isWidening = slot.type.id().equals("int") && to.id().equals("long");
        release.changes.add(to.equals(slot.type) ? "conversion to the same type" : "conversion to another type");
        release.members(slot.owner).put(slot.id, to);
        if (release.kind(slot.owner) == Kind.CLASS) {
            release.declared.remove(slot.id);
        }
        release.steps.add(new Step(
                slot.owner,
                !to.equals(slot.type) && !isWidening && !isMessage(slot.owner),
                (m, check) -> m.convert(
                        subject,
                        inputClass(slot.type),
                        old -> DrawnRelease.box(
                                to, converted(enumIds.getOrDefault(check.apply(old), old), slot.id, to))),
                object -> object.computeIfPresent(slot.id, (id, old) -> converted(old, slot.id, to)),
                ""));
    }

    private void convertTable(Slot slot) {
        boolean ofKeys = hasKeys(slot, "int") || hasKeys(slot, "long");
        List<FieldType> parts = new ArrayList<>(slot.type.parts());
        FieldType from = parts.get(ofKeys ? 0 : 1);
        if (!SCALARS.contains(from.id())) {
            return;
        }
        FieldType to = resultFor(from);
        parts.set(ofKeys ? 0 : 1, to);
        release.members(slot.owner).put(slot.id, new FieldType("Table", parts));
        release.changes.add(ofKeys ? "conversion of keys" : "conversion of rows");
        String subject = subject(slot.owner, slot.id);
        UnaryOperator<Object> inModel = old -> converted(old, slot.id, to);
        BiConsumer<Migration, UnaryOperator<Object>> declaration = (m, check) -> {
            UnaryOperator<Object> function = old -> DrawnRelease.box(to, inModel.apply(check.apply(old)));
            if (ofKeys) {
                m.convertKeys(subject, inputClass(from), function);
            } else {
                m.convert(subject, inputClass(from), function);
            }
        };
        Consumer<Map<Object, Object>> effect = state -> state.computeIfPresent(slot.id, (id, old) -> {
            Map<Object, Object> rows = new LinkedHashMap<>();
            asMap(old)
                    .forEach((key, row) ->
                            rows.put(ofKeys ? inModel.apply(key) : key, ofKeys ? row : inModel.apply(row)));
            return rows;
        });
        release.steps.add(new Step(slot.owner, false, declaration, effect, ""));
    }

    private void fill(Slot slot) {
        FieldType to = resultFor(slot.type);
        String id = add(slot.owner, to);
        String subject = subject(slot.owner, id);
        DrawnRelease current = release;
        source.append("record Old" + id + "(" + slot.type.id() + " " + release.name(slot.id) + ") {}\n");
        release.steps.add(new Step(
                slot.owner,
                release.kind(slot.owner) != Kind.CLASS && !isMessage(slot.owner),
                (m, check) -> m.fill(
                        subject,
                        load("Old" + id),
                        old -> DrawnRelease.box(to, converted(check.apply(current.get(old, slot.id)), id, to))),
                object -> object.put(id, converted(at(object, slot.id), id, to)),
                slot.id));
        if (!slot.owner.equals("Key") && random.chance(0.5)) {
            drop(slot);
        }
    }

    private void compile() {
        JavaFileObject unit = new SimpleJavaFileObject(URI.create("memory:/All.java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreErrors) {
                return source;
            }
        };
        JavaFileManager output = new ForwardingJavaFileManager<>(FILES) {
            @Override
            public JavaFileObject getJavaFileForOutput(
                    Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
                return new SimpleJavaFileObject(URI.create("memory:/" + name), kind) {
                    @Override
                    public OutputStream openOutputStream() {
                        return compiled.computeIfAbsent(name, any -> new ByteArrayOutputStream());
                    }
                };
            }
        };
        StringWriter errors = new StringWriter();
        String path = locationOf(Table.class) + File.pathSeparator + locationOf(ReleaseChain.class);
        List<String> options = List.of("-proc:none", "-classpath", path);
        assertThat(JAVAC.getTask(errors, output, null, options, null, List.of(unit))
                        .call())
                .as("%s", errors)
                .isTrue();
    }

    private static File locationOf(Class<?> type) {
        return new File(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    private Class<?> load(String name) {
        Class<?> type = loaded.containsKey(name) ? loaded.get(name) : findLoadedClass(name);
        if (type == null) {
            byte[] bytes = requireNonNull(compiled.get(name), name).toByteArray();
            type = defineClass(name, bytes, 0, bytes.length);
        }
        loaded.put(name, type);
        return type;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return compiled.containsKey(name) ? load(name) : super.findClass(name);
    }

    /** Returns the source of all releases. */
    @Override
    public String toString() {
        return source.toString();
    }
}
