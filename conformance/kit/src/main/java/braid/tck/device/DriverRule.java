package braid.tck.device;

import braid.tck.clause.Catalogue;
import braid.tck.report.Case;
import braid.tck.wire.Bits;
import java.util.List;
import java.util.Locale;

/// What a device can see of its driver and front-end: a sentence for each, with the rules that it
/// shows ([braid.tck.clause.Rule#id]).
public enum DriverRule {
  // vhost-user's messages.
  REQUESTS_HAVE_VERSION_1("Front-end's header-1"),
  REQUESTS_HAVE_A_PAYLOAD_OF_THEIR_KIND("Front-end's header-2"),
  DESCRIPTORS_COME_WHERE_THEY_BELONG("Descriptors-1"),
  ONLY_OFFERED_PROTOCOL_FEATURES_ARE_ACCEPTED("Negotiation-1"),
  MESSAGES_WERE_AGREED_ON("Negotiation-2"),
  THERE_ARE_NO_MORE_QUEUES_THAN_ALLOWED("Queue limits-1"),
  THE_RESERVED_NUMBER_IS_ZERO("Reserved number-1"),
  A_CONFIGURATION_CHANGE_IS_ACKNOWLEDGED("BACKEND_CONFIG_CHANGE_MSG-1"),
  A_CHANGED_CONFIGURATION_IS_READ("BACKEND_CONFIG_CHANGE_MSG-2"),

  // Features and status.
  ONLY_OFFERED_FEATURES_ARE_ACCEPTED("2.2.1-1"),
  FEATURES_ARE_ACCEPTED_WITH_WHAT_THEY_NEED("2.2.1-2", "5.1.4.2-13"),
  AN_UNDEFINED_FEATURE_IS_LEFT_ALONE("2.2.1-4", "2.2.1-6"),
  VERSION_1_IS_ACCEPTED("6.1-1"),
  PACKED_RINGS_ARE_ACCEPTED("6.1-4"),
  THE_ADDRESS_IS_ACCEPTED("5.1.4.2-2"),
  THE_MTU_IS_ACCEPTED("5.1.4.2-6"),
  EXACT_HEADER_LENGTHS_ARE_ACCEPTED("5.1.6.2.1-16"),
  STATUS_BITS_COME_IN_THEIR_ORDER("2.1.1-1", "3.1.1-1"),
  STATUS_BITS_ARE_NOT_CLEARED("2.1.1-2"),
  FEATURES_STAY_AFTER_FEATURES_OK("3.1.1-2"),
  CONFIGURATION_SPACE_IS_NOT_WRITTEN("5.1.4.2-1"),

  // Setting rings up.
  A_SPLIT_RINGS_SIZE_IS_A_POWER_OF_2("4.1.4.3.2-3"),
  A_PACKED_RINGS_SIZE_IS_NOT_0("4.1.4.3.2-2"),
  A_RING_IS_SET_UP_BEFORE_IT_IS_STARTED("4.1.4.3.2-4"),
  A_RING_WITH_WAITING_BUFFERS_GETS_ITS_FIRST_KICK("Ring start-1"),
  SPLIT_RINGS_ARE_ALIGNED("2.7.1-1"),
  PACKED_RINGS_ARE_ALIGNED("2.8.11-1"),
  A_PACKED_RING_BEGINS_WITH_ITS_WRAP_COUNTERS("Packed positions-1"),
  THE_USED_RINGS_FLAGS_ARE_0_AT_FIRST("2.7.10.1-1"),

  // Split rings.
  THE_AVAILABLE_INDEX_DOES_NOT_GO_BACK("2.7.6.1-1"),
  BUFFERS_ARE_NOT_OFFERED_TWICE("2.7.13-1"),
  ADDRESSES_LIE_IN_MEMORY("2.7.5-1", "6.1-3"),
  WHAT_IS_WRITTEN_COMES_LAST("2.7.4.2-1"),
  BUFFERS_HAVE_FEW_DESCRIPTORS("2.7.4.2-2"),
  CHAINS_END("2.7.5.2-1"),
  CHAINS_ARE_NO_LONGER_THAN_THE_QUEUE("2.7.5.3.1-3"),
  TABLES_ARE_USED_WITH_THEIR_FEATURE("2.7.5.3.1-1"),
  TABLES_HOLD_NO_TABLES("2.7.5.3.1-2"),
  A_TABLE_ENDS_ITS_CHAIN("2.7.5.3.1-4"),
  WITH_IN_ORDER_NEXT_IS_THE_NEXT("2.7.5.2-2"),
  WITH_IN_ORDER_TABLES_ARE_FILLED_IN_ORDER("2.7.5.3.1-5"),
  AVAILABLE_FLAGS_ARE_0_OR_1("2.7.7.1-1"),
  WITH_EVENT_IDX_AVAILABLE_FLAGS_ARE_0("2.7.7.1-2"),
  BUFFERS_IN_USE_ARE_NOT_CHANGED("3.3.1-1"),
  IT_NOTIFIES_WHEN_IT_SHALL("2.7.10.1-4", "2.7.10.1-2"),
  IT_DOES_NOT_NOTIFY_WHEN_IT_NEED_NOT("2.7.10.1-3"),
  WITH_EVENT_IDX_IT_NOTIFIES_AT_THE_INDEX("2.7.10.1-6", "2.7.10.1-5"),
  WITH_EVENT_IDX_IT_DOES_NOT_NOTIFY_BEFORE("2.7.10.1-7"),

