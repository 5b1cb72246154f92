package io.distributedlock.internal.declaration;

import static java.lang.constant.ConstantDescs.CD_Object;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassHierarchyResolver.ClassHierarchyInfo;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.StackMapFrameInfo.ObjectVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.VerificationTypeInfo;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DirectMethodHandleDesc.Kind;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.LambdaMetafactory;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A call, lambda or method reference whose receiver or argument is proven to be the bean itself.
 *
 * @param operands the positions of the operands that are the bean; a receiver has position 0
 * @param line the line in the source file; 0 if the class file has no line numbers
 */
record CallOnThis(DirectMethodHandleDesc target, Set<Integer> operands, int line) {

    private static final ClassDesc THIS = ClassDesc.of("$this");

    /** The name of a constructor in the copy, whose static method could not call the one of its superclass. */
    private static final String CONSTRUCTOR = "$new";

    private static final ClassDesc LAMBDAS = ClassDesc.of(LambdaMetafactory.class.getName());

    /** Loads no class: where two types meet, the result is {@code Object}. */
    private static final ClassFile UNRELATED_TYPES = ClassFile.of(ClassHierarchyResolverOption.of(
            type -> ClassHierarchyInfo.ofClass(type.equals(CD_Object) ? null : CD_Object)));

    /**
     * Finds these calls in a method. The JDK follows the data: in a copy of the method, the bean has a type of its own,
     * and the stack map frame before each call shows which operands have that type.
     *
     * @param parameters the positions of the method's parameters that are the bean; a receiver has position 0.
     *     Empty for a method of an inner class of the bean
     */
    static List<CallOnThis> allIn(MethodModel method, Set<Integer> parameters) {
        CodeModel copy = copy(method, parameters);
        Map<Label, List<VerificationTypeInfo>> stacks = new HashMap<>();
        copy.findAttribute(Attributes.stackMapTable())
                .ifPresent(table -> table.entries().forEach(frame -> stacks.put(frame.target(), frame.stack())));
        List<CallOnThis> calls = new ArrayList<>();
        List<VerificationTypeInfo> stack = List.of();
        int line = 0;
        for (CodeElement element : copy) {
            if (element instanceof LabelTarget target) {
                stack = stacks.getOrDefault(target.label(), stack);
            } else if (element instanceof LineNumber number) {
                line = number.line();
            } else if (element instanceof InvokeInstruction call
                    && !call.owner().asSymbol().isArray()) {
                DirectMethodHandleDesc target = targetOf(call);
                int count = target.invocationType().parameterCount();
                calls.add(new CallOnThis(target, positionsOfThis(stack, count), line));
            } else if (element instanceof InvokeDynamicInstruction lambda) {
                DirectMethodHandleDesc body = lambdaBodyOf(lambda).orElse(null);
                if (body != null) {
                    calls.add(new CallOnThis(
                            body, positionsOfThis(stack, lambda.typeSymbol().parameterCount()), line));
                }
            }
        }
        return calls.stream().filter(call -> !call.operands.isEmpty()).toList();
    }

    /** Empty unless the instruction creates a lambda or method reference. */
    static Optional<DirectMethodHandleDesc> lambdaBodyOf(InvokeDynamicInstruction call) {
        return call.bootstrapMethod().owner().equals(LAMBDAS)
                        && call.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc body
                ? Optional.of(body)
                : Optional.empty();
    }

    /** Whether an override of the target runs in its place. */
    boolean isVirtual() {
        return target.kind() == Kind.VIRTUAL || target.kind() == Kind.INTERFACE_VIRTUAL;
    }

    /** Whether the bean is the receiver. A static method, such as a Kotlin lambda, gets it as an argument. */
    boolean mayRunOnBean() {
        return switch (target.kind()) {
            case STATIC, INTERFACE_STATIC -> !operands.isEmpty();
            case CONSTRUCTOR -> false;
            default -> operands.contains(0);
        };
    }

    private static CodeModel copy(MethodModel method, Set<Integer> parameters) {
        MethodTypeDesc type = method.methodTypeSymbol();
        if (!method.flags().has(AccessFlag.STATIC)) {
            type = type.insertParameterTypes(0, CD_Object);
        }
        for (int position : parameters) {
            type = type.changeParameterType(position, THIS);
        }
        MethodTypeDesc marked = type;
        byte[] file = UNRELATED_TYPES.build(
                THIS,
                copy -> copy.withMethodBody(
                        "copy",
                        marked,
                        ClassFile.ACC_STATIC,
                        code -> method.code()
                                .orElseThrow()
                                .forEach(element -> copy(element, code, parameters.isEmpty()))));
        return UNRELATED_TYPES.parse(file).methods().getFirst().code().orElseThrow();
    }

    /** A jump makes the JDK write a frame. A cast would hide the bean's type. */
    private static void copy(CodeElement element, CodeBuilder code, boolean isOfInnerClass) {
        if (element instanceof InvokeInstruction || element instanceof InvokeDynamicInstruction) {
            Label next = code.newLabel();
            code.goto_(next).labelBinding(next);
        }
        if (element instanceof TypeCheckInstruction cast
                && cast.opcode() == Opcode.CHECKCAST
                && !cast.type().asSymbol().isArray()) {
            code.nop();
        } else if (element instanceof NewObjectInstruction) {
            code.aconst_null().checkcast(CD_Object); // null would merge with the bean's type
        } else if (element instanceof InvokeInstruction call && call.name().equalsString("<init>")) {
            code.invokevirtual(call.owner().asSymbol(), CONSTRUCTOR, call.typeSymbol());
        } else if (element instanceof FieldInstruction field
                && field.opcode() == Opcode.GETFIELD
                && field.name().equalsString("this$0")
                && isOfInnerClass) {
            code.getfield(THIS, "outer", THIS); // the outer object of an inner class
        } else {
            code.with(element);
        }
    }

    private static DirectMethodHandleDesc targetOf(InvokeInstruction call) {
        if (call.name().equalsString(CONSTRUCTOR)) {
            return MethodHandleDesc.ofConstructor(
                    call.owner().asSymbol(), call.typeSymbol().parameterArray());
        }
        Kind kind = switch (call.opcode()) {
            case INVOKESTATIC -> Kind.STATIC;
            case INVOKESPECIAL -> Kind.SPECIAL;
            default -> Kind.VIRTUAL;
        };
        return MethodHandleDesc.ofMethod(
                kind, call.owner().asSymbol(), call.name().stringValue(), call.typeSymbol());
    }

    private static Set<Integer> positionsOfThis(List<VerificationTypeInfo> stack, int operands) {
        Set<Integer> positions = new HashSet<>();
        for (int i = 0; i < operands; i++) {
            if (stack.get(stack.size() - operands + i) instanceof ObjectVerificationTypeInfo operand
                    && operand.classSymbol().equals(THIS)) {
                positions.add(i);
            }
        }
        return positions;
    }
}
