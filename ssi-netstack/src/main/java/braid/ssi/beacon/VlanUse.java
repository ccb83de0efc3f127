package braid.ssi.beacon;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wire.VlanTag;
import braid.port.wrap.ThroughPort;
import java.util.BitSet;
import java.util.List;

/// Wraps a port, and notes the VLANs of the frames that are sent to it.
///
/// **Thread**: the worker.
public final class VlanUse extends ThroughPort {
  private BitSet recent = new BitSet(Ethernet.VLAN_MASK + 1);
  private BitSet earlier = new BitSet(Ethernet.VLAN_MASK + 1);

  public VlanUse(Port inner) {
    super(inner);
  }

  @Override
  public void send(Frame[] frames, int count) {
    for (int i = 0; i < count; i++) {
      int id = VlanTag.id(frames[i]);
      if (id != VlanTag.NONE) {
        recent.set(id);
      }
    }
    super.send(frames, count);
  }

  /// The VLANs used since the last call but one of [#age], 1 to 4094, in order.
  public List<Integer> ids() {
    BitSet both = (BitSet) recent.clone();
    both.or(earlier);
    return both.stream().filter(id -> id > 0 && id < Ethernet.VLAN_MASK).boxed().toList();
  }

  /// Forgets those that were not used since the last call.
  public void age() {
    BitSet oldest = earlier;
    earlier = recent;
    recent = oldest;
    recent.clear();
  }
}