  // Packed rings.
  A_LIST_IS_AVAILABLE_AS_A_WHOLE("2.8.17-5"),
  LISTS_ARE_NO_LONGER_THAN_THE_QUEUE("2.8.17-2"),
  IN_A_LIST_WHAT_IS_WRITTEN_COMES_LAST("2.8.17-3"),
  PACKED_TABLES_ARE_USED_WITH_THEIR_FEATURE("2.8.19-1"),
  PACKED_TABLES_HAVE_ONLY_WRITE_FLAGS("2.8.19-2"),
  PACKED_TABLES_ARE_NOT_IN_LISTS("2.8.19-4"),
  DESCRIPTORS_IN_USE_ARE_NOT_CHANGED("2.8.16-1", "2.8.16-2"),
  WITH_PACKED_RINGS_IT_NOTIFIES_WHEN_IT_SHALL("2.8.21.3.1-2"),
  WITH_PACKED_RINGS_IT_DOES_NOT_NOTIFY_WHEN_IT_NEED_NOT("2.8.21.3.1-3"),

  // Packets to send.
  QUEUES_HAVE_THEIR_DIRECTION("5.1.2-1"),
  PACKETS_BEGIN_WITH_THEIR_HEADER("5.1.6-1"),
  NUM_BUFFERS_IS_0("5.1.6.2.1-1"),
  WITHOUT_CSUM_FLAGS_ARE_0("5.1.6.2.1-2"),
  WITHOUT_CSUM_CHECKSUMS_ARE_COMPLETE("5.1.6.2.1-3"),
  TCP_OVER_IPV4_IS_CUT_BY_AGREEMENT("5.1.6.2.1-4"),
  TCP_OVER_IPV6_IS_CUT_BY_AGREEMENT("5.1.6.2.1-5"),
  UDP_IS_FRAGMENTED_BY_AGREEMENT("5.1.6.2.1-6"),
  UDP_IS_CUT_BY_AGREEMENT("5.1.6.2.1-7"),
  CONGESTED_TCP_IS_CUT_BY_AGREEMENT("5.1.6.2.1-8"),
  AN_UNFINISHED_CHECKSUM_HAS_ITS_PSEUDO_SUM("5.1.6.2.1-10"),
  AN_UNFINISHED_CHECKSUM_HAS_ITS_PLACE("5.1.6.2.1-11"),
  WITHOUT_OFFLOADS_GSO_TYPE_IS_0("5.1.6.2.1-12"),
  A_LARGE_FRAME_SAYS_HOW_TO_CUT_IT("5.1.6.2.1-13"),
  WITH_GUEST_HDRLEN_THE_LENGTH_IS_EXACT("5.1.6.2.1-14"),
  THE_LENGTH_COVERS_THE_HEADERS("5.1.6.2.1-15"),
  FLAGS_FOR_RECEIVERS_ARE_NOT_SET("5.1.6.2.1-17"),
  FRAMES_COME_FROM_THE_DEVICES_ADDRESS("5.1.4.2-3"),
  FRAMES_KEEP_TO_THE_MTU("5.1.4.2-8"),

  // Receive buffers.
  BUFFERS_TAKE_LARGE_FRAMES("5.1.6.3.1-1"),
  BUFFERS_TAKE_ORDINARY_FRAMES("5.1.6.3.1-2", "5.1.4.2-7"),
  BUFFERS_TAKE_THE_HEADER("5.1.6.3.1-3"),
  EACH_QUEUE_IN_USE_HAS_BUFFERS("5.1.6.3.1-4"),

