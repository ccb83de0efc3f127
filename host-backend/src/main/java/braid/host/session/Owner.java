package braid.host.session;

import braid.host.NetDevice;
import braid.port.LinkState;

/// What a session needs from its server.
interface Owner {
  /// The card.
  NetDevice device();

  /// Whether a front-end that keeps the control queue may choose the number of pairs.
  boolean automaticPairs();

  /// The uplink's carrier and speed.
  LinkState link();

  /// The guest's threads for post-copy migration.
  PageFetchers fetchers();

  /// A request was refused, the session goes on.
  void refused(String why);

  /// The guest broke a ring; on the worker.
  void broken(String why);
}
