package smoke;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;

/** The members that a class declares, read from its class file because loading it needs its optional libraries. */
final class Declarations extends ClassVisitor {

    record Member(String name, String descriptor, int access) {

        boolean isAbstract() {
            return (access & Opcodes.ACC_ABSTRACT) != 0;
        }
    }

    private static final Map<String, Optional<Declarations>> READ = new HashMap<>();

    private final List<String> supertypes = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private int access;

    private Declarations() {
        super(SpringAsmInfo.ASM_VERSION);
    }

    static Optional<Declarations> of(String internalName) {
        return READ.computeIfAbsent(internalName, name -> {
            try (InputStream file = ClassLoader.getSystemResourceAsStream(name + ".class")) {
                if (file == null) {
                    return Optional.empty();
                }
                Declarations declarations = new Declarations();
                new ClassReader(file).accept(declarations, ClassReader.SKIP_CODE);
                return Optional.of(declarations);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    boolean isAbstract() {
        return (access & Opcodes.ACC_ABSTRACT) != 0;
    }

    /** The declared members, and those of supertypes except their constructors. */
    Stream<Member> members() {
        return Stream.concat(
                members.stream(),
                supertypes.stream()
                        .flatMap(name -> of(name).stream())
                        .flatMap(Declarations::members)
                        .filter(member -> !member.name().equals("<init>")));
    }

    @Override
    public void visit(int version, int access, String name, String signature, String parent, String[] interfaces) {
        this.access = access;
        Stream.ofNullable(parent).forEach(supertypes::add);
        supertypes.addAll(List.of(interfaces));
    }

    @Override
    public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
        members.add(new Member(name, descriptor, access));
        return null;
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        members.add(new Member(name, descriptor, access));
        return null;
    }
}
