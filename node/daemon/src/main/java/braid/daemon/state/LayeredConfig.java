package braid.daemon.state;

import braid.control.ControlClient;
import braid.control.RefusedException;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.config.AutoGuestSpec;
import braid.daemon.config.ConfigDiff;
import braid.daemon.config.ConfigException;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.LocatedConfig;
import braid.daemon.config.NodeChecks;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.PerNicSpec;
import braid.daemon.config.SourceLocations;
import braid.daemon.host.KvmGuests;
import braid.daemon.host.ReadOnlyFolders;
import braid.daemon.host.SocketFiles;
import braid.daemon.state.SavedState.Section;
import braid.daemon.wiring.Reconfiguration;
import braid.daemon.wiring.start.WaitingGuests;
import braid.daemon.wiring.takeover.Predecessor;
import braid.kernel.LinuxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configuration file with the saved state and the automatic guests laid over it.
///
/// **Thread**: the control thread, or the starting one before; [#unsaved] and [#conditions] any.
public final class LayeredConfig {
  private static final String STATE = "state";
  private static final String AUTO = "auto-guests";

  /// @param config the file with those entries of `saved` that fit
  /// @param unfit  why the others do not, by subject
  private record Layers(
      NodeConfig file, SavedState saved, NodeConfig config, Map<String, String> unfit) {
    static Layers of(NodeConfig file, SavedState saved) {
      Map<String, String> unfit = new TreeMap<>();
      return new Layers(file, saved, saved.over(file, unfit), unfit);
    }
  }

  private final Reconfiguration changes;
  private final WaitingGuests waiting;
  private final StateFile store;
  private final KvmGuests kvmGuests;
  private volatile Layers layers;
  private volatile Map<String, String> unfitGuests = Map.of();

  /// Another node has the control socket, and with it the state.
  private boolean bystander;

  /// With nothing but `file` so far.
  public LayeredConfig(
      NodeConfig file, Reconfiguration changes, WaitingGuests waiting, KvmGuests kvmGuests) {
    this.kvmGuests = kvmGuests;
    this.changes = changes;
    this.waiting = waiting;
    this.store = StateFile.of(file);
    this.layers = Layers.of(file, SavedState.EMPTY);
  }

  /// Call this before [#first], while the node that this one replaces still has its sockets.
  ///
  /// @throws ConfigException when the takeover would lose a folder that the node writes to
  public void beforeTakeover(LocatedConfig file) {
    Layers found = Layers.of(file.config(), read());
    ReadOnlyFolders.refuse(found.config, file.places());
    kvmGuests.open(found.config, found.saved.marked());
  }

  /// The configuration to start with. What does not fit becomes a condition.
  ///
  /// @param before the node that this one replaces
  /// @throws ConfigException when a takeover would drop something saved
  public NodeConfig first(LocatedConfig file, @Nullable Predecessor before) {
    NodeConfig plain = file.config();
    bystander =
        before == null && plain.control() == null && SocketFiles.answers(ControlClient.DEFAULT);
    try {
      layers = Layers.of(plain, read());
    } catch (ConfigException e) {
      if (before != null) {
        throw e;
      }
      layers =
          new Layers(plain, SavedState.EMPTY, plain, Map.of(STATE, String.valueOf(e.getMessage())));
    }
    if (before != null) {
      for (String name : saved().names(Section.GUEST)) {
        String why = layers.unfit.get(Section.GUEST.subject(name));
        if (why != null
            && (before.connected(name)
                || saved().settings(Section.GUEST, name).containsKey("tap"))) {
          throw new ConfigException(store.path().toString(), why);
        }
      }
    }
    if (before == null && !bystander) {
      // Saved changes that cannot be read may have the mark.
      kvmGuests.open(layers.config, saved().marked() || layers.unfit.containsKey(STATE));
    }
    if (!layers.unfit.containsKey(STATE)) {
      kvmGuests.retain(layers.config);
    }
    NodeConfig config =
        waiting.startable(
            new LocatedConfig(layers.config, file.places()),
            guest -> before != null && before.serves(guest));
    // The other automatic guests follow with the first tick.
    return before == null ? config : withAutomatic(config, layers, before::connected);
  }

  /// A file with the saved changes, as a reload would apply it. Without them if this user cannot
  /// read them.
  ///
  /// @param inForce whether the running node applies the saved entry of a condition's subject
  /// @throws ConfigException when such an entry would no longer fit
  public static NodeConfig reloaded(NodeConfig file, Predicate<String> inForce) {
    StateFile store = StateFile.of(file);
    Layers next = Layers.of(file, Files.isReadable(store.path()) ? store.read() : SavedState.EMPTY);
    next.unfit.forEach((subject, why) -> {
      if (inForce.test(subject)) {
        throw noLongerFits(store, subject, why);
      }
    });
    return next.config;
  }

