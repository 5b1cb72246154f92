package smoke;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/** The references of a class file: in its constant pool, in the types of its members, and in annotations. */
final class References extends ClassVisitor {

    /** A field or a method. An attribute of an annotation has the descriptor "()", since its type is not recorded. */
    record Member(String owner, String name, String descriptor) {}

    // Tags of the constant pool: JVMS 4.4.
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;
    private static final int NAME_AND_TYPE = 12;
    private static final int METHOD_TYPE = 16;

    private static final Pattern CLASS_IN_DESCRIPTOR = Pattern.compile("L([^;]+);");

    final Set<String> classes = new LinkedHashSet<>();
    final Set<Member> members = new LinkedHashSet<>();

    References(ClassReader file) {
        super(SpringAsmInfo.ASM_VERSION);
        char[] buffer = new char[file.getMaxStringLength()];
        for (int i = 1; i < file.getItemCount(); i++) {
            int at = file.getItem(i);
            switch (at == 0 ? 0 : file.readByte(at - 1)) {
                case CLASS ->
                    addTypes(Type.getObjectType(file.readUTF8(at, buffer)).getDescriptor());
                case NAME_AND_TYPE -> addTypes(file.readUTF8(at + 2, buffer));
                case METHOD_TYPE -> addTypes(file.readUTF8(at, buffer));
                case FIELD, METHOD, INTERFACE_METHOD -> {
                    String owner = file.readClass(at, buffer);
                    int member = file.getItem(file.readUnsignedShort(at + 2));
                    members.add(new Member(
                            owner.startsWith("[") ? "java/lang/Object" : owner,
                            file.readUTF8(member, buffer),
                            file.readUTF8(member + 2, buffer)));
                }
                default -> {}
            }
        }
        file.accept(this, ClassReader.SKIP_CODE);
    }

    private void addTypes(String descriptor) {
        CLASS_IN_DESCRIPTOR.matcher(descriptor).results().forEach(type -> classes.add(type.group(1)));
    }

    @Override
    public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
        return annotation(descriptor, visible);
    }

    @Override
    public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
        addTypes(descriptor);
        return new FieldVisitor(api) {
            @Override
            public AnnotationVisitor visitAnnotation(String type, boolean visible) {
                return annotation(type, visible);
            }
        };
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        addTypes(descriptor);
        return new MethodVisitor(api) {
            @Override
            public AnnotationVisitor visitAnnotation(String type, boolean visible) {
                return annotation(type, visible);
            }

            @Override
            public AnnotationVisitor visitParameterAnnotation(int parameter, String type, boolean visible) {
                return annotation(type, visible);
            }
        };
    }

    private AnnotationVisitor annotation(String descriptor, boolean visibleAtRuntime) {
        if (!visibleAtRuntime) {
            return null;
        }
        addTypes(descriptor);
        return new AnnotationVisitor(api) {
            @Override
            public void visit(String attribute, Object value) {
                addAttribute(attribute);
                if (value instanceof Type type) {
                    addTypes(type.getDescriptor());
                }
            }

            @Override
            public void visitEnum(String attribute, String type, String constant) {
                addAttribute(attribute);
                addTypes(type);
                members.add(new Member(Type.getType(type).getInternalName(), constant, type));
            }

            @Override
            public AnnotationVisitor visitAnnotation(String attribute, String type) {
                addAttribute(attribute);
                return annotation(type, true);
            }

            @Override
            public AnnotationVisitor visitArray(String attribute) {
                addAttribute(attribute);
                return this;
            }

            private void addAttribute(String name) {
                if (name != null) { // array elements have no name
                    members.add(new Member(Type.getType(descriptor).getInternalName(), name, "()"));
                }
            }
        };
    }
}
