package org.quorate.qa.compatibility;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.AnnotationDefaultAttribute;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;
import javassist.bytecode.ConstPool;
import javassist.bytecode.ExceptionsAttribute;
import javassist.bytecode.FieldInfo;
import javassist.bytecode.InnerClassesAttribute;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.SignatureAttribute;

/**
 * The public and protected declarations of some classes as text, one on each line, with the JVM's descriptors. The text
 * converts back to class files without code, which is all that japicmp needs.
 */
record ApiListing(List<String> lines) {
    private static final Pattern OWN_TYPE = Pattern.compile("org[./]quorate[./][\\w./$]*\\w");

    private static final Map<String, Integer> FLAGS = new TreeMap<>(Map.of(
            "public", AccessFlag.PUBLIC,
            "protected", AccessFlag.PROTECTED,
            "static", AccessFlag.STATIC,
            "final", AccessFlag.FINAL,
            "varargs", AccessFlag.VARARGS,
            "interface", AccessFlag.INTERFACE,
            "abstract", AccessFlag.ABSTRACT,
            "enum", AccessFlag.ENUM));

    /** A line: the kind, the name, then flags and attributes of the form {@code key=value}. */
    record Declaration(String kind, String name, Map<String, String> attributes) {
        static Declaration parse(String line) {
            String[] words = line.strip().split(" ");
            Map<String, String> attributes = new HashMap<>();
            for (int i = 2; i < words.length; i++) {
                String[] pair = words[i].split("=", 2);
                attributes.put(pair[0], pair.length == 2 ? pair[1] : "");
            }
            return new Declaration(words[0], words[1], attributes);
        }

        int flags() {
            return attributes.keySet().stream()
                    .mapToInt(word -> FLAGS.getOrDefault(word, 0))
                    .sum();
        }

        String[] list(String key) {
            return attributes.containsKey(key) ? attributes.get(key).split(",") : new String[0];
        }
    }

