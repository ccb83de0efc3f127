package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.CONFLICT;

import braid.control.Json;
import braid.control.NodeView;
import braid.control.RefusedException;
import braid.daemon.host.SocketFiles;
import braid.port.text.ShellWord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Refuses the start of an attached domain that cannot work. QEMU waits for its socket without a
/// limit, and at boot libvirt waits for QEMU before it starts another domain or serves a client.
///
/// Nothing is told to the node before the settings have passed, so a refused domain cannot disturb
/// a running one.
public final class StartCheck {
  /// The node adds an automatic guest, and notices a QEMU that has ended, within about a second.
  static final Duration SOCKET_WAIT = Duration.ofSeconds(5);

  private final XmlElement domain;
  private final NodeAccess node;
  private final DomainRegistration registration;
  private final Polling polling;
  private final Predicate<String> socketExists;

  /// A check against this host's node.
  ///
  /// @param xml  the domain, as libvirt gives it to its hook
  /// @param file the domain's file in the hook's folder
  /// @throws RefusedException if the XML cannot be read
  public StartCheck(String xml, Path file) {
    this(
        XmlElement.parse(xml),
        NodeAccess.here(Objects.requireNonNull(file.toAbsolutePath().getParent())),
        new DomainRegistration(file),
        Polling.SYSTEM,
        socket -> SocketFiles.isSocket(Path.of(socket)));
  }

  StartCheck(
      XmlElement domain,
      NodeAccess node,
      DomainRegistration registration,
      Polling polling,
      Predicate<String> socketExists) {
    this.domain = domain;
    this.node = node;
    this.registration = registration;
    this.polling = polling;
    this.socketExists = socketExists;
  }

  /// Returns when the node waits at the domain's sockets. It does nothing, and writes no file, for
  /// a domain that is not attached.
  ///
  /// @throws RefusedException with the cause and the remedy
  public void run() {
    List<SocketInterface> nics = SocketInterface.allOf(domain);
    List<UndoLog.Guest> recorded = nics.isEmpty() ? List.of() : new UndoLog(domain).guests();
    if (recorded.isEmpty()) {
      return;
    }
    refuseClone(recorded, nics);
    try {
      List<SocketInterface> automatic = checkGuests(recorded, nics);
      List<SocketInterface> connecting = nics.stream().filter(SocketInterface::connects).toList();
      // The registration would replace the automatic guest of another machine at the same socket.
      awaitSockets(connecting, false);
      registration.write(
          automatic,
          recorded.stream()
              .filter(guest -> "off".equals(guest.settings().get("anti-spoof")))
              .map(UndoLog.Guest::socket)
              .collect(Collectors.toSet()));
      for (UndoLog.Guest guest : recorded) {
        boolean keep = guest.keepsCarrier() && domain.all("devices/interface").size() == 1;
        at(guest.socket(), nics).ifPresent(nic -> registration.keepCarrier(nic, keep));
      }
      awaitSockets(connecting, true);
    } catch (RefusedException e) {
      throw new RefusedException(
          e.kind(),
          "%s Then start or migrate the domain again. 'braid detach %s' lets it run without Braid."
              .formatted(e.getMessage(), nameInCommands()));
    }
  }

  /// libvirt runs its hooks in the C locale, in which other names cannot be printed.
  private String nameInCommands() {
    String name = domain.text("name");
    return ShellWord.of(name.matches("\\w\\p{Print}{0,63}") ? name : domain.text("uuid"));
  }

  private void refuseClone(List<UndoLog.Guest> recorded, List<SocketInterface> nics) {
    for (UndoLog.Guest guest : recorded) {
      if (!guest.owner().equals(domain.text("uuid")) && at(guest.socket(), nics).isPresent()) {
        throw new RefusedException(
            CONFLICT,
            "this domain is a clone of the attached domain %s, whose socket %s it would take"
                .formatted(guest.owner(), guest.socket()),
            "Run 'braid detach %1$s', and then 'braid attach %1$s' if it is to use Braid."
                .formatted(nameInCommands()));
      }
    }
  }

  private static Optional<SocketInterface> at(String socket, List<SocketInterface> nics) {
    return nics.stream().filter(nic -> nic.socket().equals(socket)).findFirst();
  }

  /// Returns the interfaces that an automatic guest may serve. One that needs its own guest is left
  /// out, or removing that guest would move the running machine to another network.
  private List<SocketInterface> checkGuests(
      List<UndoLog.Guest> recorded, List<SocketInterface> nics) {
    List<SocketInterface> unrecorded = new ArrayList<>(nics);
    unrecorded.removeIf(nic ->
        nic.added() || recorded.stream().anyMatch(guest -> guest.socket().equals(nic.socket())));
    List<SocketInterface> automatic = new ArrayList<>(nics);
    boolean attachedHere = DefinitionBackup.of(domain.text("uuid")).exists();
    for (UndoLog.Guest guest : recorded) {
      Optional<SocketInterface> own = at(guest.socket(), nics);
      if (own.isEmpty() && unrecorded.isEmpty()) {
        continue;
      }
      // An interface whose socket was edited still belongs in the recorded network.
      SocketInterface nic = own.orElseGet(unrecorded::removeFirst);
      GuestFit fit = new GuestFit(guest, nic, lookUp(nic.socket()), attachedHere);
      fit.check();
      if (fit.needsOwnGuest()) {
        String added = nic.socket().replaceFirst("\\.sock$", "@");
        automatic.removeIf(each -> each.equals(nic) || each.socket().startsWith(added));
      }
    }
    return automatic;
  }

  private Map<String, String> lookUp(String socket) {
    Map<String, String> texts = new HashMap<>();
    node.ask("guest.lookup", Json.object().put("socket", socket))
        .forEachEntry((key, value) -> texts.put(key, value.asString()));
    return texts;
  }

  private List<NodeView.Guest> guests() {
    return new NodeGuests(node::ask).all();
  }

  /// Waits until the guests at these sockets are free.
  ///
  /// @param required whether each socket must have a guest
  private void awaitSockets(List<SocketInterface> nics, boolean required) {
    if (!polling.until(SOCKET_WAIT, () -> obstacle(nics, required).isEmpty())) {
      Optional<RefusedException> refusal = obstacle(nics, required);
      if (refusal.isPresent()) {
        throw refusal.get();
      }
    }
  }

  /// A socket that a killed node has left is no evidence, so the node must list it too.
  private Optional<RefusedException> obstacle(List<SocketInterface> nics, boolean required) {
    List<NodeView.Guest> guests = guests();
    for (SocketInterface nic : nics) {
      String socket = RecordFormat.quoted(nic.socket());
      Optional<NodeView.Guest> guest =
          guests.stream().filter(each -> each.socket().equals(nic.socket())).findFirst();
      if (guest.isEmpty() && !required) {
        continue;
      }
      if (guest.filter(NodeView.Guest::connected).isPresent()) {
        return Optional.of(
            new RefusedException(
                CONFLICT,
                "another machine is connected to Braid's socket " + socket,
                "Shut that one down, or detach and attach this domain for a socket of its own."));
      }
      if (guest.filter(each -> !each.mode().equals("client")).isEmpty()
          || !socketExists.test(nic.socket())) {
        return Optional.of(
            new RefusedException(
                CONFLICT,
                "Braid's node does not listen at " + socket,
                "See 'braid status' and 'braid guests list'."));
      }
    }
    return Optional.empty();
  }
}
