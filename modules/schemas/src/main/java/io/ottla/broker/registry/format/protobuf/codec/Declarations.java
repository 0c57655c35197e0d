package io.ottla.broker.registry.format.protobuf.codec;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** All messages and extensions of some files and their transitive imports. Those of nearer files come first. */
public record Declarations(List<Descriptor> messages, List<FieldDescriptor> extensions) {
  public static Declarations of(List<FileDescriptor> files) {
    Declarations result = new Declarations(new ArrayList<>(), new ArrayList<>());
    Set<FileDescriptor> seen = new HashSet<>(files);
    Deque<FileDescriptor> queue = new ArrayDeque<>(files);
    while (!queue.isEmpty()) {
      FileDescriptor file = queue.remove();
      result.add(file.getMessageTypes(), file.getExtensions());
      file.getDependencies().stream().filter(seen::add).forEach(queue::add);
    }
    return result;
  }

  private void add(List<Descriptor> moreMessages, List<FieldDescriptor> moreExtensions) {
    extensions.addAll(moreExtensions);
    for (Descriptor message : moreMessages) {
      messages.add(message);
      add(message.getNestedTypes(), message.getExtensions());
    }
  }
}