  private static ConfigException noLongerFits(StateFile store, String subject, String why) {
    return new ConfigException(
        store.path().toString(), why + "; or first change or remove the saved " + subject);
  }

  private SavedState read() {
    return bystander ? SavedState.EMPTY : store.read();
  }

  private static NodeConfig withAutomatic(
      NodeConfig config, Layers under, Predicate<String> running) {
    NodeConfig all = config;
    for (GuestSpec guest : AutoGuests.PACKAGED.missingFrom(under.config, new HashMap<>())) {
      all =
          running.test(guest.name()) && all.guest(guest.name()).isEmpty()
              ? all.withGuest(guest.name(), guest)
              : all;
    }
    return NodeChecks.consistent(all, new SourceLocations(AUTO));
  }

  /// Applies a file that was read again, as [Reconfiguration#apply] does.
  ///
  /// @throws ConfigException also when something saved that is in force would no longer fit
  public List<String> reload(LocatedConfig file) {
    Layers next = Layers.of(file.config(), read());
    keepsAll(next);
    NodeConfig all =
        withAutomatic(next.config, next, name -> changes.config().guest(name).isPresent());
    List<String> changed = waiting.reload(new LocatedConfig(all, file.places()));
    layers = next;
    kvmGuests.retain(next.config);
    return changed;
  }

  private void keepsAll(Layers next) {
    for (Section section : Section.values()) {
      for (String name : next.saved.names(section)) {
        String why = next.unfit.get(section.subject(name));
        boolean inForce =
            section == Section.OVERRIDE
                ? !layers.unfit.containsKey(section.subject(name))
                : section.in(layers.config, name);
        if (why != null && inForce) {
          throw noLongerFits(store, section.subject(name), why);
        }
      }
    }
  }

  NodeConfig file() {
    return layers.file;
  }

  SavedState saved() {
    return layers.saved;
  }

  /// What a reload of the same file would give, without the automatic guests.
  NodeConfig lasting() {
    return layers.config;
  }

  NodeConfig running() {
    return changes.config();
  }

  Path path() {
    return store.path();
  }

  /// Saves a state and applies a configuration, both or neither.
  ///
  /// @param subject of the entry that differs
  /// @return false when both are so already
  boolean commit(String subject, SavedState state, NodeConfig next) {
    if (!read().equals(saved())) {
      throw new ConfigException(
          store.path().toString(),
          "it was changed since the node read it",
          "Run 'braid reload' first");
    }
    Layers after = Layers.of(layers.file, state.withMark());
    String why = after.unfit.get(subject);
    if (why != null) {
      throw new ConfigException("without the unsaved changes", why);
    }
    keepsAll(after);
    NodeConfig before = changes.config();
    if (state.equals(saved()) && ConfigDiff.between(before, next).isEmpty()) {
      return false;
    }
    store.replace(after.saved, () -> apply(next, subject), () -> apply(before, subject));
    layers = after;
    kvmGuests.retain(after.config);
    waiting.retain(after.config, next);
    return true;
  }

  /// Not at the start, because a takeover that fails must leave the file as the old node knows it.
  private void markSavedChanges() {
    Layers now = layers;
    if (now.saved.marked() || now.unfit.containsKey(STATE) || !kvmGuests.listed(now.config)) {
      return;
    }
    try {
      if (read().equals(now.saved)) {
        SavedState marked = now.saved.withMark();
        store.replace(marked, () -> {}, () -> {});
        layers = new Layers(now.file, marked, now.config, now.unfit);
      }
    } catch (ConfigException | RefusedException _) {
      // The next second tries again, and a command that saves reports the cause.
    }
  }

  private void apply(NodeConfig next, String from) {
    SourceLocations places = new SourceLocations(from);
    changes.apply(new LocatedConfig(NodeChecks.consistent(next, places), places), from);
  }

  /// The section in which commands save settings of this guest.
  Section sectionOf(String guest) {
    return layers.file.guest(guest).isPresent() ? Section.OVERRIDE : Section.GUEST;
  }

  /// The running configuration with a guest as these saved settings would make it.
  NodeConfig withGuest(String name, Map<String, String> settings) {
    NodeConfig base =
        layers.file.guest(name).map(guest -> running().withGuest(name, guest)).orElse(running());
    return sectionOf(name).apply(base, name, settings);
  }

