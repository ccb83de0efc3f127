package braid.tck.wire;

import braid.kernel.Fd;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The front-end's end of a vhost-user connection. One thread.
public final class FrontEnd extends MessageSocket {
  /// Other messages that may come before a reply, such as acknowledged translations.
  private static final int SKIPPED_MAX = 100_000;

  private boolean acknowledges;

  /// Connects.
  public FrontEnd(Subject subject) {
    super(
        subject.connector().open(subject.socket(), subject.patienceMillis()),
        subject.patienceMillis());
  }

  /// Sends SET_PROTOCOL_FEATURES.
  public void acceptProtocol(long features) {
    send(Request.SET_PROTOCOL_FEATURES, new PayloadBytes().u64(features).done());
    acknowledges = (features & Bits.P_REPLY_ACK) != 0;
  }

  /// Asks for a number.
  public long get(int request) {
    return get(request, new byte[0]).u64();
  }

  /// Asks for anything.
  ///
  /// @throws IllegalStateException when the next message is not the answer
  public WireMessage get(int request, byte[] payload) {
    send(request, payload);
    WireMessage answer = receive();
    while (answer != null && answer.request() == Request.IOTLB_MSG && request != answer.request()) {
      answer = receive(); // acknowledges a translation that was given meanwhile
    }
    if (answer == null || answer.request() != request) {
      throw new IllegalStateException(
          "no answer to "
              + ConstantNames.request(request)
              + (hungUp() ? ": session ended" : ": " + answer));
    }
    return answer;
  }

  /// Sends a request and waits until it was processed. Without REPLY_ACK, a request that leaves the
  /// session open counts as accepted.
  ///
  /// @return [Outcome#BORNE] for the answer 0, [Outcome#REFUSED] for another, [Outcome#ENDED], or
  ///     [Outcome#WRONG] for no answer at all
  public Outcome ask(int request, byte[] payload, Fd... fds) {
    return ask(request, payload, List.of(fds));
  }

  /// As above.
  public Outcome ask(int request, byte[] payload, List<Fd> fds) {
    return ask(request, payload, fds, () -> {});
  }

  /// As above, and runs `whileWaiting` every few milliseconds.
  public Outcome ask(int request, byte[] payload, List<Fd> fds, Runnable whileWaiting) {
    send(request, Request.VERSION | (acknowledges ? Request.NEED_REPLY : 0), payload, fds);
    return answer(request, payload, whileWaiting);
  }

  /// Sends a request that the back-end should refuse; see [#ask] and [#ofInvalid].
  public Outcome askInvalid(int request, byte[] payload, Fd... fds) {
    return ofInvalid(ask(request, payload, fds));
  }

  /// Returns the outcome of a request that the back-end should refuse.
  ///
  /// @throws NotApplicable when the back-end may have refused it, but has no way to say so
  public Outcome ofInvalid(Outcome outcome) {
    if (outcome == Outcome.BORNE && !acknowledges) {
      throw new NotApplicable(
          "the session went on, and a refusal cannot be seen without REPLY_ACK");
    }
    return outcome;
  }

  /// Waits for the answer to `request`; as [#ask].
  public Outcome answer(int request) {
    return answer(request, new byte[0], () -> {});
  }

  private Outcome answer(int request, byte[] payload, Runnable whileWaiting) {
    if (!acknowledges) {
      return roundTrip(whileWaiting);
    }
    WireMessage answer = reply(request, whileWaiting);
    if (answer == null) {
      return unanswered();
    }
    // The specification gives this reply no payload, and some back-ends repeat the request's.
    if (request == Request.SET_LOG_BASE
        && (answer.size() != Long.BYTES
            || Arrays.equals(answer.payload(), Arrays.copyOf(payload, Long.BYTES)))) {
      return Outcome.BORNE;
    }
    if (answer.size() != Long.BYTES) {
      return Outcome.WRONG;
    }
    return answer.u64() == 0 ? Outcome.BORNE : Outcome.REFUSED;
  }

  /// Asks for the features. The reply shows that all earlier requests were processed.
  ///
  /// @return [Outcome#BORNE] for a reply, [Outcome#ENDED], or [Outcome#WRONG] for silence
  public Outcome roundTrip() {
    return roundTrip(() -> {});
  }

  /// As above, and runs `whileWaiting` every few milliseconds.
  public Outcome roundTrip(Runnable whileWaiting) {
    send(Request.GET_FEATURES, new byte[0]);
    return reply(Request.GET_FEATURES, whileWaiting) == null ? unanswered() : Outcome.BORNE;
  }

  private Outcome unanswered() {
    return hungUp() ? Outcome.ENDED : Outcome.WRONG;
  }

  private @Nullable WireMessage reply(int request, Runnable whileWaiting) {
    for (int skipped = 0; skipped < SKIPPED_MAX; skipped++) {
      WireMessage message = receive(whileWaiting);
      if (message == null) {
        return null;
      }
      message.closeFds();
      if (message.request() == request) {
        return message;
      }
    }
    return null;
  }
}
