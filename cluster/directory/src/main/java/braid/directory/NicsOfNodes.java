package braid.directory;

import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.RandomAccess;

/// The NICs of all nodes as one immutable list, over one list for each node: when a node's NICs
/// change, those of the others are not copied.
final class NicsOfNodes extends AbstractList<NicRecord> implements RandomAccess {
  private final List<List<NicRecord>> nodes;

  /// Where each node's begin, and where the last one's end.
  private final int[] starts;

  /// @param nodes immutable lists
  NicsOfNodes(List<List<NicRecord>> nodes) {
    this.nodes = nodes;
    this.starts = new int[nodes.size() + 1];
    for (int i = 0; i < nodes.size(); i++) {
      starts[i + 1] = starts[i] + nodes.get(i).size();
    }
  }

  @Override
  public int size() {
    return starts[nodes.size()];
  }

  @Override
  public NicRecord get(int index) {
    Objects.checkIndex(index, size());
    int low = 0;
    int high = nodes.size();
    while (high - low > 1) {
      int middle = (low + high) >>> 1;
      if (starts[middle] <= index) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return nodes.get(low).get(index - starts[low]);
  }

  /// Quicker than by [#get].
  @Override
  public Iterator<NicRecord> iterator() {
    return new Iterator<>() {
      private int node;
      private int nic;

      @Override
      public boolean hasNext() {
        while (node < nodes.size() && nic == nodes.get(node).size()) {
          node++;
          nic = 0;
        }
        return node < nodes.size();
      }

      @Override
      public NicRecord next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return nodes.get(node).get(nic++);
      }
    };
  }
}