  // Orders.
  RECEIVE_MODES_ARE_ORDERED_BY_AGREEMENT("5.1.6.5.1.2-1"),
  MORE_RECEIVE_MODES_ARE_ORDERED_BY_AGREEMENT("5.1.6.5.1.2-2"),
  ADDRESSES_ARE_ORDERED_BY_AGREEMENT("5.1.6.5.2.2-1"),
  THE_ADDRESS_TABLE_HAS_BOTH_PARTS("5.1.6.5.2.2-3"),
  AN_ANNOUNCEMENT_IS_MADE("5.1.6.5.4.1-1"),
  AN_ANNOUNCEMENT_IS_ACKNOWLEDGED("5.1.6.5.4.1-2"),
  QUEUES_ARE_SET_UP_BEFORE_THEY_ARE_ORDERED("5.1.6.5.6.1-1"),
  PAIRS_ARE_ORDERED_IN_THEIR_RANGE("5.1.6.5.6.1-2"),
  ONLY_ORDERED_QUEUES_SEND("5.1.6.5.6.1-3", "5.1.6.5.6.1-4"),
  SCALING_IS_ORDERED_BY_AGREEMENT("5.1.6.5.7.2-1"),
  THE_SCALING_TABLE_FITS("5.1.6.5.7.2-3", "5.1.6.5.7.2-4", "5.1.6.5.7.2-5"),
  OFFLOADS_ARE_SWITCHED_BY_AGREEMENT("5.1.6.5.8.2-1"),
  COALESCING_IS_ORDERED_BY_AGREEMENT("5.1.6.5.9.5-2"),
  COALESCING_OF_ONE_QUEUE_IS_ORDERED_BY_AGREEMENT("5.1.6.5.9.5-1", "5.1.6.5.9.5-3"),

  // What it bears.
  A_NOTIFICATION_WITHOUT_REASON_IS_BORNE("2.7.7.1-3"),
  WHAT_LIES_BEHIND_THE_USED_LENGTH_IS_IGNORED("2.7.8.3-1"),
  UNKNOWN_FLAGS_ARE_IGNORED("5.1.6.4.2-1"),
  THE_CHECKSUMS_PLACE_MEANS_NOTHING_WITHOUT_ITS_FLAG("5.1.6.4.2-2"),
  A_WRONG_LENGTH_OF_HEADERS_IS_BORNE("5.1.6.4.2-3"),

  // The data of control commands, and the link.
  A_RECEIVE_MODE_IS_0_OR_1("5.1.6.5.1-1"),
  VLAN_COMMANDS_NEED_THEIR_FEATURE("5.1.6.5.3-1"),
  A_VLAN_COMMAND_NAMES_ONE_VLAN("5.1.6.5.3-2"),
  RSS_NAMES_ONLY_ENABLED_QUEUES("5.1.6.5.7.2-2"),
  RSS_HAS_ITS_TRANSMIT_QUEUES_AND_KEY("5.1.6.5.7.1-1"),
  SPEED_AND_DUPLEX_ARE_READ_AFTER_A_CHANGE("5.1.4.2-11"),

  // Traffic.
  THE_GUEST_ANSWERS("5.1.5-1"),
  THE_GUEST_KEEPS_ANSWERING("2.6-1"),
  GENERATED_SESSIONS("2.6-1"),
  SINGLE_FRAMES_ARE_NOT_LOST("2.6-2"),
  A_FULL_RECEIVE_RING_RECOVERS("2.6-3"),
  A_FULL_TRANSMIT_RING_RECOVERS("2.6-4"),
  RECEIVE_BUFFERS_RETURN_IN_ANY_ORDER("2.6-5"),
  TRANSMIT_BUFFERS_RETURN_IN_ANY_ORDER("2.6-6"),
  WITH_IN_ORDER_ONE_ENTRY_COMPLETES_A_BATCH("2.6-7"),
  RING_INDICES_WRAP("2.6-8"),
  FRAMES_OF_EVERY_SIZE_STAY_INTACT("5.1.6.4-1"),
  MERGED_BUFFERS_MAKE_ONE_FRAME("5.1.6.4-2"),
  OFFLOADED_CHECKSUMS_ARE_ACCEPTED("5.1.6.4-3"),
  LARGE_FRAMES_STAY_INTACT("5.1.6.4-4"),

  // Initialization, as far as only the machine's trace shows it.
  NO_NOTIFICATION_COMES_BEFORE_DRIVER_OK("3.1.1-6"),
  QUEUE_ENABLE_IS_NOT_SET_TO_0("4.1.4.3.2-6");

