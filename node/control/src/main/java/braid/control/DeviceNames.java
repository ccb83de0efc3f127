package braid.control;

/// Lets a guest's name stand for all of its devices, which are named `vm1`, `vm1:2` and so on.
final class DeviceNames {
  private DeviceNames() {}

  /// Whether `candidate` is `name` itself, or a further device of the guest with that name.
  static boolean covers(String name, String candidate) {
    return candidate.startsWith(name) && candidate.substring(name.length()).matches("(:\\d+)?");
  }
}
