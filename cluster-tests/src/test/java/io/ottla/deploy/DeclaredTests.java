package io.ottla.deploy;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.lang.model.element.Modifier;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Finds test methods and their tags in source files, because no class path has the tests of all modules. */
final class DeclaredTests {
  private static final Set<String> TEST_ANNOTATIONS =
      Set.of("Test", "ParameterizedTest", "RepeatedTest", "TestFactory", "TestTemplate");

  /**
   * @param type the top-level class
   * @param isInherited whether the method runs only in subclasses of that class
   * @param tags those of the method and its enclosing classes; a constant appears under its name
   */
  record Declared(String module, String type, String method, boolean isInherited, Set<String> tags) {}

  private DeclaredTests() {
  }

  static List<Declared> in(Map<Path, String> sources) throws IOException {
    List<JavaFileObject> files = sources.entrySet().stream()
        .map(file -> SimpleJavaFileObject.forSource(Script.ROOT.resolve(file.getKey()).toUri(), file.getValue()))
        .toList();
    var parser = (JavacTask) ToolProvider.getSystemJavaCompiler().getTask(null, null, null, null, null, files);
    List<Declared> found = new ArrayList<>();
    for (CompilationUnitTree unit : parser.parse()) {
      String module = Script.ROOT.relativize(Path.of(unit.getSourceFile().toUri())).toString().split("/src/")[0];
      for (Tree declaration : unit.getTypeDecls()) {
        if (declaration instanceof ClassTree type) {
          collect(module, type, type, Set.of(), found);
        }
      }
    }
    return found;
  }

  private static void collect(String module, ClassTree top, Tree member, Set<String> tags, List<Declared> found) {
    if (member instanceof ClassTree type) {
      type.getMembers().forEach(inner -> collect(module, top, inner, withTags(tags, type.getModifiers()), found));
    } else if (member instanceof MethodTree method
        && method.getModifiers().getAnnotations().stream().anyMatch(one -> TEST_ANNOTATIONS.contains(nameOf(one)))) {
      boolean isInherited =
          top.getKind() == Tree.Kind.INTERFACE || top.getModifiers().getFlags().contains(Modifier.ABSTRACT);
      found.add(new Declared(module, top.getSimpleName().toString(), method.getName().toString(), isInherited,
          withTags(tags, method.getModifiers())));
    }
  }

  private static Set<String> withTags(Set<String> outer, ModifiersTree modifiers) {
    Set<String> tags = new TreeSet<>(outer);
    for (AnnotationTree annotation : modifiers.getAnnotations()) {
      if (nameOf(annotation).equals("Tag")) {
        // Only the form that .ci/run searches for is reduced to the tag's name.
        tags.add(annotation.toString().replaceFirst("^@Tag\\(\"?([\\w.-]+)\"?\\)$", "$1"));
      }
    }
    return tags;
  }

  private static String nameOf(AnnotationTree annotation) {
    return annotation.getAnnotationType().toString().replaceFirst(".*\\.", "");
  }
}