    /**
     * Lists those of the named classes that are on the class path, and all own types that they expose. Loads no class,
     * so the libraries that they need may be missing.
     */
    static ApiListing of(Collection<String> names) throws IOException {
        SortedMap<String, List<String>> listed = new TreeMap<>();
        Deque<String> open = new ArrayDeque<>(names);
        ClassLoader loader = ApiListing.class.getClassLoader();
        while (!open.isEmpty()) {
            String name = open.remove();
            if (listed.containsKey(name)) continue;
            try (InputStream in = loader.getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) continue;
                ClassFile file = new ClassFile(new DataInputStream(in));
                List<String> lines = describe(file);
                listed.put(name, lines);
                OWN_TYPE.matcher(String.join(" ", lines))
                        .results()
                        .forEach(found -> open.add(found.group().replace('/', '.')));
                if (file.getAttribute(InnerClassesAttribute.tag) instanceof InnerClassesAttribute nested)
                    for (int i = 0; i < nested.tableLength(); i++)
                        if (name.equals(nested.outerClass(i)) && isVisible(nested.accessFlags(i)))
                            open.add(nested.innerClass(i));
            }
        }
        return new ApiListing(listed.values().stream().flatMap(List::stream).toList());
    }

    private static List<String> describe(ClassFile file) {
        int modifiers = file.getInnerAccessFlags() == -1 ? file.getAccessFlags() : file.getInnerAccessFlags();
        boolean sealed = file.getAttribute("PermittedSubclasses") != null && (modifiers & AccessFlag.ENUM) == 0;
        String head = "class " + file.getName() + flags(modifiers)
                + (sealed ? " sealed" : "")
                + attribute("extends", file.getSuperclass())
                + attribute("implements", file.getInterfaces())
                + attribute("components", components(file))
                + signature(file.getAttribute(SignatureAttribute.tag));
        List<String> members = new ArrayList<>();
        for (FieldInfo field : file.getFields())
            if (isVisible(field.getAccessFlags()))
                members.add("  field " + field.getName() + flags(field.getAccessFlags() & ~AccessFlag.TRANSIENT)
                        + attribute("type", field.getDescriptor())
                        + signature(field.getAttribute(SignatureAttribute.tag)));
        for (MethodInfo method : file.getMethods())
            if (isVisible(method.getAccessFlags()))
                members.add("  method " + method.getName() + flags(modifiers(method))
                        + attribute("type", method.getDescriptor())
                        + signature(method.getAttribute(SignatureAttribute.tag))
                        + (method.getExceptionsAttribute() == null
                                ? ""
                                : attribute(
                                        "throws",
                                        method.getExceptionsAttribute().getExceptions())));
        members.sort(Comparator.naturalOrder());
        members.add(0, head);
        return members;
    }

    /** An element of an annotation that has a default is listed like a default method: users may leave it out. */
    private static int modifiers(MethodInfo method) {
        boolean hasDefault = method.getAttribute(AnnotationDefaultAttribute.tag) != null;
        return method.getAccessFlags() & ~(hasDefault ? AccessFlag.ABSTRACT : 0);
    }

    private static String[] components(ClassFile file) {
        if (file.getAttribute("Record") == null) return new String[0];
        return file.getFields().stream()
                .filter(field -> (field.getAccessFlags() & AccessFlag.STATIC) == 0)
                .map(FieldInfo::getName)
                .toArray(String[]::new);
    }

    private static boolean isVisible(int flags) {
        return (flags & (AccessFlag.PUBLIC | AccessFlag.PROTECTED)) != 0 && (flags & AccessFlag.SYNTHETIC) == 0;
    }

    private static String flags(int flags) {
        StringBuilder words = new StringBuilder();
        FLAGS.forEach((word, bit) -> words.append((flags & bit) == 0 ? "" : " " + word));
        return words.toString();
    }

    private static String attribute(String key, String... values) {
        return values.length == 0 ? "" : " " + key + "=" + String.join(",", values);
    }

    private static String signature(AttributeInfo attribute) {
        return attribute instanceof SignatureAttribute generic ? attribute("generic", generic.getSignature()) : "";
    }

    /** Returns the declarations of the classes, by name. */
    Map<String, Declaration> classes() {
        Map<String, Declaration> classes = new TreeMap<>();
        lines.stream()
                .filter(line -> line.startsWith("class "))
                .map(Declaration::parse)
                .forEach(each -> classes.put(each.name(), each));
        return classes;
    }

    /** Returns the generic signature of each field and method; empty if it has none. */
    Map<String, String> generics() {
        Map<String, String> generics = new TreeMap<>();
        String owner = "";
        for (String line : lines) {
            Declaration each = Declaration.parse(line);
            if (each.kind().equals("class")) owner = each.name();
            else
                generics.put(
                        owner + "." + each.name() + " " + each.attributes().get("type"),
                        each.attributes().getOrDefault("generic", ""));
        }
        return generics;
    }

    /** Returns a jar with a class file for each class. */
    byte[] toJar() throws IOException {
        List<ClassFile> files = new ArrayList<>();
        for (String line : lines) {
            Declaration declared = Declaration.parse(line);
            if (declared.kind().equals("class")) files.add(classFile(declared));
            else addMember(files.get(files.size() - 1), declared);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes)) {
            for (ClassFile file : files) {
                jar.putNextEntry(new JarEntry(file.getName().replace('.', '/') + ".class"));
                ByteArrayOutputStream content = new ByteArrayOutputStream();
                file.write(new DataOutputStream(content));
                content.writeTo(jar);
            }
        }
        return bytes.toByteArray();
    }

    private static ClassFile classFile(Declaration declared) {
        ClassFile file =
                new ClassFile(false, declared.name(), declared.attributes().get("extends"));
        file.setAccessFlags(declared.flags());
        file.setInterfaces(declared.list("implements"));
        for (String generic : declared.list("generic"))
            file.addAttribute(new SignatureAttribute(file.getConstPool(), generic));
        return file;
    }

    private static void addMember(ClassFile file, Declaration declared) {
        ConstPool pool = file.getConstPool();
        String type = declared.attributes().get("type");
        if (declared.kind().equals("field")) {
            FieldInfo field = new FieldInfo(pool, declared.name(), type);
            field.setAccessFlags(declared.flags());
            for (String generic : declared.list("generic")) field.addAttribute(new SignatureAttribute(pool, generic));
            file.addField2(field);
            return;
        }
        MethodInfo method = new MethodInfo(pool, declared.name(), type);
        method.setAccessFlags(declared.flags());
        for (String generic : declared.list("generic")) method.addAttribute(new SignatureAttribute(pool, generic));
        if (declared.attributes().containsKey("throws")) {
            ExceptionsAttribute thrown = new ExceptionsAttribute(pool);
            thrown.setExceptions(declared.list("throws"));
            method.setExceptionsAttribute(thrown);
        }
        file.addMethod2(method);
    }
}
