package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.CONFLICT;

import braid.control.RefusedException;
import braid.daemon.vmm.Vmm;
import java.util.List;
import java.util.Map;

/// Merges the XML that `guest-config` prints into a definition, in place of one interface.
final class DomainEdit {
  /// The attribute that tells an element from its siblings, or without which it is invalid.
  private static final Map<String, String> KEYS =
      Map.of("qemu:device", "alias", "qemu:property", "name", "iommu", "model");

  private static final String QEMU_NAMESPACE = "xmlns:qemu";

  private final XmlElement domain;
  private final XmlElement nic;
  private final UndoLog log;

  /// The pieces, each at its place in an otherwise empty domain.
  private final XmlElement wanted = XmlElement.parse("<domain/>");

  /// @param nic the `<interface>` of `domain` that becomes the first device
  DomainEdit(XmlElement domain, XmlElement nic, List<Vmm.Piece> pieces) {
    this.domain = domain;
    this.nic = nic;
    this.log = new UndoLog(domain);
    for (Vmm.Piece piece : pieces) {
      XmlElement part =
          XmlElement.parse(piece.place() + piece.text() + piece.place().replace("<", "</"));
      XmlElement parent = part.name().equals("domain") ? wanted : wanted.add(part.name());
      part.all("*").forEach(parent::addCopy);
    }
  }

  /// The path of the interfaces at a socket. Unlike a MAC address, that stays in a clone.
  static String interfaceAt(String socket) {
    return "devices/interface[source/@path='" + socket + "']";
  }

  /// Edits the document, or refuses a machine that could not start afterwards.
  void apply() {
    List<XmlElement> devices = wanted.all("devices/interface");
    shareMemory();
    if (wanted.has("devices/iommu")) {
      checkIommu(devices.getFirst().has("driver[@iommu='on']"));
      UndoLog iommu = log.providing(UndoLog.Facility.IOMMU);
      wanted.all("features/*").forEach(feature -> merge(iommu, "features", feature));
      wanted.all("devices/iommu").forEach(device -> merge(iommu, "devices", device));
      addPorts(devices.size() - 1);
      // This also covers the devices that are hot-plugged later.
      log.added(
          "devices/interface[starts-with(source/@path, '%s')]"
              .formatted(devices.getFirst().text("source/@path").replaceFirst("\\.sock$", "@")));
    }
    replaceInterface(devices.getFirst());
    devices.stream().skip(1).forEach(domain.first("devices").orElseThrow()::addCopy);
    for (XmlElement override : wanted.all(XmlElement.step("qemu:override"))) {
      // libvirt declares the prefix at the root, for as long as it is used.
      domain.set(QEMU_NAMESPACE, override.get(QEMU_NAMESPACE));
      override.first("*").orElseThrow().set("alias", nic.text("alias/@name"));
      merge(log, ".", override.set(QEMU_NAMESPACE, ""));
    }
  }

  private void shareMemory() {
    if (domain.has("devices/memory[source/path and not(@access='shared')]")) {
      throw new RefusedException(
          CONFLICT,
          "the domain has a private NVDIMM, whose file the machine would change if it were shared",
          "Give it access='shared' with 'virsh edit' if you want that.");
    }
    UndoLog memory = log.providing(UndoLog.Facility.MEMORY);
    if (domain.has(
        "memoryBacking[hugepages or source/@type='file' or (access/@mode='shared' and not(source))]")) {
      // Such memory is in files already.
      wanted.all("memoryBacking/source").forEach(XmlElement::remove);
    }
    merge(memory, ".", wanted.first("memoryBacking").orElseThrow());
    sharePrivate(memory, "cpu/numa/cell", "memAccess");
    sharePrivate(memory, "devices/memory", "access");
  }

