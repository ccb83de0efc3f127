package braid.daemon.diagnosis.drops;

import braid.control.NodeEvent;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.config.AutoGuestSpec;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.diagnosis.drops.DropMonitor.Lasting;
import braid.daemon.guest.GuestUnit;
import braid.daemon.runtime.NodeThreads;
import braid.directory.NicMap;
import braid.port.text.ShellWord;
import braid.ssi.guard.DropEvidence;
import braid.ssi.guard.SenderLog;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Writes the warnings for lasting drops. Any thread but the worker, for which it waits.
///
/// @param guests gives the node's present guests
/// @param automatic gives the settings of automatic guests, if the guest of that name is one
public record DropWarnings(
    NodeThreads threads,
    DropMonitor monitor,
    Supplier<? extends Collection<GuestUnit>> guests,
    Function<String, Optional<AutoGuestSpec>> automatic) {
  private static final int GUESTS_NAMED = 4;

  /// The event for frames that a port has dropped, with the meaning of its counter.
  public static NodeEvent.FramesDropped event(String port, String counter, long frames) {
    DropCause cause = DropCause.of(counter).orElse(DropCause.UNUSABLE);
    String words =
        switch (cause) {
          case ADDRESS -> "their source address is not allowed";
          case VLAN_TAG -> "the guest may not send VLAN tags";
          case BACKLOG -> "their receiver did not take them in time";
          case UNCLAIMED -> "the front-end has not claimed this device";
          case TWO_DEVICES -> "another device of the guest has their address";
          case TOO_LONG -> "they exceed the MTU or the buffers";
          case BYPASS -> "the lent uplink refuses them";
          case UNUSABLE -> "they are malformed or cannot be handled";
          case NO_LINK -> "there was no link";
          case REPORTED_ELSEWHERE, LIBRARY -> "'braid status' says why if it lasts";
          case CONGESTION -> "the link is full, which tells senders to slow down";
          case IN_FLIGHT -> "they were under way when their path ended";
          case INTENDED -> "they are not meant for this port";
        };
    boolean normal =
        switch (cause) {
          case CONGESTION, IN_FLIGHT, INTENDED, TWO_DEVICES -> true;
          default -> false;
        };
    return new NodeEvent.FramesDropped(port, counter, frames, words, normal);
  }

  /// The warnings that hold now.
  public List<Condition> conditions(NicMap map) {
    AddressOwners owners = new AddressOwners(map, threads.host().latest());
    return monitor.lasting().stream().flatMap(drops -> warning(drops, owners).stream()).toList();
  }

  private Optional<Condition> warning(Lasting drops, AddressOwners owners) {
    GuestUnit guest = drops.subject().guest();
    if (guest == null) {
      return ofPort(drops);
    }
    // A refused guest has a fault that says more.
    boolean running =
        guests.get().contains(guest) && guest.refusal().isEmpty() && threads.call(guest::ready);
    return running ? ofGuest(guest, drops, owners) : Optional.empty();
  }

  private Optional<Condition> ofGuest(GuestUnit guest, Lasting drops, AddressOwners owners) {
    String who =
        guest + (guest.address() == 0 ? "" : " (" + MacAddresses.text(guest.address()) + ")");
    return switch (drops.subject().cause()) {
      case ADDRESS -> address(guest, drops, owners).or(() -> unverifiable(guest, drops));
      case VLAN_TAG -> tagged(guest, drops);
      case BACKLOG ->
          Optional.of(
              Condition.of(
                  Kind.GUEST_STALLED,
                  guest.spec().name(),
                  Level.WARNING,
                  who + " takes few or none of its frames, so they are dropped",
                  "Check on its console whether the machine hangs, or its interface is down"));
      case UNCLAIMED ->
          dropped(
              drops,
              who + " is a device for the front-end, but sends without it",
              "Install Braid's package in the guest, and configure only its first interface");
      case TWO_DEVICES ->
          dropped(
              drops,
              who + " sends from an address that another of its devices uses",
              "Give the guest's bond the mode active-backup, balance-alb or balance-tlb");
      case TOO_LONG ->
          dropped(
              drops,
              "frames for " + who + " exceed its MTU or its buffers",
              "Raise its 'mtu' and the MTU in the machine, or lower the sender's");
      case UNUSABLE -> unusable(drops, who);
      case BYPASS, NO_LINK, REPORTED_ELSEWHERE, LIBRARY, CONGESTION, IN_FLIGHT, INTENDED ->
          Optional.empty();
    };
  }

  private Optional<Condition> ofPort(Lasting drops) {
    String who = "port " + drops.subject().name();
    DropCause cause = drops.subject().cause();
    if (cause != DropCause.TOO_LONG && cause != DropCause.BYPASS) {
      return cause == DropCause.UNUSABLE ? unusable(drops, who) : Optional.empty();
    }
    String senders = threads.call(() -> oversizeSenders(drops));
    return cause == DropCause.BYPASS && senders.isEmpty()
        ? Optional.empty()
        : dropped(
            drops,
            "frames exceed the MTU of " + who + senders,
            "Lower the MTU in the sender, or raise that of the NIC and the guest's 'mtu'");
  }

  /// On the worker: clauses about the guests that exceed their configured MTU.
  private String oversizeSenders(Lasting drops) {
    return guests.get().stream()
        .flatMap(guest ->
            guest.addresses().evidence().jumbo().since(start(drops)).stream()
                .filter(sender -> sender.detail() > guest.spec().mtu())
                .limit(1)
                .map(sender ->
                    "; %s (%s) sends packets of %d bytes"
                        .formatted(guest, MacAddresses.text(sender.mac()), sender.detail())))
        .sorted()
        .limit(GUESTS_NAMED)
        .collect(Collectors.joining());
  }

  private Optional<Condition> address(GuestUnit guest, Lasting drops, AddressOwners owners) {
    SortedMap<Long, Optional<String>> refused = new TreeMap<>();
    threads
        .call(() -> guest.addresses().refusedSince(start(drops)))
        .forEach(address -> refused.put(address.mac(), owners.of(address)));
    if (refused.isEmpty()) {
      return Optional.empty();
    }
    GuestSpec spec = guest.spec();
    AutoGuestSpec template = automatic.apply(GuestUnit.guestName(spec)).orElse(null);
    return Optional.of(new AddressAdvice(spec, guest.ownerAddress(), template).warning(refused));
  }

  private Optional<Condition> unverifiable(GuestUnit guest, Lasting drops) {
    return sender(guest, drops, DropEvidence::unverifiable)
        .filter(_ -> guest.spec().antiSpoof())
        .flatMap(sender ->
            dropped(
                drops,
                "%s (%s) sends ARP or IPv6 packets that anti-spoofing cannot verify"
                    .formatted(guest, MacAddresses.text(sender.mac())),
                "Find and correct their sender with 'braid capture " + guest.spec().name() + "'"));
  }

  private Optional<Condition> tagged(GuestUnit guest, Lasting drops) {
    int vlan = guest.spec().vlan();
    return sender(guest, drops, DropEvidence::tagged)
        .filter(_ -> !guest.spec().trunk())
        .map(sender ->
            Condition.of(
                Kind.GUEST_VLAN,
                GuestUnit.guestName(guest.spec()),
                Level.WARNING,
                "%s is confined to %s, so the frames that %s tags%s are dropped"
                    .formatted(
                        guest,
                        vlan == 0 ? "untagged frames" : "VLAN " + vlan,
                        MacAddresses.text(sender.mac()),
                        sender.detail() > 0 ? " for VLAN " + sender.detail() : ""),
                "Send untagged frames in the guest. If it may reach every VLAN, remove its key "
                    + (vlan == 0 ? "'trunk'" : "'vlan'")));
  }

  private Optional<SenderLog.Sender> sender(
      GuestUnit guest, Lasting drops, Function<DropEvidence, SenderLog> log) {
    return threads.call(() -> log.apply(guest.addresses().evidence()).since(start(drops))).stream()
        .findFirst();
  }

  /// On the worker: the time from which a sender's frames belong to these drops.
  private long start(Lasting drops) {
    return threads.clock().nanos() - TimeUnit.SECONDS.toNanos(drops.seconds());
  }

  private static Optional<Condition> unusable(Lasting drops, String who) {
    return dropped(
        drops,
        "frames of " + who + " are malformed or cannot be handled",
        "Find their sender with 'braid capture "
            + ShellWord.of(drops.subject().name())
            + "', and update its driver or turn its offloads off");
  }

  private static Optional<Condition> dropped(Lasting drops, String text, String remedy) {
    return Optional.of(
        Condition.of(
            Kind.LASTING_DROPS,
            drops.subject().name() + " " + drops.counter(),
            Level.WARNING,
            text + "; the drops count as " + drops.counter(),
            remedy));
  }
}
