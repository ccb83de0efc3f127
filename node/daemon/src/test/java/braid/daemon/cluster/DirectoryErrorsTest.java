package braid.daemon.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import braid.daemon.guest.GuestUnit;
import braid.daemon.runtime.NodeThreads;
import braid.directory.Directory;
import braid.directory.DirectoryException;
import braid.directory.DirectoryException.Reason;
import braid.directory.NicMap;
import braid.directory.Ownership;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.mockito.AdditionalAnswers;

/// What a guest notices when the directory fails the claim of its address.
class DirectoryErrorsTest {
  private static final long MAC = 0x0200_0000_0001L;

  private final Directory directory = mock();
  private final GuestUnit guest = mock(RETURNS_DEEP_STUBS);

  /// The guest attaches. Its first claim fails, the next one is granted.
  private AddressClaims attach(Reason reason) {
    NodeThreads threads = mock(RETURNS_DEEP_STUBS);
    doAnswer(AdditionalAnswers.<Runnable>answerVoid(Runnable::run)).when(threads).later(any());
    when(guest.ownerAddress()).thenReturn(MAC);
    when(guest.refusal()).thenReturn("");
    when(guest.spec().name()).thenReturn("vm1");
    when(directory.claim(MAC))
        .thenReturn(failedFuture(new DirectoryException(reason, "why")))
        .thenReturn(completedFuture(new Ownership(MAC, "a", 1)));
    AddressClaims claims = new AddressClaims(threads, directory);
    claims.attached(guest, true);
    return claims;
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "HELD")
  void theGuestGoesOnAndTheClaimIsRepeated(Reason reason) {
    AddressClaims claims = attach(reason);
    verify(guest, never()).refuse(anyString());
    assertThat(claims.unclaimed()).containsExactly("vm1");
    claims.reconcile();
    assertThat(claims.unclaimed()).isEmpty();
  }

  @Test
  void anotherOwnerRefusesTheGuestUntilTheAddressIsFree() {
    AddressClaims claims = attach(Reason.HELD);
    verify(guest).refuse("why");
    claims.reconcile();
    verify(guest).refuse("");
  }

  @Test
  void onlyTheAddressesOfOtherPresentNodesMakeAGuestWait() {
    List<Ownership> owners =
        List.of(new Ownership(1, "a", 1), new Ownership(2, "b", 1), new Ownership(3, "gone", 1));
    NicMap map = new NicMap(1, List.of("a", "b"), 3, List.of(), owners, null);

    assertThat(AddressClaims.ofOthers(map, "a")).containsExactly(2L);
  }

  @Test
  void aRefusalEndsWhenTheOtherGuestIsGoneAndNobodyCanGrantTheAddress() {
    AddressClaims claims = attach(Reason.HELD);
    when(directory.claim(MAC))
        .thenReturn(failedFuture(new DirectoryException(Reason.NO_MAJORITY, "alone")));
    claims.reconcile();
    verify(guest).refuse("");
    assertThat(claims.unclaimed()).containsExactly("vm1");
  }

  @Test
  void aGuestWhoseAddressWasTakenOverMeanwhileIsRefused() {
    AddressClaims claims = attach(Reason.NO_MAJORITY);
    claims.reconcile();
    when(directory.revoked(any())).thenReturn(true);
    when(directory.claim(MAC))
        .thenReturn(failedFuture(new DirectoryException(Reason.HELD, "taken")));
    claims.reconcile();
    verify(guest).refuse("taken");
  }

  @Test
  void anAddressIsGivenBackWithItsGuestButNotAtAHandover() {
    AddressClaims claims = attach(Reason.NO_MAJORITY);
    claims.forget(guest);
    claims.attached(guest, true);
    claims.handedOver();
    claims.forget(guest);
    verify(directory, times(2)).attached(Set.of(MAC));
    verify(directory).attached(Set.of());
  }
}
