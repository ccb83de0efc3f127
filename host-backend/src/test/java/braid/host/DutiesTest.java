package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.session.VhostUserSession;
import braid.virtio.Feature;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.ProtocolFeature;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What each feature bit that a front-end may negotiate obliges us to, and where that is shown. A
/// bit that is offered and not in [#duties] fails here.
class DutiesTest {
  /// @param what  a feature bit or protocol feature
  /// @param duty  what we owe to whoever took it, or to whoever did not
  /// @param shown class and method of the test
  record Duty(Enum<?> what, String duty, Class<?> shown, String method) {
    @Override
    public String toString() {
      return what + ": " + duty;
    }
  }

  private static Duty duty(Enum<?> what, String duty, Class<?> shown, String method) {
    return new Duty(what, duty, shown, method);
  }

  static Stream<Duty> duties() {
    Class<?> here = NegotiatedTest.class;
    return Stream.of(
        duty(
            Feature.VERSION_1,
            "without it and MRG_RXBUF the header has no num_buffers",
            LegacyDriverTest.class,
            "framesPassBothWaysBehindTheHeaderOfTheLegacyInterface"),
        duty(
            Feature.CSUM,
            "without it a frame that wants a checksum is dropped",
            OffloadTest.class,
            "aHeaderThatMakesNoSenseIsRefused"),
        duty(
            Feature.GUEST_CSUM,
            "without it the checksum is finished before the guest has the frame",
            OffloadTest.class,
            "aGuestGetsTheHeaderThatItNegotiated"),
        duty(
            Feature.GUEST_TSO4,
            "without it large frames are cut",
            OffloadTest.class,
            "segmentsAreThoseOfThePlainReference"),
        duty(
            Feature.GUEST_TSO6,
            "without it large frames are cut",
            OffloadTest.class,
            "segmentsAreThoseOfThePlainReference"),
        duty(
            Feature.GUEST_ECN,
            "without it large frames with ECN are cut",
            OffloadTest.class,
            "aGuestGetsTheHeaderThatItNegotiated"),
        duty(
            Feature.GUEST_UFO,
            "without it a large UDP frame that is to be fragmented is",
            UsoTest.class,
            "aGuestThatTakesUfoGetsItUncutAndNoOtherDoes"),
        duty(
            Feature.GUEST_USO4,
            "without it large UDP frames are cut",
            UsoTest.class,
            "aFrameIsCutIntoTheDatagramsThatItStandsFor"),
        duty(
            Feature.GUEST_USO6,
            "without it large UDP frames are cut, also IPv4's: they have one gso_type",
            UsoTest.class,
            "aGuestGetsUdpUncutWhenItTakesBothVersionsOfIp"),
        duty(
            Feature.GUEST_HDRLEN,
            "with it hdr_len is the driver's promise, on which nothing relies",
            UsoTest.class,
            "aLengthOfHeadersThatIsWrongHarmsNobody"),
        duty(
            Feature.HOST_TSO4,
            "without it a large frame is dropped",
            OffloadTest.class,
            "aHeaderThatMakesNoSenseIsRefused"),
        duty(
            Feature.HOST_TSO6,
            "without it a large frame is dropped",
            OffloadTest.class,
            "aHeaderThatMakesNoSenseIsRefused"),
        duty(
            Feature.HOST_ECN,
            "without it a large frame with ECN is dropped",
            OffloadTest.class,
            "aHeaderThatMakesNoSenseIsRefused"),
        duty(
            Feature.HOST_UFO,
            "without it a UDP frame that is to be fragmented is dropped",
            UsoTest.class,
            "aGuestSendsUfoOnlyWhenThatIsNegotiated"),
        duty(
            Feature.HOST_USO,
            "without it a large UDP frame is dropped",
            UsoTest.class,
            "aGuestSendsUdpUncutOnlyWhenThatIsNegotiated"),
        duty(
            Feature.MRG_RXBUF,
            "without it a frame takes one buffer or none, num_buffers is 1",
            QueuePairTest.class,
            "withoutMergeableBuffersAFrameTakesOneBufferOrNone"),
        duty(
            Feature.INDIRECT_DESC,
            "without it an indirect table breaks the ring",
            here,
            "anIndirectTableThatWasNotNegotiatedBreaksTheRing"),
        duty(
            Feature.RING_PACKED,
            "with it the rings have the other format",
            VhostUserSessionTest.class,
            "aFrontEndThatBehavesLikeQemuGetsItsFramesBack"),
        duty(
            Feature.IN_ORDER,
            "buffers come back in the order in which they were given",
            QueuePairTest.class,
            "theGuestGetsItsBuffersBackInTheOrderItGaveThem"),
        duty(
            Feature.EVENT_IDX,
            "with and without it a driver that kicks only when asked is served on every queue",
            here,
            "aDriverThatKicksOnlyWhenAskedIsServedOnEveryQueue"),
        duty(Feature.MAC, "it is in the configuration space", here, "theConfigurationSaysWhatIsSo"),
        duty(
            Feature.MTU,
            "no frame beyond it is passed, unless it is to be cut",
            here,
            "aGuestThatNegotiatedItsMtuGetsNoLargerFrame"),
        duty(
            Feature.STATUS,
            "the link is in the configuration space",
            LinkTest.class,
            "aFrontEndThatTakesConfigIsToldAndStaysConnected"),
        duty(
            Feature.MQ,
            "a driver gets frames from as many pairs as it wants, and from one at first",
            QueuePairsTest.class,
            "theDriverSaysHowManyPairsItWants"),
        duty(
            Feature.RSS,
            "a table by hash says which pair gets a frame",
            QueuePairsTest.class,
            "aTableSaysWhichPairGetsAFlow"),
        duty(
            Feature.HASH_REPORT,
            "the hash of a frame stands before it",
            QueuePairsTest.class,
            "aDriverThatWantsHashesFindsThemBehindTheHeader"),
        duty(
            Feature.CTRL_VQ,
            "every command is answered",
            LinkTest.class,
            "aGuestAnnouncesItselfWhenAskedAndAcknowledgesThroughTheControlQueue"),
        duty(
            Feature.CTRL_RX,
            "frames arrive by the modes and addresses that the guest sets",
            ControlQueueTest.class,
            "aTableOfAddressesReplacesTheOneBefore"),
        duty(
            Feature.CTRL_RX_EXTRA,
            "whole kinds of frames arrive, or do not",
            ControlQueueTest.class,
            "aModeLetsPassWhatItSays"),
        duty(
            Feature.CTRL_VLAN,
            "tagged frames arrive only in VLANs that the guest added",
            ControlQueueTest.class,
            "vlansPassOnceTheyAreAddedAndUntilTheyAreRemoved"),
        duty(
            Feature.CTRL_MAC_ADDR,
            "the address is in the configuration space until the reset",
            ControlSessionTest.class,
            "theAddressThatTheGuestTakesIsInItsConfigurationUntilTheReset"),
        duty(
            Feature.CTRL_GUEST_OFFLOADS,
            "a guest gets no offload that it has switched off",
            ControlQueueTest.class,
            "anOffloadThatIsSwitchedOffIsDoneForTheGuest"),
        duty(
            Feature.NOTF_COAL,
            "calls wait for as many frames, or as long, as the guest says",
            CoalescingTest.class,
            "aCallWaitsForEnoughFramesOrLongEnough"),
        duty(
            Feature.VQ_NOTF_COAL,
            "each queue by itself, and the guest may ask",
            CoalescingTest.class,
            "oneQueueCanWaitAloneAndIsAskedHowLong"),
        duty(
            Feature.DEVICE_STATS,
            "the driver may ask what each queue has counted",
            ControlQueueTest.class,
            "theDriverLearnsWhatEachQueueHasCounted"),
        duty(
            Feature.GUEST_ANNOUNCE,
            "without it nobody is asked to announce itself",
            here,
            "onlyAGuestThatCanIsAskedToAnnounceItself"),
        duty(
            Feature.ACCESS_PLATFORM,
            "nothing is touched that the IOMMU has not mapped",
            TranslatedSessionTest.class,
            "missesAreAskedForAndHoldTheirChains"),
        duty(
            Feature.PROTOCOL_FEATURES,
            "with it a ring waits for its SET_VRING_ENABLE, without it does not",
            here,
            "aRingIsEnabledAsNegotiated"),
        duty(
            Feature.SPEED_DUPLEX,
            "speed and duplex are in the configuration space",
            LinkTest.class,
            "aFrontEndThatTakesConfigIsToldTheSpeedOfTheLink"),
        duty(
            Feature.LOG_ALL,
            "each page that is written is noted",
            DirtyLogTest.class,
            "eachPageThatTheDeviceWritesIsNoted"),
        duty(
            ProtocolFeature.LOG_SHMFD,
            "the log is where the front-end says, or is refused",
            DirtyLogTest.class,
            "aLogThatCannotHoldAllPagesIsRefusedAndTheGuestStays"),
        duty(
            ProtocolFeature.PAGEFAULT,
            "a guest may run before its memory has come",
            PostcopyTest.class,
            "othersAreServedWhileItsPagesAreOnTheirWay"),
        duty(ProtocolFeature.MQ, "the number of queues is told", here, "theNumberOfQueuesIsTold"),
        duty(
            ProtocolFeature.REPLY_ACK,
            "whoever asks is answered, and nobody else",
            here,
            "anAnswerIsGivenToWhomItWasPromised"),
        duty(
            ProtocolFeature.INFLIGHT_SHMFD,
            "the front-end keeps what the next back-end has to know",
            InflightBufferTest.class,
            "framesThatWerePassedOnAreNotSentAgainByAnotherBackEnd"),
        duty(
            ProtocolFeature.RARP,
            "the guest is announced in its place",
            here,
            "aGuestIsAnnouncedWhenTheFrontEndAsksForIt"),
        duty(
            ProtocolFeature.NET_MTU,
            "what the front-end sets is in the configuration space and is kept",
            here,
            "theMtuThatTheFrontEndSetsIsKept"),
        duty(
            ProtocolFeature.BACKEND_REQ,
            "misses and changes are told there",
            TranslatedSessionTest.class,
            "missesAreAskedForAndHoldTheirChains"),
        duty(
            ProtocolFeature.CONFIG,
            "changes are told",
            LinkTest.class,
            "aFrontEndThatTakesConfigIsToldAndStaysConnected"),
        duty(
            ProtocolFeature.RESET_DEVICE,
            "all rings stop and are disabled, the memory stays",
            here,
            "aResetStopsAllRingsAndKeepsTheMemory"),
        duty(
            ProtocolFeature.CONFIGURE_MEM_SLOTS,
            "regions come and go while rings run",
            MemoryChangeTest.class,
            "aTableThatChangesUnderTrafficLosesNothing"),
        duty(
            ProtocolFeature.STATUS,
            "no buffer is touched before DRIVER_OK; a broken ring shows NEEDS_RESET",
            here,
            "noBufferIsTouchedBeforeDriverOk"));
  }

  @ParameterizedTest
  @MethodSource("duties")
  void everyDutyIsShown(Duty duty) {
    List<String> tests =
        Arrays.stream(duty.shown().getDeclaredMethods())
            .filter(each ->
                each.isAnnotationPresent(Test.class)
                    || each.isAnnotationPresent(ParameterizedTest.class))
            .map(Method::getName)
            .toList();
    assertThat(tests).contains(duty.method());
  }

  @Test
  void everyBitThatIsOfferedIsInTheList() {
    List<Enum<?>> listed = new ArrayList<>();
    duties().forEach(each -> listed.add(each.what()));
    for (Feature feature : Feature.values()) {
      if (feature.in(NetDevice.FEATURES)) {
        assertThat(listed).contains(feature);
      }
    }
    for (ProtocolFeature feature : ProtocolFeature.values()) {
      if (feature.in(VhostUserSession.PROTOCOL)) {
        assertThat(listed).contains(feature);
      }
    }
  }
}