  /// Replaces what is saved for a guest of the file or of `guests add`, and applies it.
  ///
  /// @param note adds what is saved with it, and does not count as a change
  /// @return false when it is so already
  boolean saveGuest(String name, Map<String, String> settings, UnaryOperator<SavedState> note) {
    Section section = sectionOf(name);
    SavedState state =
        settings.isEmpty() ? saved().without(section, name) : saved().with(section, name, settings);
    NodeConfig next = withGuest(name, settings);
    boolean same = state.equals(saved()) && ConfigDiff.between(running(), next).isEmpty();
    return commit(section.subject(name), note.apply(state), next) && !same;
  }

  /// Gives a per-NIC guest a device for each member of its bond that has none. The list is saved
  /// and never shortened: a machine's definition names each device's socket, and QEMU does not
  /// start without it.
  void addDevices(GuestSpec guest) {
    String name = guest.name();
    List<String> devices = deviceNics(guest);
    if (!devices.equals(guest.perNic().nics())) {
      Map<String, String> settings = saved().settings(sectionOf(name), name);
      settings.put("devices", String.join("+", devices));
      saveGuest(name, settings, state -> state);
    }
  }

  /// The NICs of a per-NIC guest's devices, followed by the other members of its bond.
  List<String> deviceNics(GuestSpec guest) {
    Map<String, String> nics = new LinkedHashMap<>();
    Stream.concat(guest.perNic().nics().stream(), changes.members(guest.behind().name()).stream())
        .forEach(nic -> nics.putIfAbsent(PerNicSpec.clusterName(running().node(), nic), nic));
    return nics.values().stream().limit(PerNicSpec.DEVICES_MAX).toList();
  }

  /// Once a second: adds and removes automatic guests, and adds devices to per-NIC guests, each by
  /// itself.
  public void followDomains() {
    Map<String, String> unfit = new TreeMap<>();
    if (!bystander) {
      markSavedChanges();
      for (GuestSpec guest : running().guests()) {
        if (guest.perNic().on()) {
          attempt(unfit, "devices of " + guest, () -> addDevices(guest));
        }
      }
      if (layers.config.autoGuests() != null) {
        followDomains(unfit);
      }
    }
    unfitGuests = unfit;
  }

  private void followDomains(Map<String, String> unfit) {
    attempt(
        unfit,
        AUTO,
        () -> {
          List<GuestSpec> wanted = AutoGuests.PACKAGED.missingFrom(layers.config, unfit);
          Set<GuestSpec> automatic = new HashSet<>(wanted);
          Set<String> configured = new HashSet<>();
          layers.config.guests().forEach(guest -> configured.add(guest.name()));
          for (GuestSpec guest : running().guests()) {
            if (!configured.contains(guest.name()) && !automatic.contains(guest)) {
              apply(running().withGuest(guest.name(), null), AUTO);
            }
          }
          Set<GuestSpec> present = new HashSet<>(running().guests());
          for (GuestSpec guest : wanted) {
            if (!present.contains(guest)) {
              attempt(
                  unfit,
                  guest.toString(),
                  () ->
                      apply(
                          running()
                              .guests(
                                  Stream.concat(running().guests().stream(), Stream.of(guest))
                                      .toList()),
                          AUTO));
            }
          }
        });
  }

  private static void attempt(Map<String, String> unfit, String subject, Runnable change) {
    try {
      change.run();
    } catch (ConfigException | LinuxException | RefusedException e) {
      unfit.put(subject, String.valueOf(e.getMessage()));
    }
  }

  /// Changes to NICs and bonds that the next reload undoes, a line each.
  public List<String> unsaved() {
    NodeConfig now = running();
    return ConfigDiff.between(
            layers.config.withoutUnits().nics(layers.config.nics()).bonds(layers.config.bonds()),
            now.withoutUnits().nics(now.nics()).bonds(now.bonds()))
        .lines();
  }

  /// The settings of automatic guests, if the running guest of this name is one; any thread.
  public Optional<AutoGuestSpec> automatic(String guest) {
    NodeConfig config = layers.config;
    return Optional.ofNullable(config.autoGuests()).filter(_ -> config.guest(guest).isEmpty());
  }

  /// One for each entry or domain's interface that is not in force.
  public List<Condition> conditions() {
    return Stream.concat(layers.unfit.entrySet().stream(), unfitGuests.entrySet().stream())
        .map(entry ->
            Condition.of(
                Kind.CONFIG, entry.getKey(), Level.FAULT, "not in force: " + entry.getValue()))
        .toList();
  }
}