  /// NUMA cells and DIMMs can override the domain's access mode.
  private void sharePrivate(UndoLog memory, String path, String attribute) {
    List<XmlElement> all = domain.all(path);
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).get(attribute).equals("private")) {
        memory.set(path + "[" + (i + 1) + "]", attribute, "shared");
      }
    }
  }

  private void checkIommu(boolean translatesInterface) {
    String machine = domain.text("os/type/@machine");
    require(
        machine.contains("q35"),
        "an IOMMU, which only a q35 machine can have, and this one is " + machine);
    require(domain.has("features/acpi"), "<acpi/> among the domain's features");
    require(
        !domain.has("devices/iommu[@model!='intel']"),
        "an Intel IOMMU, and the domain has another model");
    if (translatesInterface) {
      // Elsewhere the device is transitional, which QEMU refuses behind an IOMMU.
      String bus = nic.text("address[@type='pci']/@bus");
      require(
          !bus.isEmpty()
              && !nic.has("model[@type='virtio-transitional']")
              && domain.has(
                  "devices/controller[@model='pcie-root-port'][@index="
                      + Integer.decode(bus)
                      + "]"),
          "a modern virtio interface on a PCIe root port");
    }
  }

  private static void require(boolean met, String need) {
    if (!met) {
      throw new RefusedException(
          CONFLICT,
          "Braid's driver needs " + need,
          "Leave out --ssi, --transparent and --per-nic: the machine fails over without them too.");
    }
  }

  /// Adds enough ports that libvirt adds none beyond the recorded ones.
  private void addPorts(int addedDevices) {
    int highest =
        domain.all("devices/controller[@type='pci']").stream()
            .mapToInt(each -> Integer.parseInt(each.get("index")))
            .max()
            .orElse(0);
    XmlElement port = wanted.first("devices/controller").orElseThrow();
    int last = Math.max(Integer.parseInt(port.get("index")), highest + addedDevices);
    if (last == highest) {
      return;
    }
    // libvirt marks a port when another one joins it in its slot.
    String ports = "devices/controller[@model='pcie-root-port']";
    for (XmlElement alone :
        domain.all(ports + "[address[@function='0x0' and not(@multifunction)]]")) {
      log.expect(ports + "[@index=" + alone.get("index") + "]/address", "multifunction", "on");
    }
    domain.first("devices").orElseThrow().addCopy(port.set("index", Integer.toString(last)));
    log.addedPorts(highest + 1, last);
  }

  private void replaceInterface(XmlElement device) {
    String path = interfaceAt(device.text("source/@path"));
    nic.all(String.join("|", FormerPort.REPLACED)).forEach(child -> log.remove(path, child));
    nic.addCopy(device.first("source").orElseThrow());
    log.added(path + "/source");
    log.set(path, "type", device.get("type"));
    // It makes libvirt copy the guest's filters to an interface of the host, and there is none now.
    log.set(path, "trustGuestRxFilters", "");
    for (XmlElement child : device.all("*")) {
      if (child.name().equals("driver") || !nic.has(child.name())) {
        merge(log, path, child);
      }
    }
  }

  /// Gives the element at `parent` a child that has all that `child` has.
  private void merge(UndoLog edits, String parent, XmlElement child) {
    String key = KEYS.getOrDefault(child.name(), "");
    String path =
        parent
            + "/"
            + XmlElement.step(child.name())
            + (key.isEmpty() ? "" : "[@%s='%s']".formatted(key, child.get(key)));
    if (!domain.has(path)) {
      XmlElement parentElement = domain.first(parent).orElseThrow();
      if (child.name().equals("qemu:property")) {
        // It is invalid without any one of its attributes, so it is undone as a whole.
        parentElement.addCopy(child);
        edits.added(path);
        return;
      }
      parentElement.add(child.name()).set(key, child.get(key));
      edits.created(path, key);
    }
    child.attributes().forEach(name -> edits.set(path, name, child.get(name)));
    child.all("*").forEach(grandchild -> merge(edits, path, grandchild));
  }
}