  @SuppressWarnings("ImmutableEnumChecker") // List.of is
  private final List<String> clauses;

  DriverRule(String... clauses) {
    this.clauses = List.of(clauses);
  }

  /// The rules that it shows.
  public List<String> clauses() {
    return clauses;
  }

  Case shape() {
    return Case.keeps(sentence(), clauses, Case.NOT_RUN);
  }

  /// The rules of vhost-user have names, not numbers. The status and the start of a ring also reach
  /// a back-end only as the front-end tells them.
  boolean concernsFrontEnd() {
    return !Character.isDigit(clauses.getFirst().charAt(0))
        || (isIn("2.1.1", "3.1.1") && this != NO_NOTIFICATION_COMES_BEFORE_DRIVER_OK)
        || this == A_RING_IS_SET_UP_BEFORE_IT_IS_STARTED;
  }

  /// It is not decided by the time that the guest first answers.
  boolean dependsOnTraffic() {
    return this != THE_GUEST_ANSWERS && isIn("2.6", "2.7", "2.8", "3.3", "5.1", "BACKEND_");
  }

  /// A [Phase] sends traffic for it. All other tests only watch.
  boolean hasPhase() {
    return isIn("2.6", "5.1.6.4")
        || this == A_NOTIFICATION_WITHOUT_REASON_IS_BORNE
        || this == WHAT_LIES_BEHIND_THE_USED_LENGTH_IS_IGNORED
        || this == EACH_QUEUE_IN_USE_HAS_BUFFERS
        || this == AN_ANNOUNCEMENT_IS_MADE
        || this == SPEED_AND_DUPLEX_ARE_READ_AFTER_A_CHANGE;
  }

  /// Its violation also makes the phase fail in which it happens.
  boolean explainsFailure() {
    return this == BUFFERS_ARE_NOT_OFFERED_TWICE
        || this == BUFFERS_IN_USE_ARE_NOT_CHANGED
        || this == DESCRIPTORS_IN_USE_ARE_NOT_CHANGED
        || this == PACKETS_BEGIN_WITH_THEIR_HEADER
        || this == FRAMES_KEEP_TO_THE_MTU
        || this == AN_ANNOUNCEMENT_IS_ACKNOWLEDGED;
  }

  private boolean isIn(String... sections) {
    return List.of(sections).stream().anyMatch(clauses.getFirst()::startsWith);
  }

  private boolean needsOtherRings(long features) {
    return (features & Bits.PACKED) != 0
        ? isIn("2.7", "3.3", "4.1.4.3.2-3")
        : isIn("2.8", "Packed", "4.1.4.3.2-2");
  }

  /// Why a whole run may show nothing of it.
  ///
  /// @param accepted the features that the driver accepted of each offer; at least one entry
  String whyUnseen(List<Long> accepted) {
    long features =
        accepted.stream()
            .filter(each -> !needsOtherRings(each))
            .findFirst()
            .orElse(accepted.getFirst());
    String reason;
    if (needsOtherRings(features)) {
      reason = "the driver uses " + ((features & Bits.PACKED) != 0 ? "packed" : "split") + " rings";
    } else if (this == NO_NOTIFICATION_COMES_BEFORE_DRIVER_OK) {
      reason = "only the trace of a QEMU that the kit starts shows it";
    } else if (this == QUEUE_ENABLE_IS_NOT_SET_TO_0) {
      reason = "only a modern PCI device in a QEMU that the kit starts and traces shows it";
    } else if (concernsFrontEnd() || this == CONFIGURATION_SPACE_IS_NOT_WRITTEN) {
      reason = "the front-end sent no such message";
    } else if (isIn("5.1.6.5")) {
      reason =
          (features & Bits.CTRL_VQ) == 0
              ? "the kit does not see a control queue"
              : "the driver sent no such command";
    } else if ((features & Bits.VERSION_1) == 0
        && features != 0
        && (this == VERSION_1_IS_ACCEPTED || this == NUM_BUFFERS_IS_0)) {
      reason = "the driver uses the legacy interface";
    } else {
      String what = isIn("5.1.4", "5.1.6.2") ? "frame" : "buffer";
      reason =
          "it applied to no %s of this driver, with the features 0x%x".formatted(what, features);
    }
    return "did not come up: " + reason;
  }

  /// Its first rule as a sentence.
  String expectation() {
    return Catalogue.all().find(clauses.getFirst()).getFirst().sentence();
  }

  /// The name as a sentence.
  public String sentence() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
