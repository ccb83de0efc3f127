package braid.daemon.config;

import braid.ssi.BondMode;
import braid.ssi.bond.BondConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// A bond below the guests as configured.
///
/// @param name       the node's name for it
/// @param members    its NICs
/// @param priorities member to priority, higher is preferred; 0 for those not named
/// @param remoteMax  most NICs of other nodes in use, of those that it does not name
/// @param settings   its settings
public record BondSpec(
    String name,
    List<MemberPattern> members,
    Map<String, Integer> priorities,
    int remoteMax,
    BondConfig settings) {
  private static final int PRIORITY_MAX = 1_000_000;
  private static final int PATTERNS_MAX = 256;
  private static final int REMOTE_DEFAULT = 8;

  /// Half of what a bond can have: a new member comes before the old one goes.
  private static final int REMOTE_MAX = 32;

  public BondSpec {
    members = List.copyOf(members);
    priorities = Map.copyOf(priorities);
  }

  /// One `--bond NAME=MEMBER[+MEMBER...][,KEY=VALUE...]`.
  public static BondSpec option(String text) {
    OptionText option =
        OptionText.named("--bond", "bond", text, List.of("members"), "bond0=a0+b/b0,primary=a0");
    return read(option.name(), option.field());
  }

  static BondSpec read(String name, Field field) {
    field.only(BondKeys.ALL);
    List<MemberPattern> members =
        field.items("members", PATTERNS_MAX).stream()
            .map(text -> MemberPattern.of(text, field))
            .toList();
    if (members.isEmpty()) {
      throw field.lacks("members", "a0+b/b0");
    }
    Map<String, Integer> priorities = field.numbers("priorities", -PRIORITY_MAX, PRIORITY_MAX);
    for (String member : priorities.keySet()) {
      MemberPattern named = MemberPattern.of(member, field);
      if (named.open() || members.stream().noneMatch(known -> known.covers(named))) {
        throw field.wrong(
            "priorities",
            "'priorities' of " + field.what() + " names '" + member + "', which is not a member",
            DidYouMean.didYouMean(member, members.stream().map(MemberPattern::toString).toList()));
      }
    }
    int remoteMax = field.number("remote-max", 1, REMOTE_MAX, REMOTE_DEFAULT);
    if (field.has("remote-max") && !chooses(members)) {
      throw field.wrong(
          "remote-max",
          "'remote-max' of " + field.what() + " limits nothing: its members are named one by one",
          "Remove it, or let 'members' have a pattern such as '*'");
    }
    BondSpec spec =
        new BondSpec(field.name(name), members, priorities, remoteMax, BondKeys.read(field));
    spec.checkPrimary(field);
    return spec;
  }

  private static boolean chooses(List<MemberPattern> members) {
    return members.stream().anyMatch(member -> member.open() && member.remote());
  }

  /// It leaves open which NICs of other nodes it uses, or some of them.
  public boolean chooses() {
    return chooses(members);
  }

  /// The NICs of other nodes, `NODE/NIC`, that it names: as members, as primary, or with a priority
  /// above 0.
  public Set<String> named() {
    Set<String> named = new TreeSet<>();
    members.stream().filter(one -> !one.open()).forEach(one -> named.add(one.toString()));
    named.add(settings.choice().primary());
    priorities.forEach((member, priority) -> {
      if (priority > 0) {
        named.add(member);
      }
    });
    named.removeIf(member -> member.indexOf('/') < 0);
    return named;
  }

  private void checkPrimary(Field field) {
    String primary = settings.choice().primary();
    if (primary.isEmpty()) {
      return;
    }
    MemberPattern named = MemberPattern.of(primary, field);
    if (named.open() || members.stream().noneMatch(known -> known.covers(named))) {
      throw field.wrong(
          "primary",
          "'primary' of " + field.what() + " is '" + primary + "', which is not a member",
          DidYouMean.didYouMean(primary, members.stream().map(MemberPattern::toString).toList()));
    }
  }

  /// Its keys and values, as in an option or the file.
  public Map<String, String> texts() {
    Map<String, String> texts = new LinkedHashMap<>();
    texts.put(
        "members", members.stream().map(MemberPattern::toString).collect(Collectors.joining("+")));
    if (!priorities.isEmpty()) {
      texts.put(
          "priorities",
          priorities.entrySet().stream()
              .sorted(Map.Entry.comparingByKey())
              .map(entry -> entry.getKey() + ":" + entry.getValue())
              .collect(Collectors.joining("+")));
    }
    if (chooses()) {
      texts.put("remote-max", Integer.toString(remoteMax));
    }
    texts.putAll(BondKeys.texts(settings));
    return texts;
  }

  /// The same with other values for some keys, as if they were changed in the file; an empty value
  /// removes the key. All of them are one change.
  ///
  /// @throws ConfigException when that is impossible
  public BondSpec with(Map<String, String> typed) {
    Map<String, String> changes = new LinkedHashMap<>();
    typed.forEach((key, text) ->
        changes.put(
            BondKeys.ALL.contains(ValueParser.key(key)) ? ValueParser.key(key) : key, text));
    Map<String, String> texts = sparse();
    String mode = LinuxBonding.value("mode", changes.getOrDefault("mode", ""));
    for (BondMode next : BondMode.values()) {
      if (ValueParser.same(next.text(), mode)) {
        // Keys that apply only in the old mode are removed.
        texts.keySet().removeAll(BondKeys.unusedIn(next));
      }
    }
    changes.forEach((key, text) -> {
      if (text.isEmpty()) {
        texts.keySet().removeAll(BondKeys.goesWith(key));
      }
    });
    changes.forEach((key, text) -> {
      if (!text.isEmpty()) {
        texts.put(key, text);
      } else if (!BondKeys.ALL.contains(key)) {
        // An unknown key is refused, even when it is to be removed.
        texts.put(key, text);
      }
    });
    return of(texts);
  }

  private BondSpec of(Map<String, String> texts) {
    String where = "bond " + name;
    return read(name, Field.ofTexts(where, where, texts));
  }

  /// Without keys that have their default or follow from others, because these must not prevent a
  /// change.
  private Map<String, String> sparse() {
    Map<String, String> texts = texts();
    for (String key : List.copyOf(texts.keySet())) {
      Map<String, String> fewer = new LinkedHashMap<>(texts);
      fewer.remove(key);
      if (means(fewer)) {
        texts = fewer;
      }
    }
    return texts;
  }

  private boolean means(Map<String, String> texts) {
    try {
      return equals(of(texts));
    } catch (ConfigException e) {
      return false;
    }
  }

  /// The same without a NIC of this node, whether it is named or fits a pattern only.
  public BondSpec without(String nic) {
    Map<String, Integer> ranks = new LinkedHashMap<>(priorities);
    ranks.remove(nic);
    return new BondSpec(
        name,
        members.stream().filter(member -> !member.equals(new MemberPattern("", nic))).toList(),
        ranks,
        remoteMax,
        settings.choice().primary().equals(nic) ? settings.withPrimary("") : settings);
  }

  /// The priority of a member.
  ///
  /// @param member `NIC`, or `NODE/NIC` for another node's
  public int priority(String member) {
    return priorities.getOrDefault(member, 0);
  }

  @Override
  public String toString() {
    return "bond " + name;
  }
}
